package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Role;
import org.jspecify.annotations.Nullable;

/**
 * Nobody waits past its limit for a silent leader or for a successor that does not catch up, nor at all for voters that have left (ZOOKEEPER-3109).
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
        if (it.term.leads() && !it.term.established && !it.isMajority(it.links.size() + 1)) {
            throw broken("waits for a quorum, and is linked with %s only", it.links);
        }
    }

    @Override
    void stays() {
        if (it.term.handsOver && it.isPast(handsOverSince, it.timings.handOver())) {
            throw broken("has taken nothing for longer than a hand-over may last");
        }
        Link leader = it.term.role == Role.FOLLOWING ? it.link(it.term.leader) : null;
        if (leader != null && it.isPast(leader.heardAt, it.timings.followerTimeout())) {
            throw broken("still follows %s, which has been silent for longer than the follower timeout", leader);
        }
    }
}
