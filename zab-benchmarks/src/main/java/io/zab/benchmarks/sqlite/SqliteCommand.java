package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.sqlite.SqliteNode.Machine;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code sqlite} command. */
@Command(
        name = "sqlite",
        description = "Measures three replicas of zab-sqlite beside dqlite and the plain driver, and a full copy.",
        showDefaultValues = true,
        sortOptions = false)
public final class SqliteCommand extends Subcommand {
    private static final int CALLERS = 64;
    private static final int TURNS = 3;
    private static final int TURN_MILLIS_MAX = 10_000;

    @Option(names = "--no-copies", description = "Skip the full copies.")
    private boolean noCopies;

    @Option(names = "--mib", description = "The state of the full copy in MiB.")
    private int mib = 512;

    @Option(names = "--turn-millis", description = "The duration of each turn of writes or lookups.")
    private int turnMillis = 5_000;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = 60;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        if (mib < 1) {
            throw new ParameterException(commandLine, "--mib is " + mib + ". Use at least 1");
        } else if (turnMillis < 1 || turnMillis > TURN_MILLIS_MAX) {
            throw new ParameterException(
                    commandLine, "--turn-millis is " + turnMillis + ". Use 1 to " + TURN_MILLIS_MAX);
        }
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        MarkdownTable table = new MarkdownTable(1, "Measurement | zab-sqlite (range) | Other (range) | Ratio");
        String notes = data.inSubdirectory(root -> {
            try (SqliteCluster cluster = new SqliteCluster(root, Machine.KEY_VALUES)) {
                cluster.start();
                String dqlite = measureWrites(cluster, data, table, warmUp, runner);
                measureFailures(cluster, table, warmUp, runner);
                measureLookups(cluster, root.resolve("plain.db"), table, warmUp, runner);
                return dqlite;
            }
        });
        if (!noCopies) {
            data.inSubdirectory(root -> measureCopies(root, table, runner));
        }
        commandLine
                .getOut()
                .printf(
                        "%s; --mib %d --turn-millis %d%n%s",
                        data.describeMachine(), mib, turnMillis, table + notes + warmUp.notes());
        return 0;
    }

    private MarkdownTable measureCopies(Path root, MarkdownTable table, Runner runner) throws Exception {
        try (SqliteCluster files = new SqliteCluster(root, Machine.FILE_COPIES);
                SqliteCluster rows = new SqliteCluster(root, Machine.ROW_COPIES)) {
            for (SqliteCluster cluster : List.of(files, rows)) {
                cluster.start();
                cluster.fill(mib);
            }
            Series byFiles = new Series("Seconds by files", _ -> files.catchUp());
            Series byRows = new Series("Seconds by rows", _ -> rows.catchUp());
            takeTurns(List.of(byFiles, byRows), runner);
            compare(table, "Empty node, seconds; beside a copy by rows", byFiles, byRows);
            return table;
        }
    }

    /** Returns the notes on dqlite. */
    private String measureWrites(
            SqliteCluster cluster, DataDirectory data, MarkdownTable table, WarmUp warmUp, Runner runner)
            throws Exception {
        Series one = new Series("1 writer, writes/s", turn -> cluster.measure("write", 1, turn.measured()));
        Series many =
                new Series(CALLERS + " writers, writes/s", turn -> cluster.measure("write", CALLERS, turn.measured()));
        warmUp.run(many.name, many.turn);
        warmUp.run(one.name, one.turn);
        List<Series> all = new ArrayList<>(List.of(one, many));
        if (!Daemons.isInstalled(Dqlite.PROGRAM)) {
            takeTurns(all, runner);
            all.forEach(own -> table.add(own.name, own.spread(), "skipped", ""));
            return "\n- dqlite was skipped, because " + Dqlite.PROGRAM + " is not on the PATH. Install go-dqlite\n";
        }
        List<Dqlite> tools = new ArrayList<>();
        List<Series> others = new ArrayList<>();
        for (int writers : List.of(1, 4, CALLERS)) {
            Dqlite tool = new Dqlite(writers);
            tools.add(tool);
            others.add(new Series(
                    "dqlite, --workers " + writers,
                    turn -> data.inSubdirectory(root -> tool.write(root, turn.measured()))));
        }
        all.addAll(others);
        takeTurns(all, runner);
        compare(table, one.name + "; beside dqlite", one, others.getFirst());
        Series best = Collections.max(others, Comparator.comparingDouble(Series::median));
        compare(table, many.name + "; beside dqlite's best", many, best);
        StringBuilder notes = new StringBuilder("\n- dqlite's version: " + Dqlite.version() + "\n");
        for (int i = 0; i < others.size(); i++) {
            Series other = others.get(i);
            notes.append("- " + other.name + ": " + other.spread() + " writes/s; "
                    + tools.get(i).failedPercent() + "% failed\n");
        }
        return notes.toString();
    }

    private void measureFailures(SqliteCluster cluster, MarkdownTable table, WarmUp warmUp, Runner runner)
            throws Exception {
        for (int callers : List.of(CALLERS, 1)) {
            String label = callers + (callers == 1 ? " writer" : " writers");
            Series failing = new Series(
                    label + ", a tenth throws, commands/s",
                    turn -> cluster.measure("failing", callers, turn.measured()));
            Series plain =
                    new Series(label + ", none throws", turn -> cluster.measure("write", callers, turn.measured()));
            warmUp.run(failing.name, failing.turn);
            takeTurns(List.of(failing, plain), runner);
            compare(table, failing.name + "; beside no exceptions", failing, plain);
        }
    }

    private void measureLookups(SqliteCluster cluster, Path file, MarkdownTable table, WarmUp warmUp, Runner runner)
            throws Exception {
        KeyValues.createPlain(file);
        for (int callers : List.of(CALLERS, 1)) {
            String load = callers == 1 ? "local" : "linearizable";
            String label = callers + (callers == 1 ? " caller" : " callers");
            Series own = new Series(
                    label + ", " + load + " lookups/s", turn -> cluster.measure(load, callers, turn.measured()));
            Series plain =
                    new Series("Plain driver, " + label, turn -> KeyValues.lookUpPlain(file, callers, turn.measured()));
            warmUp.run(own.name, own.turn);
            warmUp.run(plain.name, plain.turn);
            takeTurns(List.of(own, plain), runner);
            compare(table, own.name + "; beside the plain driver", own, plain);
        }
    }

    private record Series(String name, WarmUp.Turn turn, List<Double> values) {
        Series(String name, WarmUp.Turn turn) {
            this(name, turn, new ArrayList<>());
        }

        double median() {
            return Figures.median(values, value -> value);
        }

        String spread() {
            return Figures.spread(values, value -> value);
        }
    }

    private void takeTurns(List<Series> all, Runner runner) throws Exception {
        for (var next : Runner.turns(List.of(all), row -> row, TURNS)) {
            double value = next.system().turn.rate(new Timing(Duration.ZERO, Duration.ofMillis(turnMillis)));
            next.system().values.add(value);
            runner.log(next.system().name, Figures.number(value));
        }
    }

    private static void compare(MarkdownTable table, String label, Series own, Series other) {
        table.add(label, own.spread(), other.spread(), Figures.number(own.median() / other.median()));
    }
}
