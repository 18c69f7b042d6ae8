package io.zab.testkit.duty;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A learner that holds the epoch record is bound once those who count hold the last seal. One whose disk stands still holds up nobody.
 */
final class BindsWhoHasLearnt extends PeerInvariant {

    private long judgedAt;
    private long version;
    private @Nullable Session wasDue;

    BindsWhoHasLearnt(Situation situation) {
        super(situation, "B7");
    }

    @Override
    void stays() {
        // Once a heartbeat is enough.
        if (!it.term.established || it.term.handsOver || !it.isPast(judgedAt, it.timings.heartbeat())) {
            return;
        }
        Session due = !it.log.sealed().equals(it.log.configuredAt())
                ? null
                : it.sessions().stream()
                        .filter(each -> it.log.isLearner(each)
                                && each.acknowledged.epoch() == it.term.epoch
                                && isNobodyAwaited())
                        .findFirst()
                        .orElse(null);
        // Twice, since whoever was awaited may have been given up behind its decision in this round.
        if (due != null && due == wasDue && version == it.log.version()) {
            throw broken("does not bind %s, which holds all up to %s", due, due.acknowledged);
        }
        wasDue = due;
        judgedAt = it.now;
        version = it.log.version();
    }

    private boolean isNobodyAwaited() {
        List<Session> counting =
                it.sessions().stream().filter(it.log::surelyCounts).toList();
        return it.isMajority(counting.size() + 1)
                && counting.stream()
                        .allMatch(each -> !each.acknowledged.isBefore(it.log.sealedAt())
                                || each.diskWaitNanos > it.timings.diskStall().toNanos());
    }
}
