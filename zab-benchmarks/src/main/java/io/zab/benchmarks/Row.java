package io.zab.benchmarks;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.cluster.LogCluster;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.workload.Kills;
import io.zab.benchmarks.workload.Locks;
import io.zab.benchmarks.workload.Messages;
import io.zab.benchmarks.workload.Proposals;
import io.zab.benchmarks.workload.Puts;
import java.util.List;
import java.util.Locale;

/** The benchmarks that the command line can select, with their parameters. */
enum Row {
    LOCK,
    FOLLOWER,
    CONTENDED,
    LOCKS,
    QUEUE,
    CONFIG,
    KILL,
    CLIENT;

    private static final int KIB = 1024;

    private interface Workload {
        Sample run(Cluster cluster, Timing timing) throws Exception;
    }

    List<Comparison> comparisons() {
        return switch (this) {
            case LOCK -> List.of(againstCurator("Uncontended lock and unlock", Locks::uncontended));
            case FOLLOWER -> List.of(againstCurator("Lock and unlock at a follower", Locks::atFollower));
            case CONTENDED ->
                List.of(againstCurator(
                        "One lock, 16 contenders", (cluster, timing) -> Locks.contended(cluster, 16, timing)));
            case LOCKS ->
                List.of(againstCurator(
                        "256 independent locks", (cluster, timing) -> Locks.independent(cluster, 256, timing)));
            case QUEUE -> List.of(queue("three nodes", Cluster.NODES), queue("one node", 1));
            case CONFIG -> puts();
            case KILL -> kills();
            case CLIENT ->
                List.of(
                        throughClients("Uncontended lock and unlock", Locks::uncontended),
                        throughClients(
                                "One lock, 16 contenders", (cluster, timing) -> Locks.contended(cluster, 16, timing)),
                        throughClients(
                                "Queue offer, take, ack, 1 KiB, 64 in flight",
                                (cluster, timing) -> Messages.measure(cluster, 64, Cluster.NODES, KIB, timing)));
        };
    }

    private static Comparison queue(String where, int consumerNodes) {
        return againstCurator(
                "Queue offer, take, ack, 1 KiB, 64 in flight, consumers on " + where,
                (cluster, timing) -> Messages.measure(cluster, 64, consumerNodes, KIB, timing));
    }

    private static List<Comparison> puts() {
        int inFlight = 256;
        Comparison put = againstCurator(
                "Configuration put, 1 KiB, 256 in flight",
                (cluster, timing) -> Puts.measure(cluster, inFlight, KIB, timing));
        Variant log = new Variant(RecipeSystem.ZAB, "bare log", (directory, timing) -> {
            try (LogCluster cluster = LogCluster.start(directory)) {
                return Proposals.measure(cluster, inFlight, KIB, timing);
            }
        });
        return List.of(put, new Comparison(Comparison.Kind.OVERHEAD, put.label(), put.first(), log));
    }

    private static List<Comparison> kills() {
        Variant curator = new Variant(RecipeSystem.CURATOR, "Curator", (directory, _) -> Kills.curator(directory));
        Variant follower = new Variant(RecipeSystem.ZAB, "zab", (directory, _) -> Kills.zab(directory, false));
        Variant leader = new Variant(RecipeSystem.ZAB, "zab", (directory, _) -> Kills.zab(directory, true));
        String label = "`kill -9` until the next holder, zab's holder is ";
        return List.of(
                new Comparison(Comparison.Kind.EVENT, label + "a follower", follower, curator),
                new Comparison(Comparison.Kind.EVENT, label + "the leader", leader, curator));
    }

    private static Comparison againstCurator(String label, Workload workload) {
        return new Comparison(
                Comparison.Kind.THROUGHPUT,
                label,
                on(RecipeSystem.ZAB, "zab", ZabCluster::start, workload),
                on(RecipeSystem.CURATOR, "Curator", CuratorCluster::start, workload));
    }

    private static Comparison throughClients(String label, Workload workload) {
        return new Comparison(
                Comparison.Kind.THROUGHPUT,
                label + ", through clients",
                on(RecipeSystem.ZAB, "zab", ZabCluster::startWithClients, workload),
                on(RecipeSystem.CURATOR, "Curator", CuratorCluster::start, workload));
    }

    private static Variant on(RecipeSystem system, String name, Cluster.Factory factory, Workload workload) {
        return new Variant(system, name, (directory, timing) -> {
            try (Cluster cluster = factory.start(directory)) {
                return workload.run(cluster, timing);
            }
        });
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
