package io.zab.sqlite;

import io.zab.Transaction;
import io.zab.concurrent.RelayedLogger;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Logs each likely mistake in an application once, because its proposers may ignore their rejections. Not thread-safe. */
final class Warnings {
    private static final Logger LOG = RelayedLogger.of(SqliteStateMachine.class);
    private static final int KINDS_MAX = 256;

    private final Set<Integer> statements = new HashSet<>();
    private final Set<Integer> exceptions = new HashSet<>();

    private static boolean isNew(Set<Integer> seen, int kind) {
        return seen.size() < KINDS_MAX && seen.add(kind);
    }

    void onBadSql(SqlText statement, Throwable error, Transaction command) {
        if (isNew(statements, statement.keywords().replaceAll("[#\\d]+", "").hashCode())) {
            LOG.warn(
                    "SQL in transaction {} cannot run: {}. Check apply and the scripts",
                    command.zxid(),
                    statement.describe(error));
        }
    }

    void onException(Throwable thrown, Transaction command) {
        if (isNew(exceptions, thrown.getClass().hashCode() + Arrays.hashCode(thrown.getStackTrace()))) {
            LOG.warn(
                    "apply threw in transaction {}, which is undone and rejected. Repeats are not logged. For an expected refusal, throw CommandRejectedException",
                    command.zxid(),
                    thrown);
        }
    }

    /** SQLite resolves the names in a trigger or a foreign key only when it compiles a write. */
    void checkTables(Database db) throws SQLException {
        for (String name : db.column(
                "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table' AND name NOT GLOB 'sqlite_*'")) {
            String table = SqlText.quote(name);
            String all = db.column("SELECT name FROM pragma_table_info(?)", name).stream()
                    .map(column -> SqlText.quote(column) + " = ?")
                    .collect(Collectors.joining(", "));
            for (String write : List.of(
                    "INSERT INTO " + table + " DEFAULT VALUES",
                    "UPDATE " + table + " SET " + all,
                    "DELETE FROM " + table)) {
                try {
                    db.connection.prepareStatement(write).close();
                } catch (SQLException e) {
                    if (isNew(statements, write.hashCode())) {
                        LOG.warn(
                                "The table {} can take no {}: {}. Correct its triggers or keys in a new script. Defining a missing function under that name during a rollout would make the replicas differ",
                                table,
                                SqlText.of(write).verb(),
                                e.getMessage());
                    }
                    break;
                }
            }
        }
    }
}
