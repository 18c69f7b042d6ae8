package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code scale} command. The table goes to standard output and progress to standard error. */
@Command(
        name = "scale",
        description = "Measures what observers cost three voters: the leader's CPU per write, commits with a stalled"
                + " observer, and failover time. Prints a Markdown table.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a cluster has no result. Failed requests are counted in the table.")
public final class ScaleCommand extends Subcommand {
    private static final int OBSERVERS_MAX = 128;
    private static final List<String> HEAP = List.of("-Xms256m", "-Xmx1g");

    @Option(names = "--observers", split = ",", paramLabel = "COUNT", description = "Observers of each cluster.")
    private List<Integer> counts = List.of(0, 5, 50);

    @Option(names = "--seconds", description = "Measured seconds per load.")
    private double seconds = 3;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(names = "--kills", description = "Killed leaders per cluster.")
    private int kills = 3;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = Visibility.NEVER,
            description = "An option for every JVM, after -Xms256m -Xmx1g. May be repeated.")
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
        Options.positive(commandLine, "--kills", kills);
        Timing timing = Timing.afterRamp(Options.duration(commandLine, "--seconds", seconds));
        DataDirectory data = new DataDirectory(commandLine, directory);
        DataDirectory observerData =
                observerDirectory == null ? data : new DataDirectory(commandLine, "--observer-dir", observerDirectory);
        List<String> launcher = observerCores == null ? List.of() : List.of("taskset", "--cpu-list", observerCores);
        List<String> options = Stream.concat(HEAP.stream(), jvmOptions.stream()).toList();
        PrintWriter progress = commandLine.getErr();
        List<ScaleRun.Result> results = new ArrayList<>();
        Runner runner = new Runner(progress);
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        for (int count : counts) {
            runner.log(count + " observers", "starting");
            runner.attempt(count + " observers", () -> {
                ScaleRun.Result result =
                        data.inSubdirectory(path -> observerData.inSubdirectory(observerPath -> ScaleRun.measure(
                                count,
                                warmUp,
                                timing,
                                kills,
                                options,
                                path,
                                new ObserverJvms.Placement(launcher, observerPath))));
                results.add(result);
                if (timeline) {
                    result.kills().forEach(kill -> kill.timeline().forEach(progress::println));
                }
            });
        }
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
}
