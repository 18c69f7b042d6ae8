package io.zab.testkit.sim;

import io.zab.testkit.model.Model;
import io.zab.testkit.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks liveness after healing. Every {@link Goal} must be met within its time limit, and the cluster must then stay
 * stable ({@link NothingChanges}) and quiet ({@link IdleTrafficCheck}).
 */
final class Liveness {
    /** The time limits for electing a leader and for becoming idle, in follower timeouts. */
    private static final int LED = 10;

    private static final int RESTED = 20;
    /**
     * Allows for delays that do not scale with the timeouts: a peer backs off for at least a second after three failed
     * attempts, and a looking peer resends its vote every second.
     */
    static final long FIXED_NANOS = 3_000_000_000L;

    private static final int QUIET = 3;
    /** The number of leader changes tolerated because of peers outside the healthy quorum. */
    private static final int CHANGES = 20;

    private final Simulation simulation;
    private final Options options;
    private final Load load;
    private final HealthyQuorum healthyQuorum;
    private final CoreState state;
    private final long healed;
    private final long timeout;
    private long ledAfter = -1;
    private long restedAfter = -1;
    private boolean wasLed;

    Liveness(Simulation simulation, Options options, Model model, Load load, HealthyQuorum healthyQuorum) {
        this.simulation = simulation;
        this.options = options;
        this.load = load;
        this.healthyQuorum = healthyQuorum;
        this.state = new CoreState(simulation, options, model, healthyQuorum);
        this.healed = simulation.now();
        this.timeout = options.timings.followerTimeout().toNanos();
    }

    void check(long until) {
        wasLed = state.leader() != null;
        List<Asked> asked = askAll();
        if (!isLed(until) || !comesToRest(healed, until)) {
            return;
        }
        restedAfter = simulation.now() - healed;
        requireAnswered(asked);
        if (restartRotten() && !comesToRest(until)) {
            return;
        }
        if (isServed(until)) {
            staysSo(until);
        }
    }

    private record Asked(SimProcess process, SimRequest request, SimRead read) {}

    /**
     * Submits a request and a read at each peer with no effective deadline, so that a timeout cannot hide a stuck one.
     */
    private List<Asked> askAll() {
        List<Asked> asked = new ArrayList<>();
        for (int id : healthyQuorum.peers()) {
            SimProcess process = simulation.process(id);
            if (process != null && !process.leaving()) {
                asked.add(new Asked(process, load.submit(process, 1L << 50), load.read(process, 1L << 50)));
            }
        }
        return asked;
    }

    /** Requires that they completed, except at processes that ended or that an outside leader cannot reach. */
    private void requireAnswered(List<Asked> asked) {
        List<Integer> served = state.servedBy(leader());
        for (Asked each : asked) {
            boolean concerned = !each.process.ends() && !each.process.dead() && served.contains(each.process.id());
            if (concerned && !(each.request.isApplied() && each.read.hasRun())) {
                throw new Violation(
                        Goal.ALL_IS_ANSWERED.toString(),
                        "L2",
                        each.request + " was not applied or " + each.read + " has not run: " + state.told());
            }
        }
    }

    /**
     * Restarts peers whose directories were corrupted while they ran, so that recovery detects it. Until now the
     * corruption must not have blocked any other peer.
     */
    private boolean restartRotten() {
        boolean any = false;
        for (int id : healthyQuorum.peers()) {
            if (simulation.model().peer(id).rotten() && simulation.process(id) != null) {
                simulation.machines().kill(id, false, false);
                simulation.machines().heal(id);
                any = true;
            }
        }
        return any;
    }

    /** Checks that new requests and reads succeed, rather than merely complete. Returns false if the run ends first. */
    private boolean isServed(long until) {
        Map<Integer, SimRequest> requests = new TreeMap<>();
        Map<Integer, SimRead> reads = new TreeMap<>();
        for (int id : state.servedBy(leader())) {
            SimProcess process = simulation.process(id);
            if (process != null) {
                requests.put(id, load.submit(process, 1L << 50));
                reads.put(id, load.read(process, 1L << 50));
            }
        }
        if (!comesToRest(until)) {
            return false;
        }
        // The leader may have changed to one that cannot reach the same peers.
        requests.keySet().retainAll(state.servedBy(leader()));
        reads.keySet().retainAll(state.servedBy(leader()));
        if (!requests.values().stream().allMatch(SimRequest::isApplied)
                || !reads.values().stream().allMatch(SimRead::hasRun)) {
            throw new Violation(
                    Goal.ALL_IS_ANSWERED.toString(),
                    "L2",
                    "some of the requests " + requests + " or reads " + reads + " did not succeed");
        }
        return true;
    }

