package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Role;
import org.jspecify.annotations.Nullable;

/**
 * No peer waits past its timeout for a silent leader or a lagging transfer target. A prospective leader does not wait
 * at all once too many voters have disconnected (ZOOKEEPER-3109).
 */
final class GivesUpInTime extends PeerInvariant {

    private long handsOverSince;

    GivesUpInTime(Situation situation) {
        super(situation, "patience");
    }

    @Override
    void steps(FailoverStep.Kind kind, @Nullable PeerId other) {
        if (kind == FailoverStep.Kind.HANDING_OVER) {
            handsOverSince = it.now;
        }
    }

    @Override
    void unlinked() {
        if (it.term.leads()
                && !it.term.established
                && !it.isMajority(it.links.stream().map(link -> link.peer))) {
            throw broken("waits for a quorum, but is connected only to %s", it.links);
        }
    }

    @Override
    void stays() {
        if (it.term.handsOver && it.isPast(handsOverSince, it.timings.handOver())) {
            throw broken("has paused requests for longer than the leadership transfer timeout");
        }
        Link leader = it.term.role == Role.FOLLOWING ? it.link(it.term.leader) : null;
        if (leader != null && it.isPast(leader.heardAt, it.timings.followerTimeout())) {
            throw broken("still follows %s, which has been silent for longer than the follower timeout", leader);
        }
    }
}
