package io.zab.benchmarks.record;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.replication.JvmCluster;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.voter.Bookings;
import io.zab.benchmarks.voter.Bookings.Way;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;

/** The three processes on which one system runs all its rows. */
final class RecordCluster implements AutoCloseable {
    private static final int VOTERS = 3;

    /** The options of the command. */
    record Plan(int entries, Duration measured, int repetitions, List<String> jvmOptions) {}

    private final JvmCluster cluster;
    private final JvmCluster.Leader leader;
    private final Plan plan;
    private final List<RecordRow> rows;
    private final List<Way> ways;

    /** Starts the processes, and fills the map. */
    RecordCluster(Product product, List<RecordRow> rows, Plan plan, Path directory) throws Exception {
        this.plan = plan;
        this.rows = rows;
        ways = waysOf(product);
        List<Integer> ports = Loopback.freePorts(VOTERS * Layout.PORTS_PER_VOTER);
        Layout layout = new Layout(product, ports, directory.toAbsolutePath().toString());
        List<String> options = new ArrayList<>(plan.jvmOptions());
        options.add("-D" + VoterJvm.SEATS_PROPERTY + "=true");
        cluster = JvmCluster.start(layout, VOTERS, _ -> List.of(), options);
        try {
            leader = cluster.awaitLeader();
            cluster.jvm(leader.voter()).fillSeats(leader.voter(), plan.entries());
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the ways in which a system is measured, which are none for a system that takes no part. */
    static List<Way> waysOf(Product product) {
        return switch (product) {
            case ZAB, ZAB_TLS -> List.of(Way.UPDATE, Way.COMMAND);
            case JGROUPS, JGROUPS_NODELAY -> List.of(Way.RAFT_COMMAND);
            case ZOOKEEPER, ZOOKEEPER_TUNED -> List.of(Way.SHARED_SESSION, Way.OWN_SESSIONS);
            case RATIS, JRAFT -> List.of();
        };
    }

    /** Divides a turn of the warm-up among all loads, so that none is new to the compilers when it is measured. */
    double runEachLoad(Timing turn) throws Exception {
        int loads = rows.size() * ways.size();
        Timing share =
                new Timing(Duration.ZERO, turn.measured().dividedBy(loads).plusMillis(1));
        double rates = 0;
        for (RecordRow row : rows) {
            for (Way way : ways) {
                rates += run(row, way, share).perSecond();
            }
        }
        return rates / loads;
    }

    /** Measures a row once in each way, if this system runs it. Another way goes first in each repetition. */
    List<Measurement> measure(RecordRow row, int repetition, Runner runner) throws Exception {
        List<Way> order = new ArrayList<>(rows.contains(row) ? ways : List.of());
        Collections.rotate(order, -repetition);
        List<Measurement> measurements = new ArrayList<>();
        for (Way way : order) {
            Measurement result = run(row, way, Timing.afterRamp(plan.measured()));
            runner.log(
                    row + ", " + way.label(),
                    Figures.number(result.perSecond()) + " per second, " + Figures.number(result.meanMillis()) + " ms");
            measurements.add(result);
        }
        if (!cluster.awaitLeader().equals(leader)) {
            throw new IllegalStateException("The leader changed during the measurements");
        }
        return measurements;
    }

    /** All nodes prepare first, so that their loads begin together. */
    private Measurement run(RecordRow row, Way way, Timing timing) throws Exception {
        Bookings.Load load = row.load(way, plan.entries(), timing);
        List<Integer> voters = row.place.nodes.stream()
                .map(node -> (leader.voter() + node) % VOTERS)
                .toList();
        for (int voter : voters) {
            cluster.jvm(voter).openSeats(voter, load);
        }
        List<Future<Bookings.Times>> running = voters.stream()
                .map(voter -> Waits.inThread("load", () -> cluster.jvm(voter).book(voter, load)))
                .toList();
        List<Bookings.Times> nodes = new ArrayList<>();
        for (Future<Bookings.Times> node : running) {
            nodes.add(node.get()); // The wait for a JVM's reply has a deadline.
        }
        return new Measurement(row, way, nodes);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
