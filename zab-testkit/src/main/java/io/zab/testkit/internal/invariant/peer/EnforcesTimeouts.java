package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Role;
import org.jspecify.annotations.Nullable;

/**
 * No peer waits past its timeout for a silent leader or a lagging transfer target. A prospective leader does not wait
 * at all once too many voters have disconnected (ZOOKEEPER-3109).
 */
final class EnforcesTimeouts extends PeerInvariant {

    private long transferringSince;

    EnforcesTimeouts(ProcessState situation) {
        super(situation, "timeouts");
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        if (kind == FailoverStep.Kind.HANDING_OVER) {
            transferringSince = state.now;
        }
    }

    @Override
    void unlinked() {
        if (state.period.leads()
                && !state.period.established
                && !state.isMajority(state.links.stream().map(link -> link.peer))) {
            throw broken("waits for a quorum, but is connected only to %s", state.links);
        }
    }

    @Override
    void afterRound() {
        if (state.period.isTransferring && state.isPast(transferringSince, state.transferStepMax())) {
            throw broken("has paused requests for longer than the leadership transfer timeout");
        }
        Link leader = state.period.role == Role.FOLLOWING ? state.link(state.period.leader) : null;
        if (leader != null && state.isPast(leader.heardAt, state.timings.followerTimeout())) {
            throw broken("still follows %s, which has been silent for longer than the follower timeout", leader);
        }
    }
}
