package io.zab.benchmarks.record;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Bookings.Way;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code record} command. The tables go to standard output and progress to standard error. */
@Command(
        name = "record",
        description = "Measures a replicated record's updates beside commands, and beside JGroups-raft and ZooKeeper.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a write fails or the leader changes.")
public final class RecordCommand extends Subcommand {
    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx2g");
    private static final String SYSTEMS = "zab or zab-tls, and optionally one setting each of jgroups and zookeeper";

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description = "Rows to measure: ${COMPLETION-CANDIDATES}.")
    private List<RecordRow> rows = RecordRow.DEFAULTS;

    @Option(names = "--systems", split = ",", paramLabel = "SYSTEM", description = SYSTEMS + ".")
    private List<Product> systems = List.of(Product.ZAB, Product.JGROUPS_NODELAY, Product.ZOOKEEPER_TUNED);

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
    protected int run(CommandLine commandLine) throws Exception {
        List<List<Way>> ways = systems.stream().map(RecordCluster::waysOf).toList();
        if (systems.stream().allMatch(Product::isPeer)
                || ways.contains(List.<Way>of())
                || Set.copyOf(ways).size() < ways.size()) {
            throw new ParameterException(commandLine, "--systems is " + systems + ". Name " + SYSTEMS);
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
        RecordTables tables = data.inSubdirectory(root -> measure(plan, warmUp, runner, root));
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

    /** Warms up all systems before any is measured, and then lets them take turns. A system that fails is left out. */
    private RecordTables measure(RecordCluster.Plan plan, WarmUp warmUp, Runner runner, Path root) {
        List<RecordRow> selected = rows.stream().distinct().toList();
        Map<Product, RecordCluster> clusters = new EnumMap<>(Product.class);
        Map<Product, List<Measurement>> results = new EnumMap<>(Product.class);
        try {
            for (Product system : systems) {
                List<RecordRow> own = selected.stream()
                        .filter(row -> !system.isPeer() || row.includesPeers())
                        .toList();
                if (!own.isEmpty()) {
                    runner.attempt(system.label(), () -> {
                        Path folder = Files.createDirectory(root.resolve(system.toString()));
                        RecordCluster cluster = new RecordCluster(system, own, plan, folder);
                        clusters.put(system, cluster);
                        warmUp.run(system.label(), cluster::runEachLoad);
                        results.put(system, new ArrayList<>());
                    });
                }
            }
            for (var turn : Runner.turns(selected, _ -> systems, plan.repetitions())) {
                List<Measurement> own = results.get(turn.system());
                if (own != null) {
                    RecordCluster cluster = Objects.requireNonNull(clusters.get(turn.system()));
                    runner.attempt(
                            turn.system().label(),
                            () -> own.addAll(cluster.measure(turn.row(), turn.repetition(), runner)),
                            _ -> results.remove(turn.system()));
                }
            }
        } finally {
            clusters.values().forEach(RecordCluster::close);
        }
        RecordTables tables = new RecordTables();
        results.values().forEach(tables::add);
        return tables;
    }
}
