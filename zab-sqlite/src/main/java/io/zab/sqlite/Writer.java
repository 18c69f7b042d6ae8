package io.zab.sqlite;

import io.zab.Transaction;
import io.zab.concurrent.RelayedLogger;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteCommitListener;

/**
 * Runs commands as savepoints of one transaction, which only {@link #commit} ends. Confined to the apply thread.
 *
 * <p>Invariant: each command finds the connection as a restart would leave it, and ends in a state that can be committed. Its outcome thus
 * does not depend on where a commit falls.
 */
final class Writer implements AutoCloseable {
    private static final long REPEATABLE_BYTES_MAX = 64 << 20;
    private static final int COMMAND_OVERHEAD_BYTES = 200;

    interface Work<T extends @Nullable Object> {
        T run(CommandRun command) throws SQLException;
    }

    interface Check {
        void run() throws SQLException;
    }

    private record Applied(Transaction transaction, int script, Rules rules, Work<?> work) {}

    final Database db;
    final LastCommit lastCommit = new LastCommit();
    Runnable beforeWrite = () -> {};

    /** Its failure stops the node, and does not reject the command. */
    Check beforeCommand = () -> {};

    private final WriterHealth health = new WriterHealth();
    private final LogFunctions functions;
    private final DeferredKeys deferredKeys;
    private final List<Applied> uncommitted = new ArrayList<>();
    private long uncommittedBytes;
    private Schema schema;
    private long checksum;
    private long writesHash;
    private boolean inTransaction;
    private boolean schemaChanged;
    private boolean journalsInMemory;
    private @Nullable CommandRun running;
    private volatile @Nullable Thread applyThread;

    Writer(Database db) throws SQLException {
        this.db = db;
        functions = new LogFunctions(db, this::onClockRead);
        db.with(db.setup()); // The application may replace a function that this module refuses.
        db.onResult = result -> {
            if (running != null) {
                running.onWritten(result);
            }
        };
        deferredKeys = new DeferredKeys(db);
        createTemporaryTables();
        db.reloadSchema(); // It was parsed with the built-in functions.
        schema = Schema.of(db);
        checksum = db.number("SELECT checksum FROM zab_state");
        lastCommit.endCommit((byte[]) db.value("SELECT bookmark FROM zab_state"));
        db.connection.addUpdateListener((_, database, table, rowid) -> {
            if (running != null && database.equals("main")) {
                running.onRow(table, rowid);
            }
        });
        db.connection.addCommitListener(new SQLiteCommitListener() {
            @Override
            public void onCommit() {}

            @Override
            public void onRollback() {
                inTransaction = false;
            }
        });
    }

    private void createTemporaryTables() throws SQLException {
        db.execute("PRAGMA foreign_keys = OFF");
        deferredKeys.createTables();
        db.execute("CREATE TEMP TABLE zab_local_reset (id INTEGER PRIMARY KEY); PRAGMA foreign_keys = ON");
    }

    private void onClockRead(String function) {
        if (running != null) {
            running.onClockRead(function);
        }
    }

    boolean isOnApplyThread() {
        return Thread.currentThread().equals(applyThread);
    }

    long writesHash() {
        return writesHash;
    }

    long checksum() {
        return checksum;
    }

    /** Only a simulation reads before the commit. Any other thread gets false, because it must not use this connection. */
    boolean hasUncommittedCommandsOfThisThread() {
        if (!isOnApplyThread()) {
            return false;
        }
        if (running != null) {
            throw new IllegalStateException("Sqlite.read was called in apply. Use the connection that apply receives");
        }
        return inTransaction;
    }

    CommandRun newRun(Rules rules) {
        return new CommandRun(db, rules, schema, functions, deferredKeys, health, () -> inTransaction);
    }

    /** Like {@link #run(Transaction, int, CommandRun, Work)}, for a script. */
    <T extends @Nullable Object> T run(Transaction transaction, int script, Work<T> work) throws SQLException {
        return run(transaction, script, newRun(Rules.LEGACY), work);
    }

    /**
     * Runs a command, for which {@code script} is 0, or a script.
     *
     * @throws SQLException only if all nodes reject it. It has changed nothing
     */
    <T extends @Nullable Object> T run(Transaction transaction, int script, CommandRun command, Work<T> work)
            throws SQLException {
        health.require();
        try {
            begin(transaction, script);
        } catch (SQLException e) {
            throw fail(e);
        }
        T result;
        try {
            result = execute(command, work);
        } catch (Throwable e) {
            command.onFailure(e);
            if (moveJournalsToMemory(command)) {
                command.repeat = newRun(command.rules);
                return run(transaction, script, command.repeat, work);
            }
            throw reject(command, e);
        }
        end(command);
        writesHash += command.written.finish(transaction.zxid());
        // A script's own hash stands for its changes.
        long changes = script == 0 ? command.changesHash() : 0;
        checksum = changes == 0 ? checksum : 31 * checksum + changes;
        uncommittedBytes +=
                COMMAND_OVERHEAD_BYTES + (long) transaction.payload().limit();
        if (uncommittedBytes <= REPEATABLE_BYTES_MAX) {
            uncommitted.add(new Applied(transaction, script, command.rules, work));
        }
        return result;
    }

