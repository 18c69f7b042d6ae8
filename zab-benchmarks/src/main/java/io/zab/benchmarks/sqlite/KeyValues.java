package io.zab.benchmarks.sqlite;

import io.zab.Tag;
import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/** The table and the statements of dqlite's benchmark, with keys of 32 bytes and values of 1 KiB. */
final class KeyValues extends SqliteStateMachine<KeyValues.Change, Integer> {
    private static final int FIRST_ROWS = 1_000;
    private static final String VALUE = "v".repeat(1024);
    private static final String SCHEMA = "CREATE TABLE model (key TEXT, value TEXT, UNIQUE(key))";
    private static final String SELECT = "SELECT value FROM model WHERE key = ?";

    sealed interface Change {
        int runOn(Connection db) throws SQLException;
    }

    @Tag(1)
    record Put(String key, String value) implements Change {
        static Put row(long number) {
            return new Put(keyOf(number), VALUE);
        }

        @Override
        public int runOn(Connection db) throws SQLException {
            try (PreparedStatement insert =
                    db.prepareStatement("INSERT OR REPLACE INTO model(key, value) VALUES(?, ?)")) {
                insert.setString(1, key);
                insert.setString(2, value);
                return insert.executeUpdate();
            }
        }
    }

    /** Leaves only the rows that the lookups read. */
    @Tag(2)
    record Reset() implements Change {
        @Override
        public int runOn(Connection db) throws SQLException {
            db.createStatement().execute("DELETE FROM model");
            for (int row = 0; row < FIRST_ROWS; row++) {
                Put.row(row).runOn(db);
            }
            return FIRST_ROWS;
        }
    }

    /** Throws on all nodes, as Jdbi does for a missing row. */
    @Tag(3)
    record Fail() implements Change {
        @Override
        public int runOn(Connection db) {
            throw new IllegalStateException("Expected one row, but found none");
        }
    }

    KeyValues() {
        super(Scripts.of(SCHEMA));
    }

    @Override
    protected Integer apply(Change change, Connection db, Transaction transaction) throws SQLException {
        return change.runOn(db);
    }

    /** Returns a random key that depends only on the row. */
    private static String keyOf(long row) {
        return HexFormat.of().toHexDigits(new SplittableRandom(row).nextLong()).repeat(2);
    }

    static long count(Connection db) throws SQLException {
        return db.createStatement().executeQuery("SELECT count(*) FROM model").getLong(1);
    }

    /** Returns the lookups per second. Each obtains a connection. */
    static double lookUp(DataSource source, int callers, Duration duration) throws Exception {
        return Callers.measure(callers, duration, _ -> {
            try (Connection db = source.getConnection();
                    PreparedStatement select = db.prepareStatement(SELECT)) {
                readRandomRow(select);
            }
        });
    }

    static void createPlain(Path file) throws SQLException {
        try (Connection db = Transfers.openPlain(file)) {
            db.createStatement().execute(SCHEMA);
            new Reset().runOn(db);
            db.commit();
        }
    }

    /** Returns the plain driver's lookups per second. Each caller keeps its connection and its statement. */
    static double lookUpPlain(Path file, int callers, Duration duration) throws Exception {
        List<PreparedStatement> selects = new ArrayList<>();
        try {
            for (int i = 0; i < callers; i++) {
                selects.add(DriverManager.getConnection("jdbc:sqlite:" + file.toUri())
                        .prepareStatement(SELECT));
            }
            return Callers.measure(callers, duration, caller -> readRandomRow(selects.get(caller)));
        } finally {
            for (PreparedStatement select : selects) {
                select.getConnection().close();
            }
        }
    }

    private static void readRandomRow(PreparedStatement select) throws SQLException {
        String key = keyOf(ThreadLocalRandom.current().nextInt(FIRST_ROWS));
        select.setString(1, key);
        try (ResultSet row = select.executeQuery()) {
            if (!row.next() || !VALUE.equals(row.getString(1))) {
                throw new IllegalStateException("The value of key " + key + " is missing or wrong");
            }
        }
    }
}
