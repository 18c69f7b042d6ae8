package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Product;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code scale} command. The tables go to standard output and progress to standard error. */
@Command(
        name = "scale",
        description = "Measures what observers cost three voters of zab and ZooKeeper: latency, the leader's CPU time,"
                + " commits with a stalled observer, and failover time. Prints Markdown tables.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a cluster has no result. Failed requests are counted in the table.")
public final class ScaleCommand extends Subcommand {
    private static final int OBSERVERS_MAX = 128;

    /** The optimizing compilers of five JVMs would compete with the load for minutes in each cluster. */
    private static final List<String> JVM_OPTIONS = List.of("-Xms256m", "-Xmx1g", "-XX:TieredStopAtLevel=1");

    private static final List<Product> SYSTEMS = List.of(Product.ZAB, Product.ZOOKEEPER, Product.ZOOKEEPER_TUNED);

    @Option(names = "--observers", split = ",", paramLabel = "COUNT", description = "Observers of each cluster.")
    private List<Integer> counts = List.of(0, 10, 20, 50);

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Systems to measure: zab, zookeeper, zookeeper-tuned.")
    private List<Product> systems = List.of(Product.ZAB, Product.ZOOKEEPER_TUNED);

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Rows to measure.")
    private List<ScaleRow> rows = List.of(ScaleRow.values());

    @Option(names = "--seconds", description = "Measured seconds per load, and seconds per turn of the warm-up.")
    private double seconds = 1.5;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = 15;

    @Option(names = "--kills", description = "Killed leaders per cluster.")
    private int kills = 3;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = Visibility.NEVER,
            description = "An option for every JVM, after -Xms256m -Xmx1g -XX:TieredStopAtLevel=1. May be repeated.")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Option(
            names = "--observer-dir",
            paramLabel = "DIR",
            description = "Directory for the observers' data, so that they do not share the voters' disk.")
    private @Nullable Path observerDirectory;

    @Option(
            names = "--observer-cores",
            paramLabel = "LIST",
            description = "Runs the observers on these cores, such as 1 or 4-7. Needs taskset. Start this command on"
                    + " the other cores.")
    private @Nullable String observerCores;

    @Option(names = "--timeline", description = "Print the events after each kill.")
    boolean timeline;

    @Override
    protected int run(CommandLine commandLine) {
        for (int count : counts) {
            if (count < 0 || count > OBSERVERS_MAX) {
                throw new ParameterException(commandLine, "--observers has " + count + ". Use 0 to " + OBSERVERS_MAX);
            }
        }
        if (!SYSTEMS.containsAll(systems)) {
            throw new ParameterException(commandLine, "--systems is " + systems + ". Choose from " + SYSTEMS);
        }
        Options.positive(commandLine, "--kills", kills);
        Timing timing = Timing.afterRamp(Options.duration(commandLine, "--seconds", seconds));
        DataDirectory data = new DataDirectory(commandLine, directory);
        DataDirectory observerData =
                observerDirectory == null ? data : new DataDirectory(commandLine, "--observer-dir", observerDirectory);
        List<String> launcher = observerCores == null ? List.of() : List.of("taskset", "--cpu-list", observerCores);
        List<String> options = new ArrayList<>(JVM_OPTIONS);
        options.addAll(jvmOptions);
        PrintWriter progress = commandLine.getErr();
        List<ScaleRun.Result> results = new ArrayList<>();
        Runner runner = new Runner(progress);
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), timing.measured(), runner);
        ScaleRun.Plan plan = new ScaleRun.Plan(rows, warmUp, timing, kills, options);
        for (ScaleRun.Subject subject : largestFirst()) {
            Consumer<String> log = text -> runner.log(subject.label(), text);
            log.accept("starting");
            runner.attempt(subject.label(), () -> {
                ScaleRun.Result result =
                        data.inSubdirectory(path -> observerData.inSubdirectory(observerPath -> ScaleRun.measure(
                                subject,
                                plan,
                                path,
                                new ObserverJvms.Placement(launcher, observerPath),
                                log,
                                results::add)));
                progress.println(ScaleTable.markdown(List.of(result)));
                if (timeline) {
                    result.kills.forEach(kill -> kill.timeline().forEach(progress::println));
                }
            });
        }
        results.sort(Comparator.comparingInt(result -> counts.indexOf(result.subject.observers())));
        commandLine
                .getOut()
                .printf(
                        "%s; %s; --warmup %s --seconds %s --kills %d%s%s%n%s",
                        data.describeMachine(),
                        String.join(" ", options),
                        warmup,
                        seconds,
                        kills,
                        observerCores == null ? "" : " --observer-cores " + observerCores,
                        observerDirectory == null ? "" : " --observer-dir " + observerDirectory,
                        ScaleTable.markdown(results) + warmUp.notes());
        return runner.status();
    }

    /** Returns the clusters in this order, so that too many observers are reported before any measurement. */
    private List<ScaleRun.Subject> largestFirst() {
        return counts.stream()
                .sorted(Comparator.reverseOrder())
                .flatMap(count -> systems.stream().map(system -> new ScaleRun.Subject(system, count)))
                .toList();
    }
}
