package io.zab.benchmarks.jobs;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code jobs} command. */
@Command(
        name = "jobs",
        description = "Measures a job and a lock on a saturated node, and thousands of jobs.",
        showDefaultValues = true,
        sortOptions = false)
public final class JobsCommand extends Subcommand {
    private enum Row {
        BUSY,
        MANY
    }

    @Option(names = "--rows", split = ",", description = "Rows to measure.")
    private List<Row> rows = List.of(Row.values());

    @Option(names = "--nodes", split = ",", description = "Roles of the saturated node.")
    private List<BusyNode.Place> places = List.of(BusyNode.Place.values());

    @Option(names = "--writers", split = ",", description = "Kinds of writers.")
    private List<BusyNode.Writer> writers = List.of(BusyNode.Writer.values());

    @Option(names = "--bytes", split = ",", description = "Sizes of a write.")
    private List<Integer> sizes = List.of(128, 65_536);

    @Option(names = "--runs", description = "Occurrences of the job under each load.")
    private int runs = 16;

    @Option(names = "--jobs", description = "The smaller number of jobs. The larger one is ten times that.")
    private int jobs = 1_000;

    @Option(names = "--repetitions", description = "Measurements per number of jobs.")
    private int repetitions = 3;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Options.positive(commandLine, "--runs", runs);
        Options.positive(commandLine, "--jobs", jobs);
        Options.positive(commandLine, "--repetitions", repetitions);
        sizes.forEach(bytes -> Options.positive(commandLine, "--bytes", bytes));
        DataDirectory data = new DataDirectory(commandLine, directory);
        PrintWriter out = commandLine.getOut();
        out.println(data.describeMachine());
        Runner runner = new Runner(commandLine.getErr());
        if (rows.contains(Row.BUSY)) {
            measureBusy(data, out, runner);
        }
        if (rows.contains(Row.MANY)) {
            measureMany(data, out);
        }
        return runner.status();
    }

    private void measureBusy(DataDirectory data, PrintWriter out, Runner runner) {
        MarkdownTable table = new MarkdownTable(2, BusyNode.HEADER);
        for (BusyNode.Place place : places) {
            for (BusyNode.Writer writer : writers) {
                for (int bytes : sizes) {
                    String name = place + ", " + writer + ", " + bytes + " bytes";
                    runner.log(name, "starting");
                    BusyNode node = new BusyNode(place, writer, bytes);
                    runner.attempt(
                            name, () -> table.add(data.<String>inSubdirectory(path -> node.measure(path, runs))));
                }
            }
        }
        out.printf("%s", table);
    }

    private void measureMany(DataDirectory data, PrintWriter out) throws Exception {
        ManyJobs.Result cold = data.inSubdirectory(path -> ManyJobs.measure(path, 10 * jobs));
        MarkdownTable table =
                new MarkdownTable(1, "Jobs | Register, ms | Its CPU time, ms | Run, ms | Stop, ms | Sessions lost");
        table.add(line(Figures.number(10.0 * jobs) + ", warm-up", List.of(cold)));
        List<ManyJobs.Result> small = new ArrayList<>();
        List<ManyJobs.Result> large = new ArrayList<>();
        for (int i = 0; i < repetitions; i++) {
            large.add(data.inSubdirectory(path -> ManyJobs.measure(path, 10 * jobs)));
            small.add(data.inSubdirectory(path -> ManyJobs.measure(path, jobs)));
        }
        table.add(line(Figures.number(jobs), small));
        table.add(line(Figures.number(10.0 * jobs), large));
        double ratio =
                Figures.median(large, ManyJobs.Result::register) / Figures.median(small, ManyJobs.Result::register);
        out.printf("%s%nTen times the jobs take %s times as long to register.%n", table, Figures.number(ratio));
    }

    private static String line(String label, List<ManyJobs.Result> results) {
        List<ToDoubleFunction<ManyJobs.Result>> times = List.of(
                ManyJobs.Result::register, ManyJobs.Result::registerCpu, ManyJobs.Result::run, ManyJobs.Result::stop);
        List<String> cells = times.stream()
                .map(time -> Figures.number(Figures.median(results, time)))
                .toList();
        long lost = results.stream().mapToLong(ManyJobs.Result::lostSessions).sum();
        return label + " | " + String.join(" | ", cells) + " | " + lost;
    }
}
