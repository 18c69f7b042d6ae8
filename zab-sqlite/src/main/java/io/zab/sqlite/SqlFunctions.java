package io.zab.sqlite;

import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.Collation;
import org.sqlite.Function;

/**
 * Receives an application's functions and collations; see {@link SqliteStateMachine#defineFunctions}. They must be thread-safe, and give
 * the same result for the same arguments on every node and in every release. An exception fails the SQL that has called them.
 */
public final class SqlFunctions {
    /** Computes a value. */
    @FunctionalInterface
    public interface Body {
        /**
         * Returns null, or a {@code String}, {@code byte[]}, {@code Boolean} or primitive number.
         *
         * @param args each is null, or a {@code Long}, {@code Double}, {@code String} or {@code byte[]}
         */
        @Nullable
        Object call(List<@Nullable Object> args) throws SQLException;
    }

    private final Database db;

    SqlFunctions(Database db) {
        this.db = db;
    }

    /**
     * Defines a scalar function. It may replace one of SQLite's, except those for the time and for random values.
     *
     * @param arity the number of arguments, or -1 for any
     */
    public void function(String name, int arity, Body body) throws SQLException {
        if (LogFunctions.followsTheLog(name)) {
            throw SqlRules.refusal("The function " + name, "zab derives its result from the log. Use another name");
        }
        Function.create(
                db.connection,
                name,
                new JavaFunction(db, true, args -> {
                    Object result = body.call(args);
                    db.onResult.accept(result);
                    return result;
                }),
                arity,
                Function.FLAG_DETERMINISTIC | JavaFunction.ALL_ENCODINGS);
    }

    /** Defines a collation. */
    public void collation(String name, Comparator<String> order) throws SQLException {
        Collation.create(db.connection, name, new Collation() {
            @Override
            protected int xCompare(String one, String other) {
                try {
                    return order.compare(one, other);
                } catch (Throwable t) {
                    db.onCallbackFailure.accept(new SQLException("The collation " + name + " threw " + t, t));
                    return 0;
                }
            }
        });
    }
}
