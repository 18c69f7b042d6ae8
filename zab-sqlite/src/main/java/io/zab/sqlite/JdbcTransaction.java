package io.zab.sqlite;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Gives a command's connection the driver's auto-commit mode and transactions, as a savepoint inside the command. */
final class JdbcTransaction {
    interface Check {
        void run() throws SQLException;
    }

    private final Database db;
    private final Connection lent;
    private final Check beforeCommit;
    private boolean open;

    /** The driver also begins a transaction for a savepoint, which then needs no commit. */
    private boolean explicit;

    private long changesAtBegin;

    /** Whether the driver would have rolled this transaction back. */
    private boolean doomed;

    JdbcTransaction(Database db, Connection lent, Check beforeCommit) {
        this.db = db;
        this.lent = lent;
        this.beforeCommit = beforeCommit;
    }

    /** See {@link GuardedConnection#transact}. */
    @Nullable
    Boolean call(String method, Object[] args) throws SQLException {
        switch (method) {
            case "getAutoCommit" -> {
                return !open;
            }
            case "setSavepoint" -> begin();
            case "setAutoCommit" -> {
                explicit = args[0].equals(false);
                if (explicit) {
                    begin();
                } else if (open) {
                    end(true);
                }
            }
            default -> {
                if (!open) {
                    throw new SQLException("database in auto-commit mode");
                }
                end(method.equals("commit"));
                begin();
            }
        }
        return null;
    }

    void onRollbackAction() {
        doomed = open;
    }

    private void begin() throws SQLException {
        if (!open) {
            execute("SAVEPOINT");
            open = true;
            changesAtBegin = db.connection.getDatabase().total_changes();
        }
    }

    private void end(boolean commit) throws SQLException {
        if (commit) {
            if (doomed) {
                end(false);
                throw new SQLException("cannot commit - a statement with OR ROLLBACK has failed");
            }
            beforeCommit.run();
            execute("RELEASE");
            open = false;
        } else {
            doomed = false;
            execute("ROLLBACK TO"); // The savepoint stays, and begins the next transaction.
            changesAtBegin = db.connection.getDatabase().total_changes();
        }
    }

    private void execute(String verb) throws SQLException {
        try (Statement statement = lent.createStatement()) {
            statement.execute(verb + " jdbc_0");
        }
    }

    /** The driver would discard such changes, although the proposer gets a result. */
    void requireCommitted() throws SQLException {
        if (open && explicit && db.connection.getDatabase().total_changes() != changesAtBegin) {
            throw new SQLException(
                    "apply returned with uncommitted changes. After setAutoCommit(false), call commit() or rollback()");
        }
    }
}
