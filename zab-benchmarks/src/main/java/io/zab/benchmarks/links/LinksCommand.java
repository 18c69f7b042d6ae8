package io.zab.benchmarks.links;

import io.zab.benchmarks.load.PacedWrites;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.ModelOptions;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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
    private double seconds = 20;

    @Option(names = "--repetitions", description = "Clusters per system and row.")
    private int repetitions = 1;

    @Mixin
    ModelOptions model = new ModelOptions();

    private record Cell(LinkFault row, Product system) {}

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        if (!SYSTEMS.containsAll(systems)) {
            throw new ParameterException(commandLine, "--systems is " + systems + ". Choose from " + SYSTEMS);
        }
        Options.positive(commandLine, "--repetitions", repetitions);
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
        MarkdownTable table = model.programs(commandLine)
                .inSubdirectory(build -> table(measure(plan, Network.compileSwitch(build), data, runner)));
        commandLine
                .getOut()
                .printf(
                        "%s; %s; --warmup %s --grace %s --seconds %s --repetitions %d%n%s",
                        data.describeMachine(),
                        String.join(" ", plan.jvmOptions()),
                        warmup,
                        grace,
                        seconds,
                        repetitions,
                        table);
        return runner.status();
    }

    private Map<Cell, List<LinkTrial.Result>> measure(
            LinkTrial.Plan plan, Path switchProgram, DataDirectory data, Runner runner) {
        Map<Cell, List<LinkTrial.Result>> results = new LinkedHashMap<>();
        for (var turn : Runner.turns(rows, row -> systems, repetitions)) {
            String subject = turn.row() + ", " + turn.system().label();
            runner.attempt(subject, () -> {
                LinkTrial.Result result = data.inSubdirectory(
                        directory -> LinkTrial.run(turn.system(), turn.row(), plan, switchProgram, directory));
                results.computeIfAbsent(new Cell(turn.row(), turn.system()), cell -> new ArrayList<>())
                        .add(result);
                runner.log(subject, Figures.number(result.during()) + "% prompt; new leader: " + changes(result));
            });
        }
        return results;
    }

    private static MarkdownTable table(Map<Cell, List<LinkTrial.Result>> results) {
        MarkdownTable table = new MarkdownTable(
                2,
                "Fault | System | Writes within " + PacedWrites.PROMPT.toMillis()
                        + " ms, % | The same before the fault | New leader after, s");
        results.forEach((cell, trials) -> table.add(
                cell.row().label(),
                cell.system().label(),
                Figures.spread(trials, LinkTrial.Result::during),
                Figures.spread(trials, LinkTrial.Result::before),
                trials.stream().map(LinksCommand::changes).collect(Collectors.joining("; "))));
        return table;
    }

    private static String changes(LinkTrial.Result result) {
        return result.leaderChanges().isEmpty()
                ? "never"
                : result.leaderChanges().stream()
                        .map(after -> String.format(Locale.ROOT, "%.1f", after))
                        .collect(Collectors.joining(" and "));
    }
}
