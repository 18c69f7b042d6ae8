package io.zab.testkit.internal.invariant.peer;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A learner that holds the epoch record is promoted once the voting members hold the last seal. A member with a stalled
 * disk does not delay this.
 */
final class PromotesCaughtUpLearners extends PeerInvariant {

    private long checkedAt;
    private long version;
    private @Nullable Session wasDue;

    PromotesCaughtUpLearners(ProcessState situation) {
        super(situation, "B7");
    }

    @Override
    void afterRound() {
        // Check once per heartbeat interval.
        if (!state.period.established
                || state.period.isTransferring
                || !state.isPast(checkedAt, state.timings.heartbeat())) {
            return;
        }
        Session due = !state.log.sealed().equals(state.log.configuredAt())
                ? null
                : state.sessions().stream()
                        .filter(each -> state.log.isLearner(each)
                                && each.acknowledged.epoch() == state.period.epoch
                                && awaitsNoVoter())
                        .findFirst()
                        .orElse(null);
        // Require two checks in a row: the leader may have stopped waiting for a member after it decided in this round.
        if (due != null && due == wasDue && version == state.log.version()) {
            throw broken("does not promote %s, which has acknowledged %s", due, due.acknowledged);
        }
        wasDue = due;
        checkedAt = state.now;
        version = state.log.version();
    }

    private boolean awaitsNoVoter() {
        List<Session> counting =
                state.sessions().stream().filter(state.log::isCertainlyVoter).toList();
        return state.isMajority(counting.stream().map(each -> each.peer))
                && counting.stream()
                        .allMatch(each -> !each.acknowledged.isBefore(state.log.sealedAt())
                                || each.diskWaitNanos
                                        > state.timings.diskStall().toNanos());
    }
}
