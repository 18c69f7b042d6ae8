package io.zab.sqlite;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** Converts the arguments, the result and the failure of a function on one connection. */
final class JavaFunction extends Function {
    /** Turns the driver's SQLITE_UTF16 into SQLITE_ANY. SQLite would otherwise prefer the driver's own function for UTF-8. */
    static final int ALL_ENCODINGS = 1;

    private final Database db;
    private final boolean takesBlobs;
    private final SqlFunctions.Body body;

    JavaFunction(Database db, boolean takesBlobs, SqlFunctions.Body body) {
        this.db = db;
        this.takesBlobs = takesBlobs;
        this.body = body;
    }

    @Override
    protected void xFunc() throws SQLException {
        try {
            List<@Nullable Object> values = new ArrayList<>();
            for (int i = 0; i < args(); i++) {
                switch (value_type(i)) {
                    case Codes.SQLITE_INTEGER -> values.add(value_long(i));
                    case Codes.SQLITE_FLOAT -> values.add(value_double(i));
                    case Codes.SQLITE_NULL -> values.add(null);
                    case Codes.SQLITE_BLOB ->
                        values.add(takesBlobs ? Objects.requireNonNullElse(value_blob(i), new byte[0]) : value_text(i));
                    default -> values.add(value_text(i));
                }
            }
            setResult(body.call(values));
        } catch (Throwable t) {
            // SQLite reports any failure of a function as bad SQL.
            if (Failures.isLocal(t)) {
                db.onCallbackFailure.accept(new SQLException("a function of the application or of zab threw " + t, t));
            }
            error(t instanceof SQLException ? String.valueOf(t.getMessage()) : t.toString());
        }
    }

    private void setResult(@Nullable Object value) throws SQLException {
        switch (value) {
            case null -> {}
            case String text -> result(text);
            case Double _, Float _ -> result(((Number) value).doubleValue());
            case Long _, Integer _, Short _, Byte _ -> result(((Number) value).longValue());
            case Boolean truth -> result(truth ? 1 : 0);
            case byte[] blob -> result(blob);
            default ->
                throw new SQLException("A function returned a "
                        + value.getClass().getName() + ". Return text, a primitive or a byte array");
        }
    }
}
