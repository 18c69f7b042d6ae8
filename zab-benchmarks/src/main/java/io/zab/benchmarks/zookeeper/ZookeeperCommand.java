package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code zookeeper} command. The table goes to standard output and progress to standard error. */
@Command(
        name = "zookeeper",
        description = "Measures zab and ZooKeeper through ZooKeeper's client protocol. Prints a Markdown table.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a measurement or one of its checks fails.")
public final class ZookeeperCommand extends Subcommand {
    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx2g");

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            showDefaultValue = Visibility.NEVER,
            description = "Rows to measure: ${COMPLETION-CANDIDATES}. The default is all.")
    private List<Row> rows = List.of(Row.values());

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Systems to measure: ${COMPLETION-CANDIDATES}.")
    private List<Product> systems = List.of(Product.ZAB, Product.ZOOKEEPER);

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(names = "--seconds", description = "Seconds of each measurement under load, and of load before each kill.")
    private double seconds = 5;

    @Option(names = "--repetitions", description = "Measurements under load, kills and restarts per system and row.")
    private int repetitions = 3;

    @Option(names = "--watchers", description = "Sessions that watch one node.")
    private int watchers = 1_000;

    @Option(names = "--sessions", description = "Idle sessions.")
    private int sessions = 5_000;

    @Option(names = "--idle", description = "Seconds for which those sessions only send pings.")
    private double idle = 12;

    @Option(names = "--nodes", description = "Nodes in the large tree.")
    private int nodes = 1_000_000;

    @Option(
            names = "--snapshot-every",
            paramLabel = "COUNT",
            description = "The transactions that trigger a snapshot. The default is that of both systems.")
    private int snapshotEvery = 100_000;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = Visibility.NEVER,
            description = "An option for every server's JVM, after -Xms1g -Xmx2g. May be repeated.")
    private List<String> jvmOptions = new ArrayList<>();

    @Mixin
    NetworkDelay delay = new NetworkDelay();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Settings settings = new Settings(
                Options.duration(commandLine, "--warmup", warmup),
                Options.duration(commandLine, "--seconds", seconds),
                Options.positive(commandLine, "--repetitions", repetitions),
                Options.positive(commandLine, "--watchers", watchers),
                Options.positive(commandLine, "--sessions", sessions),
                Options.duration(commandLine, "--idle", idle),
                Options.positive(commandLine, "--nodes", nodes),
                Options.positive(commandLine, "--snapshot-every", snapshotEvery),
                Stream.concat(HEAP.stream(), jvmOptions.stream()).toList());
        delay.apply(commandLine);
        DataDirectory data = new DataDirectory(commandLine, directory);
        Results results = new Results(commandLine.getErr());
        WarmUp warmUp = new WarmUp(settings.warmUp(), results.runner);
        new ZookeeperSuite(settings, warmUp, EnumSet.copyOf(systems), EnumSet.copyOf(rows), results).measure(data);
        commandLine
                .getOut()
                .printf(
                        "%s; %s; --warmup %s --seconds %s --repetitions %d --snapshot-every %d%n%s",
                        data.describeMachine(),
                        String.join(" ", settings.jvmOptions()),
                        warmup,
                        seconds,
                        repetitions,
                        snapshotEvery,
                        results.markdown() + warmUp.notes());
        return results.hasFailures() ? 1 : 0;
    }
}
