package io.zab.sqlite;

import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.CoreResultSet;
import org.sqlite.core.DB;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/** An application's prepared statement. Invariant: after {@link #reset} and {@link #reopen}, no call tells it from a new one. */
final class KeptStatement extends JDBC4PreparedStatement {
    /** The driver's description of the columns, which closing a result set clears. */
    private static final VarHandle COLUMNS = findColumns();

    final String source;
    final SqlText text;
    private final Object columns;

    /** A failed batch leaves its error in the statement, which closing it reports again. */
    boolean failed;

    KeptStatement(SQLiteConnection connection, String source, SqlText text, String compiled) throws SQLException {
        super(connection, compiled);
        this.source = source;
        this.text = text;
        this.columns = COLUMNS.get(rs);
    }

    private static VarHandle findColumns() {
        try {
            try {
                return MethodHandles.lookup().findVarHandle(CoreResultSet.class, "colsMeta", String[].class);
            } catch (NoSuchFieldException _) {
                return MethodHandles.lookup().findVarHandle(CoreResultSet.class, "columnCount", int.class);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @Override
    public void setBinaryStream(int index, @Nullable InputStream stream, int length) throws SQLException {
        super.setBinaryStream(index, orEmpty(stream, length), length);
    }

    /** The driver's {@code setAsciiStream} calls it. */
    @Override
    @SuppressWarnings("deprecation")
    public void setUnicodeStream(int index, @Nullable InputStream stream, int length) throws SQLException {
        super.setUnicodeStream(index, orEmpty(stream, length), length);
    }

    /** Drivers since 3.55 bind NULL for a null stream. Logged commands have bound an empty value, or have failed if the length was positive. */
    private static InputStream orEmpty(@Nullable InputStream stream, int length) {
        if (stream == null && length > 0) {
            throw new NullPointerException("The stream is null, but its length is " + length + ". Call setNull");
        }
        return stream == null ? InputStream.nullInputStream() : stream;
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
        COLUMNS.set(rs, columns);
    }
}
