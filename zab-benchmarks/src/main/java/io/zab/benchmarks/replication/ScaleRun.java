package io.zab.benchmarks.replication;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.Throughput;
import io.zab.benchmarks.voter.TimedWrites;
import io.zab.benchmarks.voter.VoterJvm;
import io.zab.benchmarks.voter.WriteCost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Measures one cluster of three voters and some observers. */
final class ScaleRun {
    static final int IN_FLIGHT = 64;
    static final int RANDOM_PER_SECOND = 200;
    private static final int VOTERS = 3;
    private static final int PAYLOAD_BYTES = 1024;
    private static final int REPETITIONS = 3;

    /** Lets the work that follows a load end before idle time is measured. */
    private static final Duration SETTLE = Duration.ofMillis(500);

    /** What to measure in each cluster. */
    record Plan(List<ScaleRow> rows, WarmUp warmUp, Timing timing, int kills, List<String> jvmOptions) {}

    /** One cluster. */
    record Subject(Product system, int observers) {
        String label() {
            return system.label() + ", " + observers + " observers";
        }
    }

    /** The repetitions of each measurement in one cluster. A list is empty if its row was not selected. */
    static final class Result {
        final Subject subject;

        /** With one write in flight, so that each write is a batch of its own. */
        final List<Throughput> single = new ArrayList<>();

        /** With {@link #IN_FLIGHT} writes in flight. */
        final List<Throughput> loaded = new ArrayList<>();

        /** As {@link #loaded}, from the moment that one observer is stopped. */
        final List<Throughput> stalled = new ArrayList<>();

        /** The time from the end of {@link #loaded} until every observer had applied it. */
        final List<Double> loadedCatchUpMillis = new ArrayList<>();

        /** The rate of {@link #loaded} if that time counts too. */
        final List<Double> sustainedPerSecond = new ArrayList<>();

        final List<WriteCost> lone = new ArrayList<>();
        final List<WriteCost> random = new ArrayList<>();

        /** The messages between the leader and one observer per write of {@link #lone}. */
        final List<Double> messagesPerLoneWrite = new ArrayList<>();

        /** The time from the end of {@link #lone} or {@link #random} until every observer had applied it. */
        final List<Double> timedCatchUpMillis = new ArrayList<>();

        final List<Double> idleCpuMillisPerSecond = new ArrayList<>();
        final List<LeaderKills.Kill> kills = new ArrayList<>();

        Result(Subject subject) {
            this.subject = subject;
        }
    }

    private final JvmCluster voters;
    private final ObserverJvms observers;
    private final Plan plan;
    private final Result result;
    private final JvmCluster.Leader leader;

    private ScaleRun(JvmCluster voters, ObserverJvms observers, Plan plan, Subject subject) throws Exception {
        this.voters = voters;
        this.observers = observers;
        this.plan = plan;
        result = new Result(subject);
        observers.awaitAdmission();
        leader = voters.awaitLeader();
    }

    /** Passes the result to {@code beforeKills} too, so that a failed kill does not lose the figures of the loads. */
    static Result measure(
            Subject subject,
            Plan plan,
            Path directory,
            ObserverJvms.Placement placement,
            Consumer<String> progress,
            Consumer<Result> beforeKills)
            throws Exception {
        List<Integer> ports = Loopback.freePorts((VOTERS + subject.observers()) * Layout.PORTS_PER_VOTER);
        int firstObserverPort = VOTERS * Layout.PORTS_PER_VOTER;
        Layout layout = new Layout(
                        subject.system(),
                        ports.subList(0, firstObserverPort),
                        directory.toAbsolutePath().toString())
                .withObservers(ports.subList(firstObserverPort, ports.size()));
        List<String> voterOptions = new ArrayList<>(plan.jvmOptions());
        voterOptions.add("-D" + VoterJvm.DYNAMIC_PROPERTY + "=true");
        try (JvmCluster voters = JvmCluster.start(layout, VOTERS, _ -> List.of(), voterOptions);
                ObserverJvms observers = ObserverJvms.start(layout, placement, plan.jvmOptions())) {
            return new ScaleRun(voters, observers, plan, subject).run(progress, beforeKills);
        }
    }

