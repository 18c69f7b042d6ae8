package io.zab.sqlite;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/**
 * Uses each member of the driver that the module needs, on a database in memory. The JVM links a member only at its first use. The trial
 * finds a missing member, but not one whose meaning has changed. {@code DriverVersionTest} checks that it misses none.
 */
final class DriverTrial {
    private DriverTrial() {}

    static void run() throws SQLException {
        try (Database db = Database.inMemory().cancellable().with(DriverTrial::defineFunctions)) {
            Migrations.createTables(db);
            db.execute("CREATE TABLE t (v COLLATE plain UNIQUE)");
            useConnection(db);
            try (Writer writer = new Writer(db)) {
                var transaction = new Transaction(Zxid.of(1, 1), PeerId.of(1), Instant.EPOCH, ByteBuffer.allocate(0));
                writer.run(transaction, 0, writer.newRun(Rules.CURRENT), run -> run.lendTo(DriverTrial::command));
                writer.commit(new byte[0]);
            }
        }
    }

    private static void defineFunctions(SqlFunctions functions) throws SQLException {
        functions.collation("plain", String::compareTo);
        functions.function("same", 1, args -> args.getFirst());
        functions.function("truth", 0, _ -> true);
    }

    private static void useConnection(Database db) throws SQLException {
        for (String value : new String[] {"1", "0.5", "'a'"}) {
            db.calculate("SELECT " + value);
        }
        try {
            new JavaFunction(db, false, _ -> null).xFunc();
        } catch (SQLException _) {
            // Outside SQL, it fails to report its error. Inside, SQLite would turn a LinkageError into text.
        }
        db.statements.closed();
        try (PreparedStatement statement = db.connection.prepareStatement("SELECT 1")) {
            ((CoreStatement) statement).pointer.safeRun(DB::column_names);
            ((CoreStatement) statement).pointer.close();
        }
        db.connection.setBusyTimeout(db.connection.getBusyTimeout());
        db.connection.getDatabase().backup("main", ":memory:", (_, _) -> {});
    }

    @SuppressWarnings("deprecation")
    private static boolean command(Connection db) throws SQLException {
        for (String value : new String[] {"a", "b"}) { // The second pass gets the kept statement.
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
                insert.setBinaryStream(1, InputStream.nullInputStream(), 0);
                insert.setUnicodeStream(1, InputStream.nullInputStream(), 0);
                insert.setString(1, value);
                insert.executeUpdate();
                try (ResultSet keys = insert.getGeneratedKeys()) {
                    keys.next();
                }
            }
        }
        return db.createStatement().execute("SELECT same(1), same(0.5), same('a'), same(x'00'), truth()");
    }
}
