package io.zab.testkit.internal.sim;

import io.zab.protocol.DriverSettings;
import io.zab.protocol.Mark;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks liveness after healing. Every {@link LivenessGoal} must be met within its time limit, and the cluster must
 * then stay stable ({@link StableLeaderCheck}) and quiet ({@link IdleTrafficCheck}).
 */
final class Liveness {
    /** The time limits for electing a leader and for becoming idle, in follower timeouts. */
    private static final int ELECTION_TIMEOUTS = 10;

    private static final int IDLE_TIMEOUTS = 20;
    /**
     * Allows for delays that do not scale with the timeouts: a peer backs off for at least a second after three failed
     * attempts, and a looking peer resends its vote every second.
     */
    static final long FIXED_NANOS = 3_000_000_000L;

    /** The longest wait of an election for one write, in disk-stall limits. It equals the constant in {@code ElectionState}. */
    private static final int SLOW_DISK_LIMITS = 30;

    private static final int QUIET = 3;
    /** The number of leader changes tolerated because of peers outside the healthy quorum. */
    private static final int CHANGES = 20;

    private final SimCluster simulation;
    private final Options options;
    private final Load load;
    private final HealthyQuorum healthyQuorum;
    private final QuorumView state;
    private final long healed;
    private final long timeout;
    /** Extra time for a leader without a seal that waits for a disk outside the healthy quorum. */
    private long diskAllowanceNanos;

    private long electedAfter = -1;
    private long idleAfter = -1;
    private boolean wasLed;

    Liveness(SimCluster simulation, Options options, Model model, Load load, HealthyQuorum healthyQuorum) {
        this.simulation = simulation;
        this.options = options;
        this.load = load;
        this.healthyQuorum = healthyQuorum;
        this.state = new QuorumView(simulation, options, model, healthyQuorum);
        this.healed = simulation.now();
        this.timeout = options.timings.followerTimeout().toNanos();
    }

    void check(long until) {
        wasLed = state.leader() != null;
        List<Probe> asked = submitEverywhere();
        if (!hasLeader(until) || !runUntilIdle(healed, diskAllowanceNanos, until)) {
            return;
        }
        idleAfter = simulation.now() - healed;
        requireAnswered(asked);
        if (restartCorrupt() && !runUntilIdle(until)) {
            return;
        }
        if (isServed(until) && isServedBesideFailedNodes(until) && awaitEarlierTransfer(until)) {
            checkStability(until);
        }
    }

    private record Probe(SimProcess process, SimRequest request, SimRead read) {}

    /**
     * Submits a request and a read at each peer with no effective deadline, so that a timeout cannot hide a stuck one.
     */
    private List<Probe> submitEverywhere() {
        List<Probe> asked = new ArrayList<>();
        for (int id : healthyQuorum.peers()) {
            SimProcess process = simulation.process(id);
            if (process != null && !process.leaving()) {
                asked.add(new Probe(process, load.submit(process, 1L << 50), load.read(process, 1L << 50)));
            }
        }
        return asked;
    }

    /** Requires that they completed, except at processes that ended or that an outside leader cannot reach. */
    private void requireAnswered(List<Probe> asked) {
        List<Integer> served = state.servedBy(leader());
        for (Probe each : asked) {
            boolean concerned = !each.process.isEnding() && !each.process.dead() && served.contains(each.process.id());
            if (concerned && !(each.request.isApplied() && each.read.hasRun())) {
                throw new Violation(
                        LivenessGoal.ALL_IS_ANSWERED.toString(),
                        "L2",
                        each.request + " was not applied or " + each.read + " has not run: " + state.describeAll());
            }
        }
    }