    private <T extends @Nullable Object> T execute(CommandRun command, Work<T> work) throws SQLException {
        T result;
        running = command;
        db.onCallbackFailure = command::onCallbackFailure;
        try {
            result = work.run(command);
        } finally {
            running = null;
        }
        command.finish();
        return result;
    }

    private void begin(Transaction transaction, int script) throws SQLException {
        beforeCommand.run();
        if (!inTransaction) {
            applyThread = Thread.currentThread();
            beforeWrite.run();
            db.update("BEGIN IMMEDIATE");
            inTransaction = true;
            lastCommit.requireIn(db, false);
        }
        // This sets last_insert_rowid() to 0, also for the driver's generated keys.
        db.update("REPLACE INTO zab_local_reset VALUES (0)");
        // This sets changes() to 0, also for its update counts.
        db.update("DELETE FROM zab_local_reset WHERE 0");
        db.update("SAVEPOINT zab_command");
        functions.begin(transaction, script);
        schema.timeCalls().onCommand();
    }

    /**
     * A savepoint copies each changed page to SQLite's temporary folder, which only the whole process could change. If that may be full or
     * read-only, this undoes the command and returns true.
     */
    private boolean moveJournalsToMemory(CommandRun command) {
        Throwable cause = health.failure;
        if (journalsInMemory || cause == null || !Failures.mayBeOfTemporaryFile(cause)) {
            return false;
        }
        journalsInMemory = true;
        health.failure = null;
        RelayedLogger.of(SqliteStateMachine.class)
                .warn(
                        "SQLite keeps its temporary data in memory from now on, after {}. To save memory, set SQLITE_TMPDIR to a larger folder",
                        cause.toString());
        try {
            if (inTransaction) {
                db.update("ROLLBACK");
            }
            db.execute("PRAGMA temp_store = MEMORY");
            createTemporaryTables();
            resetConnection(command);
            repeatUncommitted(new SQLException(cause));
            return true;
        } catch (SQLException e) {
            throw fail(e);
        }
    }

    private SQLException reject(CommandRun command, Throwable thrown) {
        health.require();
        if (command.effectOf(thrown) == Failures.Effect.BUG) {
            health.failure = thrown;
            throw thrown instanceof RuntimeException bug ? bug : new IllegalStateException(thrown);
        }
        SQLException cause = command.reasonFor(thrown);
        command.errors.thrown = thrown;
        try {
            if (inTransaction && command.createsVirtualTable) {
                db.update("ROLLBACK");
            }
            if (inTransaction) {
                db.update("ROLLBACK TO zab_command");
                end(command);
            } else {
                resetConnection(command);
                repeatUncommitted(cause);
            }
        } catch (SQLException e) {
            throw fail(e);
        }
        return cause;
    }

    /**
     * Applies the earlier commands again after a rollback of the whole transaction. SQLite does that for an exhausted AUTOINCREMENT. It is
     * also the only way to discard the buffers of a new virtual table.
     */
    private void repeatUncommitted(SQLException cause) throws SQLException {
        if (uncommittedBytes > REPEATABLE_BYTES_MAX) {
            throw cause;
        }
        db.statements.setSuspended(true); // The rollback may have changed the schema.
        long expected = checksum;
        long counted = writesHash;
        List<Applied> lost = List.copyOf(uncommitted);
        uncommitted.clear();
        uncommittedBytes = 0;
        schema = Schema.of(db);
        checksum = db.number("SELECT checksum FROM zab_state");
        for (Applied each : lost) {
            run(each.transaction, each.script, newRun(each.rules), each.work);
        }
        writesHash = counted;
        if (checksum != expected) {
            throw new SQLException("apply changed other rows when it was repeated, so it is not deterministic");
        }
    }

    private void end(CommandRun command) {
        try {
            db.update("RELEASE zab_command");
            resetConnection(command);
        } catch (SQLException e) {
            throw fail(e);
        }
    }

    private void resetConnection(CommandRun command) throws SQLException {
        db.statements.setSuspended(false);
        schemaChanged |= command.changesSchema;
        if (command.usesPragma) {
            for (String pragma : SqlRules.COMMAND_PRAGMAS) {
                db.execute("PRAGMA " + pragma + " = OFF");
            }
        }
        if (command.changesSchema) {
            // The query plans, and so the order of rows, must be those of a node that restarts now.
            db.reloadSchema();
            schema = Schema.of(db);
        }
    }

    /** Returns whether the schema may have changed. */
    boolean commit(byte[] bookmark) throws SQLException {
        health.require();
        beforeWrite.run();
        if (!inTransaction && uncommittedBytes > 0) {
            throw new SQLException("SQLite has rolled back the commands since the last commit");
        }
        if (!inTransaction) {
            lastCommit.requireIn(db, false);
        }
        lastCommit.beginCommit();
        db.update("UPDATE zab_state SET bookmark = ?, checksum = ?", bookmark, checksum);
        if (inTransaction) {
            db.update("COMMIT");
        }
        lastCommit.endCommit(bookmark.clone());
        inTransaction = false;
        uncommitted.clear();
        uncommittedBytes = 0;
        boolean changed = schemaChanged;
        schemaChanged = false;
        return changed;
    }

    IllegalStateException fail(Throwable cause) {
        return health.fail(cause);
    }

    @Override
    public void close() throws SQLException {
        try (db) {
            functions.close();
        }
    }
}
