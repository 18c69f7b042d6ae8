package io.zab.sqlite;

import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreStatement;

/**
 * Delays the driver's query for an insert's generated key, which costs as much as the insert. It runs only when the key is read, or before
 * another statement can change it.
 */
final class GeneratedKeys {
    private static final Set<String> NO_INSERT = Set.of("SELECT", "UPDATE", "DELETE");

    private @Nullable CoreStatement owed;

    void beforeCall(Object target, String method) throws SQLException {
        CoreStatement statement = owed;
        if (statement == null || (statement.equals(target) && method.startsWith("set"))) {
            return;
        }
        owed = null;
        if (!statement.equals(target) || !method.equals("close")) {
            statement.conn.getConnectionConfig().setGetGeneratedKeys(true);
            try {
                statement.updateGeneratedKeys();
            } finally {
                statement.conn.getConnectionConfig().setGetGeneratedKeys(false);
            }
        }
    }

    void afterCall(Object target, String method) {
        if (target instanceof CoreStatement statement
                && generates(method)
                && !(target instanceof KeptStatement kept && NO_INSERT.contains(kept.text.verb()))) {
            owed = statement;
        }
    }

    private static boolean generates(String method) {
        return method.equals("execute") || method.equals("executeUpdate") || method.equals("executeLargeUpdate");
    }
}
