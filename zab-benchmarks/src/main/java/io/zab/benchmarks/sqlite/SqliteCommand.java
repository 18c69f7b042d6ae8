package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code sqlite} command. */
@Command(
        name = "sqlite",
        description = "Measures three replicas of zab-sqlite beside one SQLite file, and a full copy.",
        showDefaultValues = true,
        sortOptions = false)
public final class SqliteCommand implements Callable<Integer> {
    private static final int WRITERS = 64;
    private static final int TURNS = 3;
    private static final int TURN_MILLIS_MAX = 10_000;

    @Spec
    @Nullable
    CommandSpec spec;

    @Option(names = "--mib", description = "The state of the full copy in MiB.")
    private int mib = 512;

    @Option(names = "--turn-millis", description = "The duration of each turn of writes.")
    private int turnMillis = 5_000;

    @Option(names = "--warmup", description = WarmUp.HELP)
    private double warmup = WarmUp.DEFAULT_SECONDS;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean help;

    @Override
    public Integer call() throws Exception {
        CommandLine commandLine = Objects.requireNonNull(spec).commandLine();
        Options.rejectThoseOfParent(commandLine);
        if (mib < 1) {
            throw new ParameterException(commandLine, "--mib is " + mib + ". Use at least 1");
        } else if (turnMillis < 1 || turnMillis > TURN_MILLIS_MAX) {
            throw new ParameterException(
                    commandLine, "--turn-millis is " + turnMillis + ". Use 1 to " + TURN_MILLIS_MAX);
        }
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        WarmUp warmUp = new WarmUp(Options.duration(commandLine, "--warmup", warmup), runner);
        MarkdownTable table = data.inSubdirectory(root -> measureWrites(root, warmUp, runner));
        data.inSubdirectory(root -> measureCopies(root, table, runner));
        commandLine
                .getOut()
                .printf(
                        "%s; --mib %d --turn-millis %d%n%s",
                        data.describeMachine(), mib, turnMillis, table + warmUp.notes());
        return 0;
    }

    private MarkdownTable measureCopies(Path root, MarkdownTable table, Runner runner) throws Exception {
        try (SqliteCluster files = new SqliteCluster(root, false);
                SqliteCluster rows = new SqliteCluster(root, true)) {
            for (SqliteCluster cluster : List.of(files, rows)) {
                cluster.start();
                cluster.fill(mib);
            }
            Series byFiles = new Series("Seconds by files", any -> files.catchUp());
            Series byRows = new Series("Seconds by rows", any -> rows.catchUp());
            takeTurns(List.of(byFiles, byRows), runner);
            compare(table, "Empty node, seconds; beside a copy by rows", byFiles, byRows);
            return table;
        }
    }

    private MarkdownTable measureWrites(Path root, WarmUp warmUp, Runner runner) throws Exception {
        MarkdownTable table = new MarkdownTable(1, "Measurement | zab-sqlite (range) | Other (range) | Ratio");
        try (SqliteCluster cluster = new SqliteCluster(root, false);
                Connection plain = Transfers.openPlain(root.resolve("plain.db"))) {
            plain.unwrap(SQLiteConnection.class).getConnectionConfig().setGetGeneratedKeys(false);
            plain.createStatement().execute(Transfers.SCHEMA);
            PreparedStatement insert = plain.prepareStatement(Transfers.INSERT);
            cluster.start();
            Series batched = new Series(
                    "Batched file",
                    turn -> WRITERS * Writers.measure(1, turn.measured(), () -> commit(insert, WRITERS)));
            for (int writers : List.of(1, WRITERS)) {
                String load = writers + (writers == 1 ? " writer" : " writers");
                Series own = new Series("zab-sqlite, " + load, turn -> cluster.write(writers, turn.measured()));
                Series file = new Series(
                        "One file, " + load,
                        turn -> Writers.measure(writers, turn.measured(), () -> commit(insert, 1)));
                List<Series> all = writers == 1 ? List.of(own, file) : List.of(own, file, batched);
                for (Series each : all) {
                    warmUp.run(each.name, each.turn);
                }
                takeTurns(all, runner);
                compare(table, load + ", writes/s; beside one file", own, file);
                if (writers > 1) {
                    compare(table, "The same; beside one file with batched commits", own, batched);
                }
            }
        }
        return table;
    }

    private record Series(String name, WarmUp.Turn turn, List<Double> values) {
        Series(String name, WarmUp.Turn turn) {
            this(name, turn, new ArrayList<>());
        }
    }

    private void takeTurns(List<Series> all, Runner runner) throws Exception {
        for (var next : Runner.turns(List.of(all), row -> row, TURNS)) {
            double value = next.system().turn.rate(new Timing(Duration.ZERO, Duration.ofMillis(turnMillis)));
            next.system().values.add(value);
            runner.log(next.system().name, Figures.number(value));
        }
    }

    private synchronized int commit(PreparedStatement insert, int rows) throws SQLException {
        for (int i = 0; i < rows; i++) {
            insert.setString(1, Transfers.MEMO);
            insert.executeUpdate();
        }
        insert.getConnection().commit();
        return rows;
    }

    private static void compare(MarkdownTable table, String label, Series own, Series other) {
        double ratio = Figures.median(own.values, value -> value) / Figures.median(other.values, value -> value);
        table.add(
                label,
                Figures.spread(own.values, value -> value),
                Figures.spread(other.values, value -> value),
                Figures.number(ratio));
    }
}
