package io.zab.testkit.duty;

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

    PromotesCaughtUpLearners(Situation situation) {
        super(situation, "B7");
    }

    @Override
    void stays() {
        // Check once per heartbeat interval.
        if (!it.term.established || it.term.handsOver || !it.isPast(checkedAt, it.timings.heartbeat())) {
            return;
        }
        Session due = !it.log.sealed().equals(it.log.configuredAt())
                ? null
                : it.sessions().stream()
                        .filter(each ->
                                it.log.isLearner(each) && each.acknowledged.epoch() == it.term.epoch && awaitsNoVoter())
                        .findFirst()
                        .orElse(null);
        // Require two checks in a row: the leader may have stopped waiting for a member after it decided in this round.
        if (due != null && due == wasDue && version == it.log.version()) {
            throw broken("does not promote %s, which has acknowledged %s", due, due.acknowledged);
        }
        wasDue = due;
        checkedAt = it.now;
        version = it.log.version();
    }

    private boolean awaitsNoVoter() {
        List<Session> counting =
                it.sessions().stream().filter(it.log::surelyCounts).toList();
        return it.isMajority(counting.stream().map(each -> each.peer))
                && counting.stream()
                        .allMatch(each -> !each.acknowledged.isBefore(it.log.sealedAt())
                                || each.diskWaitNanos > it.timings.diskStall().toNanos());
    }
}
