package io.zab.sqlite;

import java.sql.SQLException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/** The recently used statements of one connection that are not in use. Not thread-safe. */
final class StatementCache {
    private static final int STATEMENTS_MAX = 128;
    private static final int CHARS_MAX = 8192;

    private final SQLiteConnection connection;
    private final Map<String, KeptStatement> idle = new LinkedHashMap<>();

    private boolean suspended;

    StatementCache(SQLiteConnection connection) {
        this.connection = connection;
    }

    @Nullable
    KeptStatement take(String source) {
        KeptStatement found = idle.remove(source);
        if (found != null) {
            found.reopen();
        }
        return found;
    }

    /** Keeps the statement and returns true, or closes it. */
    boolean give(KeptStatement statement) throws SQLException {
        String verb = statement.text.verb();
        boolean repeatable = verb.equals("SELECT") || Script.CHANGES_ROWS.contains(verb);
        if (suspended
                || !repeatable
                || statement.source.length() > CHARS_MAX
                || !statement.reset()
                || idle.putIfAbsent(statement.source, statement) != null) {
            statement.close();
            return false;
        } else if (idle.size() > STATEMENTS_MAX) {
            closeOldest();
        }
        return true;
    }

    private void closeOldest() throws SQLException {
        Iterator<KeptStatement> all = idle.values().iterator();
        KeptStatement oldest = all.next();
        all.remove();
        oldest.close();
    }

    /** Keeps nothing while the schema, the statistics or a pragma may change. */
    void setSuspended(boolean now) throws SQLException {
        suspended = now;
        while (suspended && !idle.isEmpty()) {
            closeOldest();
        }
    }

    /** Returns a statement that answers for one that the application has closed, because that may have a new user. */
    KeptStatement closed() throws SQLException {
        KeptStatement closed = new KeptStatement(connection, "", SqlText.of(""), "SELECT 1");
        closed.close();
        return closed;
    }
}
