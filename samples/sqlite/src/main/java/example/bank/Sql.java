package example.bank;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteConfig;

/** One connection to SQLite, which is always in a transaction. Its errors stop the node, except in a read. */
final class Sql implements AutoCloseable {
    interface Mapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    interface Sink<T> {
        void accept(T value) throws IOException;
    }

    private interface Call<T> {
        T run() throws SQLException, IOException;
    }

    private final Connection connection;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    private boolean justCommitted; // the transaction holds neither changes nor a fixed view

    Sql(Path file) {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL); // a reader keeps its view beside the writer
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL); // each commit is durable
        config.setJournalSizeLimit(16 << 20); // the WAL shrinks again after a long reader
        connection = call(() -> config.createConnection("jdbc:sqlite:" + file.toUri()));
        call(() -> {
            connection.setAutoCommit(false);
            return null;
        });
    }

    void update(String sql, Object... values) {
        justCommitted = false;
        execute(sql, () -> prepare(sql, values).executeUpdate());
    }

    <T> List<T> list(String sql, Mapper<T> mapper, Object... values) {
        List<T> found = new ArrayList<>();
        forEach(sql, mapper, found::add, values);
        return found;
    }

    /** Streams the rows, so they need not fit in the heap. */
    <T> void forEach(String sql, Mapper<T> mapper, Sink<? super T> sink, Object... values) {
        execute(sql, () -> {
            try (ResultSet rows = prepare(sql, values).executeQuery()) {
                while (rows.next()) {
                    sink.accept(mapper.map(rows));
                }
            }
            return null;
        });
    }

    void commit() {
        call(() -> {
            connection.commit();
            return null;
        });
        justCommitted = true;
    }

    /** Commits the work of {@code open}. Each node runs that at another log position, so it must change no rows. */
    void commitSchema() {
        long rows = list("SELECT total_changes()", row -> row.getLong(1)).get(0);
        if (rows > 0) {
            throw new IllegalStateException("open changed " + rows + " rows. Change data only with commands");
        }
        commit();
    }

    /** Rolls back the open transaction. */
    @Override
    public void close() {
        call(() -> {
            connection.close();
            return null;
        });
    }

    private void execute(String sql, Call<?> work) {
        call(() -> {
            try {
                return work.run();
            } catch (SQLException e) {
                try (Statement failed = statements.remove(sql)) { // the driver may have finalized it
                    if (!resumeTransaction()) {
                        connection.close(); // no later commit may store a bookmark without its changes
                    }
                    throw e;
                }
            }
        });
    }

    /** After an error, SQLite may have rolled back and returned to auto-commit. Returns false if that may have lost anything. */
    private boolean resumeTransaction() {
        try (Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            return justCommitted;
        } catch (SQLException e) {
            return e.getMessage().contains("within a transaction");
        }
    }

    private PreparedStatement prepare(String sql, Object... values) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statements.put(sql, statement);
        }
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    private static <T> T call(Call<T> call) {
        try {
            return call.run();
        } catch (SQLException | IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
