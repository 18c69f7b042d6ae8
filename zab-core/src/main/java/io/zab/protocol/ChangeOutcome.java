package io.zab.protocol;

/** The outcome of a {@link ChangeRequest}. A reason is a clause for operators. */
public sealed interface ChangeOutcome {
    /** The change is in effect and its seal is committed, so removed voters may be stopped (rule M4). */
    record Applied(PeerMembers members) implements ChangeOutcome {}

    /** The request appended nothing to any log. */
    record NotApplied(String reason, Redirect redirect, Cause cause) implements ChangeOutcome {
        public NotApplied(String reason, Redirect redirect) {
            this(reason, redirect, Cause.REFUSED);
        }
    }

    /** Why a request was not applied. */
    enum Cause {
        /** The change is unsafe, or the peer cannot decide it. */
        REFUSED,
        /** The deadline passed while the change waited, as for a node's catch-up. */
        EXPIRED
    }

    /** Which other peer may accept a refused request. */
    enum Redirect {
        /** None is known. */
        NONE,
        /** The peer does not lead, and knows the leader. */
        LEADER,
        /** The leadership has ended or is being transferred. */
        NEXT_LEADER
    }

    /** The change is in the leader's log and may still take effect. The request is safe to repeat. */
    record Unknown(String reason) implements ChangeOutcome {}
}
