package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Product;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code replication} command. The table goes to standard output and progress to standard error. */
@Command(
        name = "replication",
        description = "Measures the throughput and failover time of zab, ZooKeeper, JGroups-raft, Ratis and SOFAJRaft."
                + " Prints a Markdown table and writes an SVG chart.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a measurement has no result. Failed requests are counted in the table.")
public final class ReplicationCommand extends Subcommand {
    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx2g");

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Systems to measure: ${COMPLETION-CANDIDATES}.")
    private List<Product> systems = List.of(
            Product.ZAB,
            Product.ZOOKEEPER,
            Product.ZOOKEEPER_TUNED,
            Product.JGROUPS,
            Product.JGROUPS_NODELAY,
            Product.RATIS,
            Product.JRAFT);

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            showDefaultValue = Visibility.NEVER,
            description = "Rows to measure: ${COMPLETION-CANDIDATES}. The default is all.")
    private List<Workload> rows = List.of(Workload.values());

    @Option(names = "--seconds", description = "Measured seconds per system and repetition.")
    private double seconds = 5;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(
            names = "--kill-warmup",
            paramLabel = "SECONDS",
            showDefaultValue = Visibility.NEVER,
            description =
                    "Seconds of load before each kill; four times as many before a cluster's first. The default is 5, or less with a short --warmup.")
    private @Nullable Double killWarmup;

    @Option(names = "--repetitions", description = "Measurements per system and row.")
    private int repetitions = 3;

    @Option(
            names = "--reuse-clusters",
            description = "Warm up one cluster per system and row, and use it for all repetitions.")
    boolean reuseClusters;

    @Option(names = "--kills", description = "Killed leaders per system and repetition.")
    private int kills = 3;

    @Option(names = "--timeline", description = "Print the events after each kill, with zab's failover steps.")
    boolean timeline;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = Visibility.NEVER,
            description = "An option for every measured JVM, after -Xms1g -Xmx2g. May be repeated.")
    private List<String> jvmOptions = new ArrayList<>();

    @Mixin
    NetworkDelay delay = new NetworkDelay();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Option(names = "--results", paramLabel = "FILE", description = "File to which each raw result is appended.")
    private Path resultFile = Path.of("target", "replication.jsonl");

    @Option(names = "--chart", paramLabel = "FILE", description = "File for the chart.")
    private Path chart = Path.of("target", "replication.svg");

    @Option(
            names = "--from",
            split = ",",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "Measure nothing, and report the selected systems and rows of these result files together.")
    private List<Path> sources = new ArrayList<>();

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        List<Result> results = sources.isEmpty() ? measure(commandLine) : load(commandLine);
        PrintWriter out = commandLine.getOut();
        results.stream().map(Result::setup).distinct().forEach(out::println);
        out.print(Table.markdown(results));
        out.flush();
        Files.writeString(chart, Chart.svg(results));
        commandLine.getErr().println("The chart is in " + chart);
        return results.stream().allMatch(result -> result.failure() == null) ? 0 : 1;
    }

    private List<Result> measure(CommandLine commandLine) throws Exception {
        Duration warmUp = Options.duration(commandLine, "--warmup", warmup);
        Plan plan = new Plan(
                rows.stream().distinct().toList(),
                systems.stream().distinct().toList(),
                Options.positive(commandLine, "--repetitions", repetitions),
                Options.positive(commandLine, "--kills", kills),
                new Timing(warmUp, Options.duration(commandLine, "--seconds", seconds)),
                killWarmup == null
                        ? Collections.min(List.of(Duration.ofSeconds(5), warmUp.dividedBy(4)))
                        : Options.duration(commandLine, "--kill-warmup", killWarmup),
                Stream.concat(HEAP.stream(), jvmOptions.stream()).toList(),
                reuseClusters);
        if (plan.measurements().isEmpty()) {
            throw new ParameterException(
                    commandLine, "--rows " + rows + " measures none of --systems " + systems + ". Add zab");
        }
        delay.apply(commandLine);
        DataDirectory data = new DataDirectory(commandLine, directory);
        prepareOutput(commandLine, "--results", resultFile);
        prepareChart(commandLine, List.of(resultFile));
        return new ReplicationSuite(plan, data, resultFile, timeline, commandLine.getErr()).run();
    }

    private List<Result> load(CommandLine commandLine) throws IOException {
        List<Result> results = new ArrayList<>();
        for (Path source : sources) {
            try {
                results.addAll(ResultFile.read(source));
            } catch (IOException e) {
                throw new ParameterException(
                        commandLine, "--from " + source + " cannot be read (" + e + "). Name a file of raw results");
            }
        }
        boolean allSystems = !commandLine.getParseResult().hasMatchedOption("--systems");
        results.removeIf(result -> !rows.contains(result.row()) || !(allSystems || systems.contains(result.system())));
        if (results.isEmpty()) {
            throw new ParameterException(
                    commandLine, "--from " + sources + " has no result for the selected systems and rows");
        }
        prepareChart(commandLine, sources);
        return results;
    }

    private void prepareChart(CommandLine commandLine, List<Path> resultFiles) throws IOException {
        prepareOutput(commandLine, "--chart", chart);
        for (Path file : resultFiles) {
            if (Files.isSameFile(chart, file)) {
                throw new ParameterException(
                        commandLine, "--chart " + chart + " would overwrite raw results. Name another file");
            }
        }
    }

    /** Checks an output file before the long measurement, without changing its contents. */
    private static void prepareOutput(CommandLine commandLine, String option, Path file) {
        try {
            Path parent = file.toAbsolutePath().getParent();
            if (parent != null && !Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new ParameterException(
                    commandLine, option + " " + file + " cannot be written (" + e + "). Name a writable file");
        }
    }
}
