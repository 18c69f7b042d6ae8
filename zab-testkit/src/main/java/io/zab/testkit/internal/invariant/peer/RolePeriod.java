package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Role;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One period of a process in one role, derived from the failover steps that it reports. */
final class RolePeriod {
    final Role role;
    final @Nullable PeerId leader;
    final long since;
    /** For a leader: the last session in which each peer accepted the epoch. The acceptance outlives the session. */
    final TreeMap<PeerId, Session> promises = new TreeMap<>();
    /** For a leader: the chosen epoch, or 0 before it is chosen. */
    long epoch;

    boolean established;
    /** For a leader: whether it has paused new requests so that a transfer target can catch up. */
    boolean isTransferring;
    /** For a leader: whether it waits for slow nodes, or has had a poor link or a request. Only those lengthen a transfer (rules L13, L14). */
    boolean mayTransferSlowly;
    /** For a looking peer: whether its log writes have finished, so that it takes part in the election. */
    boolean isElecting;

    RolePeriod(Role role, @Nullable PeerId leader, long since) {
        this.role = role;
        this.leader = leader;
        this.since = since;
    }

    void onFailoverStep(FailoverStep.Kind kind, long ofEpoch) {
        switch (kind) {
            case LOG_SETTLED -> isElecting = true;
            case EPOCH_CHOSEN -> epoch = ofEpoch;
            case ESTABLISHED -> established = true;
            case HANDING_OVER -> isTransferring = true;
            case HAND_OVER_GIVEN_UP -> isTransferring = false;
            default -> {}
        }
    }

    boolean leads() {
        return role == Role.LEADING;
    }
}
