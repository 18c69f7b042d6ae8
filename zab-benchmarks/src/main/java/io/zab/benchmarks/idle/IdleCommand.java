package io.zab.benchmarks.idle;

import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Subcommand;
import java.nio.file.Files;
import java.nio.file.Path;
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
        description = "Measures the wake-ups and the CPU time of an idle node, standalone and in a cluster of three.",
        showDefaultValues = true,
        sortOptions = false)
public final class IdleCommand extends Subcommand {
    private static final Path PROC = Path.of("/proc");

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
        commandLine.getOut().printf("%s; --seconds %s --warmup %s%n%s", data.describeMachine(), seconds, warmup, table);
        return 0;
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
