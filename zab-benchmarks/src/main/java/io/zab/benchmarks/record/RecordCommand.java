package io.zab.benchmarks.record;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code record} command. The tables go to standard output and progress to standard error. */
@Command(
        name = "record",
        description =
                "Measures a replicated record's updates beside commands, and beside ZooKeeper's conditional writes.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a write fails or the leader changes.")
public final class RecordCommand extends Subcommand {
    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx2g");
    private static final List<Product> SYSTEMS =
            List.of(Product.ZAB, Product.ZAB_TLS, Product.ZOOKEEPER, Product.ZOOKEEPER_TUNED);

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description = "Rows to measure: ${COMPLETION-CANDIDATES}.")
    private List<RecordRow> rows = RecordRow.DEFAULTS;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "zab or zab-tls, and optionally zookeeper or zookeeper-tuned.")
    private List<Product> systems = List.of(Product.ZAB, Product.ZOOKEEPER_TUNED);

    @Option(names = "--entries", description = "The size of the map.")
    private int entries = 100_000;

    @Option(names = "--seconds", description = "Measured seconds per load and repetition.")
    private double seconds = 1.5;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = 60;

    @Option(names = "--repetitions", description = "Measurements per load.")
    private int repetitions = 3;

    @Mixin
    NetworkDelay delay = new NetworkDelay();

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "An option for every measured JVM, after -Xms1g -Xmx2g. May be repeated.")
    private List<String> jvmOptions = List.of();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) {
        long peers = systems.stream().filter(Product::isPeer).count();
        if (!SYSTEMS.containsAll(systems) || peers > 1 || systems.size() - peers != 1) {
            throw new ParameterException(
                    commandLine,
                    "--systems is " + systems + ". Name zab or zab-tls, and optionally zookeeper or zookeeper-tuned");
        }
        RecordCluster.Plan plan = new RecordCluster.Plan(
                Options.positive(commandLine, "--entries", entries),
                Options.duration(commandLine, "--seconds", seconds),
                Options.positive(commandLine, "--repetitions", repetitions),
                Stream.concat(HEAP.stream(), jvmOptions.stream()).toList());
        Runner runner = new Runner(commandLine.getErr());
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        delay.apply(commandLine);
        DataDirectory data = new DataDirectory(commandLine, directory);
        RecordTables tables = new RecordTables();
        for (Product system : systems) {
            List<RecordRow> own = rows.stream()
                    .filter(row -> !system.isPeer() || row.includesZooKeeper())
                    .distinct()
                    .toList();
            if (!own.isEmpty()) {
                runner.attempt(
                        system.label(),
                        () -> tables.add(data.inSubdirectory(
                                folder -> RecordCluster.measure(system, own, plan, warmUp, runner, folder))));
            }
        }
        commandLine
                .getOut()
                .printf(
                        "%s; --entries %d --seconds %s --warmup %s --repetitions %d%n%s",
                        data.describeMachine(),
                        entries,
                        seconds,
                        warmup,
                        repetitions,
                        tables.markdown() + warmUp.notes())
                .flush();
        return runner.status();
    }
}
