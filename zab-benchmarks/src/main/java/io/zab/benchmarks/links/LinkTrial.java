package io.zab.benchmarks.links;

import io.zab.benchmarks.load.PacedWrites;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.replication.JvmCluster;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Measures one fault in a new cluster of three voters, each in a JVM on its own host. */
final class LinkTrial {
    private static final int FIRST_PORT = 7_400;
    private static final Duration POLL = Duration.ofMillis(100);

    /**
     * The phases of a trial.
     *
     * @param warmUp the load before the fault, whose second half is the baseline
     * @param grace the time after the fault begins in which writes do not count
     */
    record Plan(Duration warmUp, Duration grace, Duration measured, List<String> jvmOptions) {}

    /**
     * The percentages of prompt writes at the worst healthy voter.
     *
     * @param leaderChanges the seconds from the fault's beginning until each new epoch had a serving leader
     * @param outageSeconds the longest time without a successful write at the last affected follower
     * @param keptLock whether that follower has kept its lock; false for a system that takes none
     */
    record Result(double before, double during, List<Double> leaderChanges, double outageSeconds, boolean keptLock) {}

    private final JvmCluster cluster;
    private final boolean takesLocks;
    private final List<Double> leaderChanges = new ArrayList<>();
    private long epoch;

    private LinkTrial(JvmCluster cluster, Product system) {
        this.cluster = cluster;
        takesLocks = takesLocks(system);
    }

    /** ZooKeeper's locks belong to clients, which could move to another server. */
    static boolean takesLocks(Product system) {
        return !system.isPeer();
    }

    static Result run(Product system, LinkFault fault, Plan plan, Path switchProgram, Path directory) throws Exception {
        int voters = LinkFault.VOTERS.size();
        Layout layout = new Layout(
                system,
                LinkFault.VOTERS.stream().map(Network::address).toList(),
                IntStream.range(FIRST_PORT, FIRST_PORT + voters * Layout.PORTS_PER_VOTER)
                        .boxed()
                        .toList(),
                directory.toAbsolutePath().toString());
        List<String> options = new ArrayList<>(plan.jvmOptions());
        options.add("-D" + VoterJvm.MOUNT_PROPERTY + "=true");
        options.add("-D" + VoterJvm.RECIPES_PROPERTY + "=true");
        try (Network network = new Network(switchProgram, voters);
                JvmCluster cluster = JvmCluster.start(layout, voters, network::launcher, options)) {
            return new LinkTrial(cluster, system).measure(network, fault, plan);
        }
    }

    private Result measure(Network network, LinkFault fault, Plan plan) throws Exception {
        cluster.awaitLeader();
        for (int voter : LinkFault.VOTERS) {
            if (takesLocks) {
                cluster.jvm(voter).takeLock(voter);
            }
            cluster.jvm(voter).startPacedWrites(voter);
        }
        long loadStart = Span.now();
        Span baseline = new Span(loadStart + micros(plan.warmUp()) / 2, loadStart + micros(plan.warmUp()));
        Thread.sleep(plan.warmUp().plus(PacedWrites.PROMPT));

        JvmCluster.Leader leader = cluster.awaitLeader();
        epoch = leader.epoch();
        fault.begin(network, leader.voter());
        long faultStart = Span.now();
        long graceEnd = faultStart + micros(plan.grace());
        Span measured = new Span(graceEnd, graceEnd + micros(plan.measured()));
        while (Span.now() < measured.end() + micros(PacedWrites.PROMPT)) {
            Thread.sleep(POLL);
            recordNewLeader(faultStart);
        }
        List<Integer> healthy = fault.healthyVoters(leader.voter());
        int follower = Collections.max(fault.affectedFollowers(leader.voter()));
        VoterJvm jvm = cluster.jvm(follower);
        return new Result(
                worstPercent(healthy, baseline),
                worstPercent(healthy, measured),
                leaderChanges,
                jvm.longestOutage(follower, new Span(faultStart, measured.end())) / 1e6,
                takesLocks && jvm.holdsLock(follower));
    }

    private void recordNewLeader(long faultStart) throws Exception {
        for (int voter : LinkFault.VOTERS) {
            VoterJvm.Status status = cluster.jvm(voter).status(voter);
            if (status.leader() && status.epoch() > epoch) {
                epoch = status.epoch();
                leaderChanges.add((Span.now() - faultStart) / 1e6);
            }
        }
    }

    private double worstPercent(List<Integer> voters, Span period) throws Exception {
        double worst = 100;
        for (int voter : voters) {
            worst = Math.min(worst, cluster.jvm(voter).tally(voter, period).promptPercent());
        }
        return worst;
    }

    private static long micros(Duration duration) {
        return duration.toNanos() / 1_000;
    }
}
