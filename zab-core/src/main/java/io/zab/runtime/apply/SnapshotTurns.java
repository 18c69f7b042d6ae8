package io.zab.runtime.apply;

import io.zab.PeerId;
import io.zab.message.Batch;
import java.util.SortedSet;
import java.util.function.Supplier;

/**
 * Chooses where in the last third of its interval a voter takes a regular snapshot. If all voters wrote theirs together,
 * the fsyncs of every quorum would wait behind them.
 *
 * <p>The voters exchange no message for this. They use the zxid's counter, which is the same on all of them, also after
 * a restart. Every multiple of a <em>step</em>, which is a power of two, is a <em>turn</em>. It belongs to every third
 * voter, according to its remainder modulo three. So two voters that choose different steps still do not share a turn.
 *
 * <p>A voter takes its last turn before the interval ends. That keeps it at least one step from its neighbours. To widen
 * that gap, it takes the turn before instead, until the voters are spread over the whole interval by their ranks.
 *
 * <p>For example, an interval of 100,000 records has a step of 8,192. Three voters take their first snapshots at the
 * counters 98,304, 81,920 and 90,112. The first voter is already at its ideal position, and continues every 98,304
 * records. The second takes the earlier turn twice, at 155,648 and 229,376, and then follows the first by a third of
 * that distance. So the turns begin about 8,000 records apart, and spread out to 33,000 within four rounds. A requested
 * snapshot brings them close again.
 */
public final class SnapshotTurns {
    /** The share of the interval before which no turn is taken. */
    static final double EARLIEST = 2.0 / 3;

    private static final int OWNERS = 3;

    /** An interval has between this many and twice as many turns of each voter. */
    private static final int TURNS_MIN = 4;

    private final PeerId self;
    private final Supplier<SortedSet<PeerId>> currentVoters;

    public SnapshotTurns(PeerId self, Supplier<SortedSet<PeerId>> currentVoters) {
        this.self = self;
        this.currentVoters = currentVoters;
    }

    /**
     * Returns whether a batch holds the turn at which this node should take its snapshot.
     *
     * @param passed the records since the node's last snapshot, including the batch
     * @param interval the expected number of records in the whole interval
     */
    boolean isOwnTurn(Batch batch, long passed, long interval) {
        SortedSet<PeerId> voters = currentVoters.get();
        long first = batch.first().counter();
        long last = batch.last().counter();
        long step = Long.highestOneBit(Math.max(1, interval / (OWNERS * TURNS_MIN)));
        long turn = last - last % step;
        // With fewer voters, a quorum waits for each one's disk. No quorum waits for an observer's.
        if (turn < first || voters.size() < OWNERS || !voters.contains(self)) {
            return false;
        }
        int rank = voters.headSet(self).size();
        while ((turn + rank) % OWNERS != 0) {
            turn -= step;
        }
        long cycle = OWNERS * step;
        long period = interval - interval % cycle;
        if (turn < first || period == 0) {
            return false;
        }
        long turnsLeft = (interval - passed + last - turn) / cycle;
        long ideal = period * rank / voters.size();
        return turnsLeft == 0 || (turnsLeft == 1 && !isAtIdealPosition(turn + cycle, ideal, cycle, period));
    }

    /**
     * Returns whether no other turn of this voter is nearer to its ideal position in the period. A voter that takes its
     * last turn keeps its position, and one that takes the turn before moves back by one cycle. So it does the latter
     * until its last turn passes this test.
     *
     * @param ideal the offset in the period that spreads the voters evenly
     * @param cycle the records between two turns of one voter
     * @param period the interval, rounded down to whole cycles
     */
    private static boolean isAtIdealPosition(long turn, long ideal, long cycle, long period) {
        return Math.floorMod(turn - ideal + cycle / 2, period) < cycle;
    }
}
