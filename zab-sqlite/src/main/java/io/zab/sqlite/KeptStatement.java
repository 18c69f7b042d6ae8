package io.zab.sqlite;

import java.sql.SQLException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.DB;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/** An application's prepared statement. Invariant: after {@link #reset} and {@link #reopen}, no call tells it from a new one. */
final class KeptStatement extends JDBC4PreparedStatement {
    final String source;
    final SqlText text;
    private final String[] columns;

    /** A failed batch leaves its error in the statement, which closing it reports again. */
    boolean failed;

    KeptStatement(SQLiteConnection connection, String source, SqlText text, String compiled) throws SQLException {
        super(connection, compiled);
        this.source = source;
        this.text = text;
        this.columns = DriverVersion.columnsOf(rs);
    }

    /** Passes on the bound values as the driver has converted them. */
    void forEachParameter(Consumer<@Nullable Object> action) {
        for (int i = 0; batch != null && i < paramCount; i++) {
            action.accept(batch[batchPos + i]);
        }
    }

    Object resultSet() {
        return rs;
    }

    /** Returns false if it must be closed instead. That reports the error of a write whose rows were never requested. */
    @SuppressWarnings("NullAway") // The driver's fields are not annotated.
    boolean reset() throws SQLException {
        if (failed
                || pointer.isClosed()
                || resultsWaiting
                || batchQueryCount > 0
                || rs.maxRows != 0
                || isCloseOnCompletion()) {
            return false;
        }
        clearGeneratedKeys();
        rs.close();
        pointer.safeRunInt(DB::clear_bindings);
        clearBatch();
        batch = null;

        updateCount = 0;
        exhaustedResults = false;
        return true;
    }

    void reopen() {
        rs.colsMeta = columns;
    }
}
