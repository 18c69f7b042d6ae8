package io.zab.benchmarks.links;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.ModelOptions;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code links} command. The table goes to standard output and progress to standard error. */
@Command(
        name = "links",
        description =
                "Measures the writes of zab and ZooKeeper while the leader has a bad link. Needs Linux, root and cc.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a cluster does not start or a voter stops.")
public final class LinksCommand extends Subcommand {
    private static final List<Product> SYSTEMS =
            List.of(Product.ZAB, Product.ZAB_TLS, Product.ZOOKEEPER, Product.ZOOKEEPER_TUNED);

    @Option(names = "--systems", split = ",", paramLabel = "SYSTEM", description = "Systems to measure.")
    private List<Product> systems = List.of(Product.ZAB, Product.ZOOKEEPER);

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Rows to measure.")
    private List<LinkFault> rows = List.of(LinkFault.values());

    @Option(names = "--warmup", description = "Seconds of load before the fault.")
    private double warmup = 25;

    @Option(names = "--grace", description = "Seconds from the beginning of the fault until writes count.")
    private double grace = 20;

    @Option(names = "--seconds", description = "Measured seconds per system and repetition.")
    private double seconds = 10;

    @Option(names = "--repetitions", description = "Clusters per system and row.")
    private int repetitions = 3;

    @Option(names = "--parallel", description = "Clusters that run at the same time.")
    private int parallel = 4;

    @Mixin
    ModelOptions model = new ModelOptions();

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        if (!SYSTEMS.containsAll(systems)) {
            throw new ParameterException(commandLine, "--systems is " + systems + ". Choose from " + SYSTEMS);
        }
        Options.positive(commandLine, "--repetitions", repetitions);
        Options.positive(commandLine, "--parallel", parallel);
        LinkTrial.Plan plan = new LinkTrial.Plan(
                Options.duration(commandLine, "--warmup", warmup),
                Options.duration(commandLine, "--grace", grace),
                Options.duration(commandLine, "--seconds", seconds),
                model.jvmOptions());
        Optional<String> missing = Network.missing();
        if (missing.isPresent()) {
            throw new ParameterException(commandLine, missing.get());
        }
        DataDirectory data = model.data(commandLine);
        Runner runner = new Runner(commandLine.getErr());
        LinksTable table = model.programs(commandLine)
                .inSubdirectory(build -> measure(plan, Network.compileSwitch(build), data, runner));
        commandLine
                .getOut()
                .printf(
                        "%s; %s; --warmup %s --grace %s --seconds %s --repetitions %d --parallel %d%n%s",
                        data.describeMachine(),
                        String.join(" ", plan.jvmOptions()),
                        warmup,
                        grace,
                        seconds,
                        repetitions,
                        parallel,
                        table.markdown());
        return runner.status();
    }

    /** The clusters of a group start together, so that no JVM starts while another cluster is measured. */
    private LinksTable measure(LinkTrial.Plan plan, Path switchProgram, DataDirectory data, Runner runner) {
        LinksTable table = new LinksTable(plan.grace().plus(plan.measured()));
        var turns = Runner.turns(rows, _ -> systems, repetitions);
        for (int first = 0; first < turns.size(); first += parallel) {
            var group = turns.subList(first, Math.min(first + parallel, turns.size()));
            runner.log("clusters " + (first + 1) + " to " + (first + group.size()) + " of " + turns.size(), "starting");
            List<Future<LinkTrial.Result>> trials = group.stream()
                    .map(turn -> Waits.inThread(
                            "trial",
                            () -> data.inSubdirectory(directory ->
                                    LinkTrial.run(turn.system(), turn.row(), plan, switchProgram, directory))))
                    .toList();
            for (int i = 0; i < group.size(); i++) {
                var turn = group.get(i);
                Future<LinkTrial.Result> trial = trials.get(i);
                String subject = turn.row() + ", " + turn.system().label();
                runner.attempt(subject, () -> {
                    LinkTrial.Result result = trial.get(); // Each wait within a trial has a deadline.
                    table.add(turn.row(), turn.system(), result);
                    runner.log(subject, LinksTable.summary(turn.row(), result));
                });
            }
        }
        return table;
    }
}
