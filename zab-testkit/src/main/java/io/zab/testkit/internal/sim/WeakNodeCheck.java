package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.testkit.internal.model.Quorums;
import io.zab.testkit.internal.model.Violation;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Checks L14: a node that works, but receives very slowly, does not set the pace for good. Beside it, a series of writes may take as
 * many times longer as there are nodes, and a few timeouts more.
 */
final class WeakNodeCheck {
    private static final int ONE_SEED_IN = 4;
    private static final int WRITES = 100;

    /** The leader may waste four leader timeouts. The rest allows for the node to fail and to be tracked again. */
    private static final int DELAY_TIMEOUTS = 10;

    /** The link carries about so many writes per leader timeout. */
    private static final int WRITES_PER_TIMEOUT = 2;

    private static final int WRITE_OVERHEAD_BYTES = 400;

    private final SimCluster simulation;
    private final Options options;
    private final QuorumView state;

    WeakNodeCheck(SimCluster simulation, Options options, QuorumView state) {
        this.simulation = simulation;
        this.options = options;
        this.state = state;
    }

    /**
     * Runs the check in an idle and healthy cluster, if the seed chooses it. It ends early with the run or the leader's epoch.
     *
     * @param writeNanos the longest time that one write takes without a weak node
     */
    void check(SimProcess leader, Load load, long writeNanos, long until) {
        SplittableRandom random = Randoms.of(options.seed, "weak node");
        List<Integer> dispensable = state.servedBy(leader).stream()
                .filter(id -> id != leader.id() && isDispensable(Objects.requireNonNull(simulation.process(id))))
                .toList();
        if (random.nextInt(ONE_SEED_IN) > 0 || dispensable.isEmpty()) {
            return;
        }
        int weak = dispensable.get(random.nextInt(dispensable.size()));
        long timeout = options.timings.leaderTimeout().toNanos();
        long bytes = WRITES_PER_TIMEOUT * (options.payloadMax / 2L + WRITE_OVERHEAD_BYTES);
        simulation.note(weak, "receives", bytes + " bytes per leader timeout", bytes);
        simulation.network().shape(leader.id(), weak, 0, Math.max(1, bytes * 1_000_000_000 / timeout));
        write(leader, load, DELAY_TIMEOUTS * timeout + WRITES * options.peers * writeNanos, until);
        simulation.network().restoreSpeed(leader.id(), weak);
    }

    private boolean isDispensable(SimProcess process) {
        Set<PeerId> voters = simulation.model().voterSets().committed();
        Set<PeerId> others = new TreeSet<>(voters);
        others.remove(process.model().peerId());
        return Quorums.isMajority(others, voters);
    }

    private void write(SimProcess leader, Load load, long limitNanos, long until) {
        long epoch = leader.status().epoch();
        long end = simulation.now() + limitNanos;
        for (int written = 0; written < WRITES; written++) {
            SimRequest request = load.submit(leader, 1L << 50);
            while (!request.isApplied()) {
                if (!simulation.stepLiveness(until) || leader.status().epoch() != epoch) {
                    return;
                }
                if (simulation.now() > end) {
                    throw new Violation(
                            "WeakNodeCheck",
                            "L14",
                            "beside a weak node, only " + written + " of " + WRITES + " writes were applied in "
                                    + limitNanos / 1_000_000 + " ms: " + state.describeAll());
                }
            }
        }
    }
}
