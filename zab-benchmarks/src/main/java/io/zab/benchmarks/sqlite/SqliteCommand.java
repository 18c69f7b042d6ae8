package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    private int turnMillis = 3_000;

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
        MarkdownTable table = data.inSubdirectory(this::measureWrites);
        double files = data.inSubdirectory(root -> catchUp(root, false));
        double rows = data.inSubdirectory(root -> catchUp(root, true));
        table.add(
                "Empty node, seconds; beside a copy by rows",
                format("%.1f", files),
                format("%.1f", rows),
                format("%.2f", files / rows));
        commandLine
                .getOut()
                .printf("%s; --mib %d --turn-millis %d%n%s", data.describeMachine(), mib, turnMillis, table);
        return 0;
    }

    private double catchUp(Path root, boolean copiesRows) throws Exception {
        try (SqliteCluster cluster = new SqliteCluster(root, copiesRows)) {
            cluster.start();
            return cluster.catchUp(mib);
        }
    }

    private MarkdownTable measureWrites(Path root) throws Exception {
        Duration turn = Duration.ofMillis(turnMillis);
        Map<String, List<Double>> rates = new HashMap<>();
        try (SqliteCluster cluster = new SqliteCluster(root, false);
                Connection plain = Transfers.openPlain(root.resolve("plain.db"))) {
            plain.unwrap(SQLiteConnection.class).getConnectionConfig().setGetGeneratedKeys(false);
            plain.createStatement().execute(Transfers.SCHEMA);
            PreparedStatement insert = plain.prepareStatement(Transfers.INSERT);
            cluster.start();
            for (int i = 0; i <= TURNS; i++) {
                // Three JVMs need longer to compile their code.
                Duration replicated = i == 0 ? turn.multipliedBy(5) : turn;
                for (int writers : List.of(WRITERS, 1)) {
                    add(rates, "zab " + writers, cluster.write(writers, replicated));
                    add(rates, "file " + writers, Writers.measure(writers, turn, () -> commit(insert, 1)));
                }
                add(rates, "batched", WRITERS * Writers.measure(1, turn, () -> commit(insert, WRITERS)));
            }
        }
        MarkdownTable table = new MarkdownTable(1, "Measurement | zab-sqlite | Other | Ratio");
        compare(table, "1 writer, writes/s; beside one file", median(rates, "zab 1"), median(rates, "file 1"));
        compare(table, "64 writers, writes/s; beside one file", median(rates, "zab 64"), median(rates, "file 64"));
        compare(
                table,
                "The same; beside one file with batched commits",
                median(rates, "zab 64"),
                median(rates, "batched"));
        return table;
    }

    private synchronized int commit(PreparedStatement insert, int rows) throws SQLException {
        for (int i = 0; i < rows; i++) {
            insert.setString(1, Transfers.MEMO);
            insert.executeUpdate();
        }
        insert.getConnection().commit();
        return rows;
    }

    private static void add(Map<String, List<Double>> rates, String name, double rate) {
        rates.computeIfAbsent(name, any -> new ArrayList<>()).add(rate);
    }

    /** Omits the warm-up. */
    private static double median(Map<String, List<Double>> rates, String name) {
        return Objects.requireNonNull(rates.get(name)).stream()
                .skip(1)
                .sorted()
                .toList()
                .get(TURNS / 2);
    }

    private static void compare(MarkdownTable table, String label, double own, double other) {
        table.add(label, format("%,.0f", own), format("%,.0f", other), format("%.2f", own / other));
    }

    private static String format(String pattern, double value) {
        return String.format(Locale.ROOT, pattern, value);
    }
}