    /** Returns the recovery times, or null if the run ended first. */
    @Nullable
    HealTime time() {
        return restedAfter < 0 ? null : new HealTime(options, healthyQuorum.isAll(), wasLed, ledAfter, restedAfter);
    }

    /** Runs until there is a leader. Returns false if the run ends first. */
    private boolean isLed(long until) {
        while (state.leader() == null) {
            for (int i = 0; i < 10; i++) {
                if (!simulation.stepOn(until)) {
                    return false;
                }
            }
            if (simulation.now() > healed + LED * timeout + slackNanos() + 2 * options.snapshotNanos()) {
                throw miss(healed);
            }
        }
        ledAfter = simulation.now() - healed;
        return true;
    }

    /** Runs until the cluster is idle. Returns false if the run ends first. */
    private boolean comesToRest(long until) {
        return comesToRest(simulation.now(), until);
    }

    private boolean comesToRest(long begun, long until) {
        long end = begun + RESTED * timeout + slackNanos() + workNanos();
        while (state.unmet(Goal.AT_REST) != null) {
            for (int i = 0; i < 50; i++) {
                if (!simulation.stepOn(until)) {
                    return false;
                }
            }
            if (simulation.now() > end) {
                throw miss(begun);
            }
        }
        return true;
    }

    /** Extra time for random timeouts, which may be a twentieth of the fixed delays. The default timeouts get none. */
    private long slackNanos() {
        return options.defaultTimeouts ? 0 : FIXED_NANOS;
    }

    /**
     * Extra time for the backlog. With small batches and windows, each request may need its own round trip and two disk
     * syncs. A peer may also need a snapshot.
     */
    private long workNanos() {
        long outstanding = 0;
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            outstanding += process == null ? 0 : process.clients().outstanding();
        }
        return outstanding * 2 * (options.writeNanos + options.syncNanos + 2 * options.netNanos)
                + 2 * options.snapshotNanos();
    }

    private Violation miss(long since) {
        Goal unmet = state.unmet(Goal.AT_REST);
        Goal goal = unmet == null ? Goal.SOMEBODY_LEADS : unmet; // A leader appeared only after the deadline.
        long millis = (simulation.now() - since) / 1_000_000;
        return new Violation(
                goal.toString(),
                goal.rule(),
                millis + " ms or " + (simulation.now() - since) / timeout + " follower timeouts after " + healthyQuorum
                        + ": " + state.told());
    }

    /**
     * Checks stability. A leader in the healthy quorum must stay. One outside it may lose its quorum, and so may its
     * successor, but not indefinitely.
     */
    private void staysSo(long until) {
        for (int i = 0; i < CHANGES; i++) {
            NothingChanges changes = new NothingChanges(simulation, healthyQuorum, leader());
            IdleTrafficCheck quiet = new IdleTrafficCheck(simulation, options, healthyQuorum);
            long end = simulation.now() + QUIET * timeout;
            while (simulation.now() < end) {
                if (!simulation.stepOn(until)) {
                    return;
                }
            }
            // Peers outside the healthy quorum may still have requests in flight.
            if (!healthyQuorum.isAll() && !comesToRest(until)) {
                return;
            }
            if (changes.check(state) && changes.nothing()) {
                quiet.check();
                answersAtOnce(until);
                return;
            }
        }
        throw new Violation("NothingChanges", "L4", "peers outside the healthy quorum keep causing leader changes");
    }

    private void answersAtOnce(long until) {
        Promptness promptness = new Promptness(simulation, options, state);
        if (healthyQuorum.isAll() && promptness.isMeasurable()) {
            promptness.check(load, until);
        }
    }

    private SimProcess leader() {
        SimProcess leader = state.leader();
        if (leader == null) {
            throw new Violation(
                    Goal.SOMEBODY_LEADS.toString(), "L1", "the cluster lost its leader after healing: " + state.told());
        }
        return leader;
    }
}
