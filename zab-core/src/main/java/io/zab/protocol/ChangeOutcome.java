package io.zab.protocol;

import io.zab.PeerId;
import org.jspecify.annotations.Nullable;

/** The outcome of a {@link ChangeRequest}. A reason is a clause for operators. */
public sealed interface ChangeOutcome {
    /** The change is in effect and its seal is committed, so removed voters may be stopped (rule M4). */
    record Applied(PeerMembers members) implements ChangeOutcome {}

    /**
     * The request appended nothing to any log.
     *
     * @param leader the peer to send the request to, if this peer does not lead and knows the leader
     */
    record NotApplied(String reason, @Nullable PeerId leader) implements ChangeOutcome {}

    /** The change is in the leader's log and may still take effect. The request is safe to repeat. */
    record Unknown(String reason) implements ChangeOutcome {}
}
