package io.zab.benchmarks.record;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.replication.JvmCluster;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Bookings;
import io.zab.benchmarks.voter.Bookings.Way;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** Measures all rows of one system on the same three processes. */
final class RecordCluster {
    private static final int VOTERS = 3;

    /** The options of the command. */
    record Plan(int entries, Duration measured, int repetitions, List<String> jvmOptions) {}

    private final JvmCluster cluster;
    private final JvmCluster.Leader leader;
    private final Plan plan;
    private final List<RecordRow> rows;
    private final List<Way> ways;

    private RecordCluster(JvmCluster cluster, Plan plan, List<RecordRow> rows, List<Way> ways) throws Exception {
        this.cluster = cluster;
        this.leader = cluster.awaitLeader();
        this.plan = plan;
        this.rows = rows;
        this.ways = ways;
    }

    static List<Measurement> measure(
            Product product, List<RecordRow> rows, Plan plan, WarmUp warmUp, Runner runner, Path directory)
            throws Exception {
        List<Integer> ports = Loopback.freePorts(VOTERS * Layout.PORTS_PER_VOTER);
        Layout layout = new Layout(product, ports, directory.toAbsolutePath().toString());
        List<String> options = new ArrayList<>(plan.jvmOptions());
        options.add("-D" + VoterJvm.SEATS_PROPERTY + "=true");
        List<Way> ways =
                product.isPeer() ? List.of(Way.SHARED_SESSION, Way.OWN_SESSIONS) : List.of(Way.UPDATE, Way.COMMAND);
        try (JvmCluster jvms = JvmCluster.start(layout, VOTERS, _ -> List.of(), options)) {
            RecordCluster cluster = new RecordCluster(jvms, plan, rows, ways);
            jvms.jvm(cluster.leader.voter()).fillSeats(cluster.leader.voter(), plan.entries());
            warmUp.run(product.label(), cluster::runEachLoad);
            return cluster.measureRows(runner);
        }
    }

    /** Divides a turn of the warm-up among all loads, so that none is new to the compilers when it is measured. */
    private double runEachLoad(Timing turn) throws Exception {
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

    private List<Measurement> measureRows(Runner runner) throws Exception {
        List<Measurement> measurements = new ArrayList<>();
        for (var turn : Runner.turns(rows, _ -> ways, plan.repetitions())) {
            Measurement result = run(turn.row(), turn.system(), Timing.afterRamp(plan.measured()));
            runner.log(
                    turn.row() + ", " + turn.system().label(),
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
}
