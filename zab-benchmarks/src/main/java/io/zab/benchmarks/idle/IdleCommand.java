package io.zab.benchmarks.idle;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.replication.JvmCluster;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code idle} command. */
@Command(
        name = "idle",
        description =
                "Measures the wake-ups and the CPU time of an idle node, and an idle cluster beside JGroups-raft and ZooKeeper.",
        showDefaultValues = true,
        sortOptions = false)
public final class IdleCommand extends Subcommand {
    private static final Path PROC = Path.of("/proc");
    private static final List<Product> SYSTEMS = List.of(Product.ZAB, Product.JGROUPS, Product.ZOOKEEPER);
    private static final int VOTERS = 3;
    private static final int REPETITIONS = 3;

    @Option(names = "--warmup", description = "Idle seconds before each measurement.")
    private double warmup = 10;

    @Option(names = "--seconds", description = "Measured seconds per row.")
    private double seconds = 15;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Timing timing = new Timing(
                Options.duration(commandLine, "--warmup", warmup), Options.duration(commandLine, "--seconds", seconds));
        if (!Files.exists(PROC.resolve("self/schedstat"))) {
            throw new ParameterException(commandLine, "This system has no /proc/self/schedstat. Run on Linux");
        }
        DataDirectory data = new DataDirectory(commandLine, directory);
        MarkdownTable table = new MarkdownTable(
                2,
                "Nodes | Recipes | Wake-ups per second | CPU of zab's threads | CPU of the JVM | Threads | Heap, MiB");
        data.inSubdirectory(root -> run(1, "", root, timing)).forEach(table::add);
        data.inSubdirectory(root -> run(3, ZabMember.freePeers(), root, timing)).forEach(table::add);
        MarkdownTable systems = data.inSubdirectory(root -> compare(root, timing));
        commandLine
                .getOut()
                .printf("%s; --seconds %s --warmup %s%n%s%s", data.describeMachine(), seconds, warmup, table, systems);
        return 0;
    }

    /** Measures the clusters of all systems at the same time, in consecutive parts of the measured time. */
    private static MarkdownTable compare(Path root, Timing timing) throws Exception {
        List<JvmCluster> clusters = new ArrayList<>();
        try {
            for (Product system : SYSTEMS) {
                Path folder = Files.createDirectory(root.resolve(system.toString()));
                Layout layout = new Layout(
                        system,
                        Loopback.freePorts(VOTERS * Layout.PORTS_PER_VOTER),
                        folder.toAbsolutePath().toString());
                clusters.add(JvmCluster.start(layout, VOTERS, _ -> List.of(), List.of()));
                clusters.getLast().awaitLeader();
            }
            List<Path> processes = new ArrayList<>();
            for (JvmCluster cluster : clusters) {
                int leader = cluster.awaitLeader().voter();
                for (int voter : List.of(leader, (leader + 1) % VOTERS)) {
                    processes.add(PROC.resolve(
                            String.valueOf(cluster.jvm(voter).process().pid())));
                }
            }
            Thread.sleep(timing.warmUp());
            List<List<Double>> parts = new ArrayList<>();
            while (parts.size() < REPETITIONS) {
                parts.add(cpuMillisPerSecond(processes, timing.measured().dividedBy(REPETITIONS)));
            }
            MarkdownTable table = new MarkdownTable(1, "CPU of the JVM, ms per second | Leader | Follower");
            for (Product system : SYSTEMS) {
                int leader = 2 * SYSTEMS.indexOf(system);
                table.add(
                        system.label(),
                        Figures.spread(parts, part -> part.get(leader)),
                        Figures.spread(parts, part -> part.get(leader + 1)));
            }
            return table;
        } finally {
            clusters.forEach(JvmCluster::close);
        }
    }

    private static List<Double> cpuMillisPerSecond(List<Path> processes, Duration length) throws Exception {
        List<Map<Path, Usage>> before = new ArrayList<>();
        long began = System.nanoTime();
        for (Path process : processes) {
            before.add(Usage.ofThreads(List.of(process)));
        }
        Thread.sleep(length);
        long nanos = System.nanoTime() - began;
        List<Double> used = new ArrayList<>();
        for (int i = 0; i < processes.size(); i++) {
            used.add(1e3
                    * Usage.between(before.get(i), Usage.ofThreads(List.of(processes.get(i))))
                            .jvmNanos()
                    / nanos);
        }
        return used;
    }

    private static List<String> run(int count, String peers, Path root, Timing timing) throws Exception {
        List<ChildJvm> nodes = new ArrayList<>();
        try {
            for (int id = 1; id <= count; id++) {
                String data = root.resolve("zab-" + id).toString();
                nodes.add(new ChildJvm(List.of(), IdleNode.class, List.of(String.valueOf(id), data, peers)));
            }
            awaitReplies(nodes);
            List<String> rows = new ArrayList<>();
            for (String recipes : List.of("unused", "in use")) {
                String usage = measure(nodes, recipes, timing);
                for (ChildJvm node : nodes) {
                    node.send("next");
                }
                rows.add(usage + " | " + largestFootprint(nodes));
                awaitReplies(nodes);
            }
            return rows;
        } finally {
            nodes.forEach(ChildJvm::close);
        }
    }

    private static String largestFootprint(List<ChildJvm> nodes) throws Exception {
        long threads = 0;
        long bytes = 0;
        for (ChildJvm node : nodes) {
            String[] reply = node.receive(Waits.LIMIT).split(" ", 2);
            threads = Math.max(threads, Long.parseLong(reply[0]));
            bytes = Math.max(bytes, Long.parseLong(reply[1]));
        }
        return String.format(Locale.ROOT, "%d | %.1f", threads, bytes / (double) (1 << 20));
    }

    private static void awaitReplies(List<ChildJvm> nodes) throws Exception {
        for (ChildJvm node : nodes) {
            node.receive(Waits.LIMIT);
        }
    }

    private static String measure(List<ChildJvm> nodes, String recipes, Timing timing) throws Exception {
        List<Path> processes = nodes.stream()
                .map(node -> PROC.resolve(String.valueOf(node.pid())))
                .toList();
        Thread.sleep(timing.warmUp());
        long began = System.nanoTime();
        Map<Path, Usage> before = Usage.ofThreads(processes);
        Thread.sleep(timing.measured());
        double nodeNanos = (double) (System.nanoTime() - began) * nodes.size();
        Usage used = Usage.between(before, Usage.ofThreads(processes));
        return String.format(
                Locale.ROOT,
                "%d | %s | %.1f | %.2f%% | %.2f%%",
                nodes.size(),
                recipes,
                1e9 * used.wakeUps() / nodeNanos,
                100.0 * used.zabNanos() / nodeNanos,
                100.0 * used.jvmNanos() / nodeNanos);
    }
}
