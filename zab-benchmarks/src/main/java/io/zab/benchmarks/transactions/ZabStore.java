package io.zab.benchmarks.transactions;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.transactions.ZabHost.Action;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A record or a state machine. Each row gets a new cluster in the same three JVMs, so that no snapshot has another row's data. */
record ZabStore(Contender system, ZabHosts hosts, Amounts amounts, Duration roundTrip, Path directory)
        implements Store {
    @Override
    public String title() {
        return system == Contender.RECORD ? "Record" : "State machine";
    }

    @Override
    public Session open(Row row) throws Exception {
        int cluster = hosts.nextCluster();
        String folder =
                Files.createTempDirectory(directory, "zab-").toAbsolutePath().toString();
        hosts.tellAll(
                Action.START,
                cluster,
                new ZabReplica.Setup(
                        system, row, amounts.scale(), Loopback.freePorts(Cluster.NODES), roundTrip.toNanos(), folder));
        try {
            hosts.tell(leaderOf(cluster), Action.FILL, cluster);
            hosts.tellAll(Action.BEGIN, cluster, "");
        } catch (Exception e) {
            hosts.tellAll(Action.STOP, cluster, "");
            throw e;
        }
        return new Session() {
            @Override
            public Result run(Timing timing) throws Exception {
                return measure(cluster, row, timing);
            }

            @Override
            public void check() throws Exception {
                List<long[]> nodes = hosts.askAll(Action.COUNTERS, cluster, _ -> "", long[].class);
                long[] sums = new long[nodes.getFirst().length];
                nodes.forEach(counters -> Arrays.setAll(sums, i -> sums[i] + counters[i]));
                hosts.tellAll(Action.CHECK, cluster, sums);
            }

            @Override
            public void close() throws Exception {
                hosts.tellAll(Action.STOP, cluster, "");
            }
        };
    }

    private Result measure(int cluster, Row row, Timing timing) throws Exception {
        int leader = leaderOf(cluster);
        List<Result> nodes = hosts.askAll(
                Action.RUN,
                cluster,
                node -> new ZabHost.Run(
                        row.callersAt(Math.floorMod(node - leader, Cluster.NODES), amounts.callersPerNode()),
                        timing.warmUp().toMillis(),
                        timing.measured().toMillis()),
                Result.class);
        if (row.onlyReads() && leaderOf(cluster) != leader) {
            throw new IllegalStateException("The leader changed during the measurement");
        }
        return nodes.stream().reduce(Result.NONE, Result::plus);
    }

    private int leaderOf(int cluster) throws Exception {
        return Waits.untilPresent(
                "a node leads",
                () -> Optional.of(hosts.askAll(Action.LEADS, cluster, _ -> "", Boolean.class)
                                .indexOf(true))
                        .filter(leader -> leader >= 0));
    }

    /** The JVMs stay for the next round trip. */
    @Override
    public void close() {}
}
