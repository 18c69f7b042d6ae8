package io.zab.benchmarks.sqlite;

import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.sqlite.SQLiteConfig;

/** The table of the full copies on zab-sqlite. */
final class Transfers extends SqliteStateMachine<Transfers.Insert, Boolean> {
    static final int MEMO_BYTES = 256;
    static final String MEMO = "m".repeat(MEMO_BYTES);
    static final String SCHEMA =
            "CREATE TABLE transfers (number INTEGER PRIMARY KEY, payer TEXT, payee TEXT, amount INTEGER, memo TEXT)";

    /** The commands that this JVM has applied. */
    static final AtomicLong APPLIED = new AtomicLong();

    record Insert(int rows, String memo) {
        boolean runOn(Connection db) throws SQLException {
            APPLIED.incrementAndGet();
            String many =
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT %d) INSERT INTO transfers SELECT NULL, 'alice', 'bob', i, ? FROM n";
            try (PreparedStatement insert = db.prepareStatement(String.format(Locale.ROOT, many, rows))) {
                insert.setString(1, memo);
                return insert.executeUpdate() == rows;
            }
        }
    }

    Transfers() {
        super(Scripts.of(SCHEMA));
    }

    @Override
    protected Boolean apply(Insert insert, Connection db, Transaction transaction) throws SQLException {
        return insert.runOn(db);
    }

    static long count(Connection db) throws SQLException {
        try (Statement statement = db.createStatement()) {
            return statement.executeQuery("SELECT count(*) FROM transfers").getLong(1);
        }
    }

    /** Opens a file without zab-sqlite, with durable commits. */
    static Connection openPlain(Path file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        Connection db = config.createConnection("jdbc:sqlite:" + file.toUri());
        db.setAutoCommit(false);
        return db;
    }
}