    /**
     * Restarts peers whose directories were corrupted while they ran, so that recovery detects it. Until now the
     * corruption must not have blocked any other peer.
     */
    private boolean restartCorrupt() {
        boolean any = false;
        for (int id : healthyQuorum.peers()) {
            if (simulation.model().peer(id).corrupt() && simulation.process(id) != null) {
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
        if (!runUntilIdle(until)) {
            return false;
        }
        // The leader may have changed to one that cannot reach the same peers.
        requests.keySet().retainAll(state.servedBy(leader()));
        reads.keySet().retainAll(state.servedBy(leader()));
        if (!requests.values().stream().allMatch(SimRequest::isApplied)
                || !reads.values().stream().allMatch(SimRead::hasRun)) {
            throw new Violation(
                    LivenessGoal.ALL_IS_ANSWERED.toString(),
                    "L2",
                    "some of the requests " + requests + " or reads " + reads + " did not succeed");
        }
        return true;
    }

    /**
     * Repeats that check once a failed node's acknowledgement of the last requests is overdue. Only then would a leader that waits for
     * slow nodes wait for it (rule L14). Returns false if the run ends first.
     */
    private boolean isServedBesideFailedNodes(long until) {
        if (!options.waitsForSlowNodes || healthyQuorum.isAll()) {
            return true;
        }
        long overdue = simulation.now() + 2 * timeout;
        while (simulation.now() < overdue) {
            if (!simulation.stepLiveness(until)) {
                return false;
            }
        }
        return runUntilIdle(until) && isServed(until);
    }

    /**
     * Waits out a transfer that the leader may have begun under faults. The healthy quorum can be idle while a target
     * outside it still catches up. Returns false if the run ends first.
     */
    private boolean awaitEarlierTransfer(long until) {
        if (healthyQuorum.isAll() || !leader().hadReasonToGiveWay()) {
            return true;
        }
        // Catching up and draining have one timeout each. The third allows for clock drift and the last messages.
        long end = healed + 3 * options.timings.handOver().toNanos();
        while (simulation.now() < end) {
            if (!simulation.stepLiveness(until)) {
                return false;
            }
        }
        return runUntilIdle(until);
    }

    /** Returns the recovery times, or null if the run ended first. */
    @Nullable
    HealTime time() {
        return idleAfter < 0 ? null : new HealTime(options, healthyQuorum.isAll(), wasLed, electedAfter, idleAfter);
    }

    /** Runs until there is a leader. Returns false if the run ends first. */
    private boolean hasLeader(long until) {
        while (state.leader() == null) {
            for (int i = 0; i < 10; i++) {
                if (!simulation.stepLiveness(until)) {
                    return false;
                }
            }
            if (!healthyQuorum.isAll()) {
                state.stalledVotersOfAnUnsealedLeader().forEach(this::allowForStalledDisk);
            }
            long limit = ELECTION_TIMEOUTS * timeout + slackNanos() + 2 * options.snapshotNanos() + diskAllowanceNanos;
            if (simulation.now() > healed + limit) {
                throw missedGoal(healed);
            }
        }
        electedAfter = simulation.now() - healed;
        return true;
    }

    /** The voter reports the age of its write by its own clock, which may still run slow. */
    private void allowForStalledDisk(int id) {
        long wait = SLOW_DISK_LIMITS * options.timings.diskStall().toNanos();
        diskAllowanceNanos =
                Math.max(diskAllowanceNanos, simulation.machines().clock(id).virtualNanosFor(wait));
    }

    /** Runs until the cluster is idle. Returns false if the run ends first. */
    private boolean runUntilIdle(long until) {
        return runUntilIdle(simulation.now(), 0, until);
    }

    private boolean runUntilIdle(long begun, long extraNanos, long until) {
        long end = begun + IDLE_TIMEOUTS * timeout + slackNanos() + workNanos() + extraNanos;
        while (state.unmet(LivenessGoal.IDLE) != null) {
            for (int i = 0; i < 50; i++) {
                if (!simulation.stepLiveness(until)) {
                    return false;
                }
            }
            // If the snapshot has failed, an empty peer waits for the full time.
            boolean awaited = simulation.coverage().count(Mark.FRESH_SNAPSHOT_AWAITED) > 0;
            if (simulation.now() > end + (awaited ? DriverSettings.FRESH_SNAPSHOT_WAIT_NANOS : 0)) {
                throw missedGoal(begun);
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

    private Violation missedGoal(long since) {
        LivenessGoal unmet = state.unmet(LivenessGoal.IDLE);
        LivenessGoal goal =
                unmet == null ? LivenessGoal.LEADER_EXISTS : unmet; // A leader appeared only after the deadline.
        long millis = (simulation.now() - since) / 1_000_000;
        return new Violation(
                goal.toString(),
                goal.rule(),
                millis + " ms or " + (simulation.now() - since) / timeout + " follower timeouts after " + healthyQuorum
                        + ": " + state.describeAll());
    }

    /**
     * Checks stability. A leader in the healthy quorum must stay. One outside it may lose its quorum, and so may its
     * successor, but not indefinitely.
     */
    private void checkStability(long until) {
        int earlierTransfers = simulation.linkTransfers().count();
        for (int i = 0; i < CHANGES; i++) {
            StableLeaderCheck changes = new StableLeaderCheck(simulation, healthyQuorum, leader(), healed);
            IdleTrafficCheck quiet = new IdleTrafficCheck(simulation, options, healthyQuorum);
            long end = simulation.now() + QUIET * timeout;
            while (simulation.now() < end) {
                if (!simulation.stepLiveness(until)) {
                    return;
                }
            }
            // Peers outside the healthy quorum may still have requests in flight, and a transfer may not have ended.
            if ((!healthyQuorum.isAll() || changes.hasTransferred()) && !runUntilIdle(until)) {
                return;
            }
            checkTransferCount(simulation.linkTransfers().count() - earlierTransfers);
            if (changes.check(state) && changes.isUnchanged()) {
                quiet.check();
                checkLatency(until);
                checkWeakNode(until);
                return;
            }
        }
        throw new Violation("StableLeaderCheck", "L4", "peers outside the healthy quorum keep causing leader changes");
    }

    private void checkTransferCount(int transfers) {
        int voters = simulation.model().voterSets().committed().size();
        if (transfers > 2 * voters) {
            throw new Violation(
                    "StableLeaderCheck",
                    "L13",
                    "leaders gave way for their links " + transfers + " times, more than twice for each of " + voters
                            + " voters");
        }
    }

    private void checkLatency(long until) {
        LatencyCheck latencyCheck = new LatencyCheck(simulation, options, state);
        if (healthyQuorum.isAll() && latencyCheck.isMeasurable()) {
            latencyCheck.check(load, until);
        }
    }

    /** A run that must heal all peers belongs to an application, whose commands this check would multiply. */
    private void checkWeakNode(long until) {
        if (options.waitsForSlowNodes && healthyQuorum.isAll() && !options.healsAll) {
            long writeNanos = new LatencyCheck(simulation, options, state).nanos();
            new WeakNodeCheck(simulation, options, state).check(leader(), load, writeNanos, until);
            runUntilIdle(until);
        }
    }

    private SimProcess leader() {
        SimProcess leader = state.leader();
        if (leader == null) {
            throw new Violation(
                    LivenessGoal.LEADER_EXISTS.toString(),
                    "L1",
                    "the cluster lost its leader after healing: " + state.describeAll());
        }
        return leader;
    }
}
