package example.bank;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteConfig;

/** One connection to SQLite, which is always in a transaction. Its errors are unchecked, and stop the node. */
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

    Sql(Path file) {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL); // a reader keeps its view beside the writer
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL); // each commit is durable
        connection = call(() -> config.createConnection("jdbc:sqlite:" + file.toUri()));
        call(() -> {
            connection.setAutoCommit(false);
            return null;
        });
    }

    void update(String sql, Object... values) {
        call(() -> prepare(sql, values).executeUpdate());
    }

    <T> List<T> list(String sql, Mapper<T> mapper, Object... values) {
        List<T> found = new ArrayList<>();
        forEach(sql, mapper, found::add, values);
        return found;
    }

    /** Streams the rows, so they need not fit in the heap. */
    <T> void forEach(String sql, Mapper<T> mapper, Sink<? super T> sink, Object... values) {
        call(() -> {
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
    }

    /** Rolls back the open transaction. */
    @Override
    public void close() {
        call(() -> {
            connection.close();
            return null;
        });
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
