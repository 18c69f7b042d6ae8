package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Role;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One role of a process, from its beginning to its end, by the steps that the process has told of. */
final class Term {
    final Role role;
    final @Nullable PeerId leader;
    final long since;
    /** Of a leader: for each other peer the last session in which it has promised. A promise outlives its session. */
    final TreeMap<PeerId, Session> promises = new TreeMap<>();
    /** Of a leader: the one that it has chosen, 0 before. */
    long epoch;

    boolean established;
    /** Of a leader: whether it takes nothing new, for a successor to catch up. */
    boolean handsOver;
    /** Of one who looks: whether its log has settled, so that it takes part in the election. */
    boolean elects;

    Term(Role role, @Nullable PeerId leader, long since) {
        this.role = role;
        this.leader = leader;
        this.since = since;
    }

    void steps(FailoverStep.Kind kind, long ofEpoch) {
        switch (kind) {
            case LOG_SETTLED -> elects = true;
            case EPOCH_CHOSEN -> epoch = ofEpoch;
            case ESTABLISHED -> established = true;
            case HANDING_OVER -> handsOver = true;
            case HAND_OVER_GIVEN_UP -> handsOver = false;
            default -> {}
        }
    }

    boolean leads() {
        return role == Role.LEADING;
    }
}
