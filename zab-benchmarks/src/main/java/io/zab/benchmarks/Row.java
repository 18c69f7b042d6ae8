package io.zab.benchmarks;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.cluster.LogCluster;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.workload.Backlog;
import io.zab.benchmarks.workload.DueDelays;
import io.zab.benchmarks.workload.IdleWatches;
import io.zab.benchmarks.workload.Kills;
import io.zab.benchmarks.workload.Locks;
import io.zab.benchmarks.workload.Messages;
import io.zab.benchmarks.workload.Proposals;
import io.zab.benchmarks.workload.Puts;
import io.zab.benchmarks.workload.Replicas;
import io.zab.benchmarks.workload.WorkItems;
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
    BACKLOG,
    WORK,
    MOVES,
    WATCHES,
    DELAYS,
    CLIENT,
    REPLICA,
    JOIN;

    private static final int KIB = 1024;

    /** Small enough for 100,000 messages to fit into a queue's default 64 MiB. */
    private static final int BACKLOG_MESSAGE_BYTES = 128;

    private interface Workload {
        Sample run(Cluster cluster, Timing timing) throws Exception;
    }

    private interface SizedWorkload {
        Sample run(ZabCluster cluster, int size, Timing timing) throws Exception;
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
            case REPLICA -> List.of(replicaLock());
            case JOIN -> joins();
            case BACKLOG ->
                List.of(scaling(
                        "Offer, take, ack",
                        "messages",
                        10_000,
                        100_000,
                        (cluster, size, timing) -> Backlog.measure(cluster, size, 64, BACKLOG_MESSAGE_BYTES, timing)));
            case WORK ->
                List.of(scaling(
                        "Remove and add a work item",
                        "items",
                        1_000,
                        10_000,
                        (cluster, size, timing) -> WorkItems.replace(cluster, size, 64, timing)));
            case MOVES -> List.of(scaling("Move a work item", "items", 1_000, 10_000, WorkItems::move));
            case WATCHES ->
                List.of(scaling(
                        "Configuration put",
                        "idle watches per node",
                        2_000,
                        20_000,
                        (cluster, size, timing) -> IdleWatches.measure(cluster, size, 256, KIB, timing)));
            case DELAYS ->
                List.of(scaling("Slowest read", "delays due together", 40_000, 400_000, DueDelays::measure)
                        .withKind(Comparison.Kind.SCALING_EVENT));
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

    private static Comparison replicaLock() {
        return new Comparison(
                Comparison.Kind.THROUGHPUT,
                "Uncontended lock and unlock on a replica",
                new Variant(RecipeSystem.ZAB, "zab", Replicas::lock),
                on(RecipeSystem.CURATOR, "Curator", CuratorCluster::start, Locks::uncontended));
    }

    private static List<Comparison> joins() {
        Variant standalone = new Variant(
                RecipeSystem.ZAB, "standalone", (directory, timing) -> Replicas.restartStandalone(directory, 10));
        Variant small = new Variant(RecipeSystem.ZAB, "10 MB", (directory, timing) -> Replicas.join(directory, 10));
        Variant large = new Variant(RecipeSystem.ZAB, "100 MB", (directory, timing) -> Replicas.join(directory, 100));
        Comparison.Kind kind = Comparison.Kind.SCALING_EVENT;
        return List.of(
                new Comparison(kind, "Start with 10 MB: a standalone node and a new replica", standalone, small),
                new Comparison(kind, "Start a new replica: 10 and 100 MB", small, large));
    }

    private static List<Comparison> kills() {
        Variant curator = new Variant(RecipeSystem.CURATOR, "Curator", (directory, timing) -> Kills.curator(directory));
        Variant follower = new Variant(RecipeSystem.ZAB, "zab", (directory, timing) -> Kills.zab(directory, false));
        Variant leader = new Variant(RecipeSystem.ZAB, "zab", (directory, timing) -> Kills.zab(directory, true));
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

    private static Comparison scaling(String operation, String unit, int small, int large, SizedWorkload workload) {
        String label = String.format(Locale.ROOT, "%s: %,d and %,d %s", operation, small, large, unit);
        return new Comparison(Comparison.Kind.SCALING, label, sized(small, workload), sized(large, workload));
    }

    private static Variant sized(int size, SizedWorkload workload) {
        return new Variant(RecipeSystem.ZAB, "size " + size, (directory, timing) -> {
            try (ZabCluster cluster = ZabCluster.start(directory)) {
                return workload.run(cluster, size, timing);
            }
        });
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
