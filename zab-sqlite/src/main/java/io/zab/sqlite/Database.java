package io.zab.sqlite;

import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/** A connection for the module's own SQL. Not thread-safe. */
final class Database implements AutoCloseable {
    static final String FILE = "database.sqlite";

    /** LIKE and GLOB recurse for each wildcard. SQLite's own limit overflows a Java thread's stack, which kills the process. */
    private static final int PATTERN_BYTES_MAX = 4_000;

    private static final int STEPS_PER_POLL = 1_000;

    /** Defines the application's functions. */
    interface Setup {
        void define(SqlFunctions functions) throws SQLException;
    }

    interface Closer {
        void close() throws SQLException;
    }

    final SQLiteConnection connection;
    final StatementCache statements;

    /** Interrupts the SQL of a {@link #cancellable} connection. */
    BooleanSupplier cancelled = () -> false;

    /** Takes over the connection in {@link #close}. */
    @Nullable
    Closer closer;

    /** Receives a failure of a function or collation that SQLite would hide. */
    Consumer<SQLException> onCallbackFailure = _ -> {};

    /** Receives each result of the application's functions. */
    Consumer<@Nullable Object> onResult = _ -> {};

    private Setup setup = _ -> {};
    private final Map<String, CoreStatement> prepared = new HashMap<>();

    private Database(String name, boolean readOnly) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(readOnly);
        config.setGetGeneratedKeys(false);
        connection = (SQLiteConnection) config.createConnection("jdbc:sqlite:" + name);
        // This begins no transaction, and keeps the driver from ending one.
        connection.getConnectionConfig().setAutoCommit(false);
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LIKE_PATTERN_LENGTH, PATTERN_BYTES_MAX);
        statements = new StatementCache(connection);
        NativeLibrary.deleteUnpackedCopy();
    }

    static Database inMemory() throws SQLException {
        return new Database(":memory:", false);
    }

    static Database writable(Path file) throws SQLException {
        return new Database(file.toUri().toString(), false);
    }

    static Database readOnly(Path file) throws SQLException {
        return new Database(file.toUri().toString(), true);
    }

    /** Returns this connection, or closes it and throws. */
    Database with(Setup functions) throws SQLException {
        setup = functions;
        try {
            functions.define(new SqlFunctions(this));
            return this;
        } catch (Throwable t) {
            try (connection) {
                throw t;
            }
        }
    }

    Database cancellable() throws SQLException {
        ProgressHandler.setHandler(connection, STEPS_PER_POLL, new ProgressHandler() {
            @Override
            protected int progress() {
                return cancelled.getAsBoolean() ? 1 : 0;
            }
        });
        return this;
    }

    Setup setup() {
        return setup;
    }

    /** Ends any transaction, and drops what the last user has left. */
    void reset() throws SQLException {
        cancelled = () -> false;
        closer = null;
        statements.setSuspended(true);
        statements.setSuspended(false);
        execute("SAVEPOINT zab_local_reset; ROLLBACK"); // A rollback fails without a transaction.
    }

    void beginRead() throws SQLException {
        update("BEGIN");
        update("SELECT 1 FROM zab_state WHERE 0"); // It fixes the view.
    }

    /** Runs any number of statements. */
    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    /** Runs a statement with a constant text and no rows, which stays prepared. */
    void update(String sql, @Nullable Object... values) throws SQLException {
        CoreStatement statement = kept(sql);
        try {
            @Nullable Object @Nullable [] bound = values.length == 0 ? null : values;
            connection.getDatabase().execute(statement, bound);
        } catch (SQLException e) {
            statement.pointer.close();
            throw e;
        }
    }

    private CoreStatement kept(String sql) throws SQLException {
        CoreStatement statement = prepared.get(sql);
        if (statement == null || statement.pointer.isClosed()) { // The driver may finalize a statement that fails.
            statement = (CoreStatement) connection.prepareStatement(sql);
            prepared.put(sql, statement);
        }
        return statement;
    }

    /** Like {@link #update}, for a query of one text or number. It spares the driver's result set. */
    @Nullable
    Object calculate(String sql, @Nullable Object... values) throws SQLException {
        CoreStatement statement = kept(sql);
        connection.getDatabase().execute(statement, values);
        return statement.pointer.safeRun((driver, handle) -> {
            try {
                return switch (driver.column_type(handle, 0)) {
                    case Codes.SQLITE_NULL -> null;
                    case Codes.SQLITE_INTEGER -> (Object) driver.column_long(handle, 0);
                    case Codes.SQLITE_FLOAT -> (Object) driver.column_double(handle, 0);
                    default -> driver.column_text(handle, 0);
                };
            } finally {
                driver.reset(handle);
            }
        });
    }

    /** Returns the first value of the first row. */
    @Nullable
    Object value(String sql, @Nullable Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet row = bind(statement, values).executeQuery()) {
            return row.next() ? row.getObject(1) : null;
        }
    }

    long number(String sql, Object... values) throws SQLException {
        return value(sql, values) instanceof Number number ? number.longValue() : 0;
    }

    /** Returns all rows as text, with an empty string for NULL. */
    List<String[]> rows(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet found = bind(statement, values).executeQuery()) {
            List<String[]> rows = new ArrayList<>();
            while (found.next()) {
                String[] row = new String[found.getMetaData().getColumnCount()];
                for (int i = 0; i < row.length; i++) {
                    row[i] = Objects.requireNonNullElse(found.getString(i + 1), "");
                }
                rows.add(row);
            }
            return rows;
        }
    }

    List<String> column(String sql, Object... values) throws SQLException {
        return rows(sql, values).stream().map(row -> row[0]).toList();
    }

    private static PreparedStatement bind(PreparedStatement statement, @Nullable Object[] values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    /** Returns a name for a table's rowid, or null if it has none or its columns hide all three. */
    @Nullable
    String rowidOf(String table) throws SQLException {
        return (String) value("""
                SELECT column1 FROM (VALUES ('rowid'), ('_rowid_'), ('oid')), pragma_table_list(?1)
                WHERE NOT wr AND column1 NOT IN (SELECT lower(name) FROM pragma_table_xinfo(?1))""", table);
    }

    /** Makes full-text indexes write their buffers. */
    void flushIndexes() throws SQLException {
        update("SAVEPOINT zab_local_flush");
        update("RELEASE zab_local_flush");
    }

    /** Parses the schema and the statistics again, as a restart would. */
    void reloadSchema() throws SQLException {
        flushIndexes();
        execute("PRAGMA writable_schema = RESET; SELECT 1 FROM sqlite_schema LIMIT 0");
    }

    /** Replaces definitions, by their rowid in the schema. They must describe the same stored rows. */
    void redefine(Map<String, String> definitions) throws SQLException {
        execute("PRAGMA writable_schema = ON");
        for (Map.Entry<String, String> each : definitions.entrySet()) {
            update("UPDATE sqlite_schema SET sql = ? WHERE rowid = ?", each.getValue(), each.getKey());
        }
        reloadSchema();
    }

    /** Copies the pages that this connection sees. */
    void copyTo(Path file, DB.@Nullable ProgressObserver progress) throws SQLException {
        int code = connection.getDatabase().backup("main", file.toAbsolutePath().toString(), progress);
        if (code != Codes.SQLITE_OK) {
            throw new SQLException("Cannot write " + file + ": " + SQLiteErrorCode.getErrorCode(code));
        }
    }

    @Override
    public void close() throws SQLException {
        if (closer == null) {
            connection.close();
        } else {
            closer.close();
        }
    }
}