    private Result run(Consumer<String> progress, Consumer<Result> beforeKills) throws Exception {
        for (int inFlight : List.of(IN_FLIGHT, 1)) {
            plan.warmUp().run(result.subject.label() + ", " + inFlight + " in flight", turn -> {
                double rate = load(inFlight, turn).perSecond();
                // ZooKeeper queues all that its observers have not applied, so their lag must not add up.
                awaitObservers();
                return rate;
            });
        }
        // The loads alternate, because the speed of the disk drifts.
        for (int repetition = 1; repetition <= REPETITIONS; repetition++) {
            progress.accept("repetition " + repetition + " of " + REPETITIONS);
            measureLoads();
        }
        if (!voters.awaitLeader().equals(leader)) {
            throw new IllegalStateException("The leader changed under load, so the wrong JVM was measured");
        }
        beforeKills.accept(result);
        if (plan.rows().contains(ScaleRow.FAILOVER)) {
            killLeaders(progress);
        }
        return result;
    }

    private void measureLoads() throws Exception {
        if (plan.rows().contains(ScaleRow.THROUGHPUT)) {
            measureThroughput();
        }
        if (plan.rows().contains(ScaleRow.LONE)) {
            measureLoneWrites();
        }
        if (plan.rows().contains(ScaleRow.RANDOM)) {
            result.random.add(timeWrites(0, RANDOM_PER_SECOND));
        }
        if (plan.rows().contains(ScaleRow.IDLE)) {
            result.idleCpuMillisPerSecond.add(measureIdleCpu());
        }
    }

    private void measureThroughput() throws Exception {
        Throughput loaded = load(IN_FLIGHT, plan.timing());
        double catchUpMillis = awaitObservers();
        long loadMillis = plan.timing().warmUp().plus(plan.timing().measured()).toMillis();
        result.loaded.add(loaded);
        result.loadedCatchUpMillis.add(catchUpMillis);
        result.sustainedPerSecond.add(loaded.perSecond() * loadMillis / (loadMillis + catchUpMillis));
        if (result.subject.observers() > 0) {
            // No warm-up, because the leader soon drops a stalled observer.
            observers.first().pause();
            result.stalled.add(
                    load(IN_FLIGHT, new Timing(Duration.ZERO, plan.timing().measured())));
            observers.first().resume();
            awaitObservers();
        }
        result.single.add(load(1, plan.timing()));
        awaitObservers();
    }

    private void measureLoneWrites() throws Exception {
        long messagesBefore = observerMessages();
        WriteCost cost = timeWrites(1, 0);
        result.lone.add(cost);
        if (result.subject.observers() > 0) {
            result.messagesPerLoneWrite.add((double) (observerMessages() - messagesBefore) / cost.acknowledged());
        }
    }

    private long observerMessages() throws Exception {
        return leaderJvm().observerMessages(leader.voter()) + observers.messagesOfFirst();
    }

    private WriteCost timeWrites(int callers, int perSecond) throws Exception {
        Timing timing = plan.timing();
        TimedWrites.Load load = new TimedWrites.Load(
                callers,
                perSecond,
                PAYLOAD_BYTES,
                timing.warmUp().toMillis(),
                timing.measured().toMillis());
        WriteCost cost = leaderJvm().measureCost(leader.voter(), load);
        result.timedCatchUpMillis.add(awaitObservers());
        return cost;
    }

    private double measureIdleCpu() throws Exception {
        Thread.sleep(SETTLE);
        long cpuBefore = leaderJvm().nodeCpuNanos();
        long start = System.nanoTime();
        Thread.sleep(plan.timing().measured());
        return 1e3 * (leaderJvm().nodeCpuNanos() - cpuBefore) / (System.nanoTime() - start);
    }

    private void killLeaders(Consumer<String> progress) throws Exception {
        Duration load = plan.timing().measured();
        LeaderKills killer = new LeaderKills(voters, load, load);
        while (result.kills.size() < plan.kills()) {
            progress.accept("kill " + (result.kills.size() + 1) + " of " + plan.kills());
            LeaderKills.Kill kill = killer.next();
            observers.await(kill.epoch() + 1, 0);
            result.kills.add(kill);
        }
    }

    private Throughput load(int inFlight, Timing length) throws Exception {
        VoterJvm jvm = leaderJvm();
        List<Long> pids = List.of(jvm.process().pid());
        long measuredMillis = length.measured().toMillis();
        return jvm.measure(
                leader.voter(),
                new VoterJvm.Load(
                        inFlight, PAYLOAD_BYTES, false, false, length.warmUp().toMillis(), measuredMillis, pids));
    }

    private VoterJvm leaderJvm() {
        return voters.jvm(leader.voter());
    }

    /** Waits until every observer has applied what the leader has, and returns the milliseconds that this took. */
    private double awaitObservers() throws Exception {
        long start = System.nanoTime();
        JvmCluster.Leader current = voters.awaitLeader();
        observers.await(
                current.epoch(),
                voters.jvm(current.voter()).status(current.voter()).position());
        return (System.nanoTime() - start) / 1e6;
    }
}
