package io.zab.benchmarks.volume;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.ModelOptions;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Product;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code volumes} command. The tables go to standard output and progress to standard error. */
@Command(
        name = "volumes",
        description =
                "Measures the latency of zab, JGroups-raft and ZooKeeper on modelled cloud volumes. Needs Linux and cc.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a write fails, a leader changes or a system bypasses the model.")
public final class VolumesCommand extends Subcommand {
    private static final List<Product> SYSTEMS =
            List.of(Product.ZAB, Product.JGROUPS, Product.JGROUPS_NODELAY, Product.ZOOKEEPER, Product.ZOOKEEPER_TUNED);

    @Option(names = "--systems", split = ",", paramLabel = "SYSTEM", description = "Systems to measure.")
    private List<Product> systems = SYSTEMS;

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Rows to measure.")
    private List<VolumeRow> rows = List.of(VolumeRow.values());

    @Option(names = "--sync", paramLabel = "MS", description = "The latency of a volume's sync.")
    private double syncMillis = Hardware.SLOW.sync().toNanos() / 1e6;

    @Option(names = "--bandwidth", paramLabel = "MB", description = "A volume's megabytes per second.")
    private int megabytes = (int) (Hardware.SLOW.bytesPerSecond() / 1_000_000);

    @Option(names = "--iops", description = "A volume's requests per second.")
    private int iops = (int) Hardware.SLOW.iops();

    @Option(names = "--round-trip", paramLabel = "MS", description = "The round trip between two voters.")
    private double roundTripMillis = Hardware.SLOW.roundTrip().toNanos() / 1e6;

    @Option(
            names = "--rate",
            description =
                    "Random writes per second, in the rows random, distant and snapshots. The row rare has a tenth.")
    private int rate = 1_000;

    @Option(names = "--mib", description = "The size of a snapshot.")
    private int mebibytes = 100;

    @Option(names = "--snapshots", description = "Measured snapshots of each voter.")
    private int snapshots = 1;

    @Option(names = "--seconds", description = "Measured seconds per system and repetition.")
    private double seconds = 5;

    @Option(names = "--repetitions", description = "Measurements per system and row.")
    private int repetitions = 3;

    @Option(names = "--preheat", description = "Seconds of load on unlimited volumes, before the warm-up.")
    private double preheat = 60;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Mixin
    ModelOptions model = new ModelOptions();

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        VolumeSuite.Plan plan = plan(commandLine);
        Runner runner = new Runner(commandLine.getErr());
        VolumeSuite suite =
                new VolumeSuite(plan, runner, new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner));
        DataDirectory data = model.data(commandLine);
        DataDirectory programs = model.programs(commandLine);
        String tables = programs.inSubdirectory(
                build -> data.inSubdirectory(root -> suite.run(NativeModel.compile(build), root)));
        commandLine
                .getOut()
                .printf(
                        "%s; %s; a model with %s; --rate %d --preheat %s --warmup %s --seconds %s --repetitions %d%n%s",
                        data.describeMachine(),
                        String.join(" ", plan.jvmOptions()),
                        plan.hardware(),
                        rate,
                        preheat,
                        warmup,
                        seconds,
                        repetitions,
                        tables);
        return runner.status();
    }

    private VolumeSuite.Plan plan(CommandLine commandLine) {
        if (!SYSTEMS.containsAll(systems)) {
            throw new ParameterException(commandLine, "--systems is " + systems + ". Choose from " + SYSTEMS);
        }
        if (!systems.contains(Product.ZAB) && rows.stream().allMatch(row -> row == VolumeRow.SNAPSHOTS)) {
            throw new ParameterException(
                    commandLine, "--rows " + rows + " measures none of --systems " + systems + ". Add zab");
        }
        return new VolumeSuite.Plan(
                rows.stream().distinct().toList(),
                systems.stream().distinct().toList(),
                new Hardware(
                        latency(commandLine, "--round-trip", roundTripMillis),
                        latency(commandLine, "--sync", syncMillis),
                        Options.positive(commandLine, "--bandwidth", megabytes) * 1_000_000L,
                        Options.positive(commandLine, "--iops", iops)),
                Options.positive(commandLine, "--rate", rate),
                Options.positive(commandLine, "--mib", mebibytes),
                Options.positive(commandLine, "--snapshots", snapshots),
                Options.duration(commandLine, "--preheat", preheat),
                Options.duration(commandLine, "--seconds", seconds),
                Options.positive(commandLine, "--repetitions", repetitions),
                model.jvmOptions());
    }

    private static Duration latency(CommandLine commandLine, String option, double millis) {
        if (!(millis >= 0.01 && millis <= 200)) {
            throw new ParameterException(commandLine, option + " is " + millis + ". Use 0.01 to 200");
        }
        return Duration.ofNanos(Math.round(millis * 1e6));
    }
}
