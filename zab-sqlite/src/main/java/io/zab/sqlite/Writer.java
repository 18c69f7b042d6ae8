package io.zab.sqlite;

import io.zab.CommandRejectedException;
import io.zab.Transaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteErrorCode;

/**
 * Runs commands as savepoints of one transaction, which only {@link #commit} ends. Confined to the apply thread.
 *
 * <p>Invariant: each command finds the connection as a restart would leave it, and ends in a state that can be committed. Its outcome thus
 * does not depend on where a commit falls.
 */
final class Writer implements AutoCloseable {
    private static final long REPEATABLE_BYTES_MAX = 64 << 20;
    private static final int COMMAND_OVERHEAD_BYTES = 200;

    private static final Pattern CREATE_VIRTUAL = Pattern.compile("\\s*CREATE\\s+VIRTUAL\\b");

    /** FTS5 keeps a setting in memory even after a rollback. It is inserted into the column that has the table's name. */
    private static final Pattern INDEX_SETTING = Pattern.compile(
            "\\bINTO\\s*(?:MAIN\\s*\\.\\s*)?([\\w#]+)\\s*\\(\\s*(\\1\\s*,\\s*RANK|RANK\\s*,\\s*\\1)\\s*\\)");

    interface Work<T extends @Nullable Object> {
        T run(Command command) throws SQLException;
    }

    private record Applied(Transaction transaction, int script, boolean plain, Work<?> work) {}

    final Database db;
    Runnable beforeWrite = () -> {};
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
    private @Nullable Command running;
    private volatile @Nullable Thread applyThread;

    /** An error of this node, after which nothing may be stored. */
    private @Nullable Throwable failure;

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
        db.connection.addUpdateListener((type, database, table, rowid) -> {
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
            schema.timeCalls().onClockRead(function, running.executing);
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

    /** Like {@link #run(Transaction, int, Command, Work)}, for a script. */
    <T extends @Nullable Object> T run(Transaction transaction, int script, Work<T> work) throws SQLException {
        return run(transaction, script, new Command(false), work);
    }

    /**
     * Runs a command, for which {@code script} is 0, or a script.
     *
     * @throws SQLException only if all nodes reject it. It has changed nothing
     */
    <T extends @Nullable Object> T run(Transaction transaction, int script, Command command, Work<T> work)
            throws SQLException {
        requireHealthy();
        try {
            begin(transaction, script);
        } catch (SQLException e) {
            throw fail(e);
        }
        T result;
        try {
            result = command.run(work);
        } catch (Throwable e) {
            command.onFailure(e);
            if (moveJournalsToMemory(command)) {
                command.repeat = new Command(command.plain);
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
            uncommitted.add(new Applied(transaction, script, command.plain, work));
        }
        return result;
    }

    private void begin(Transaction transaction, int script) throws SQLException {
        if (!inTransaction) {
            applyThread = Thread.currentThread();
            beforeWrite.run();
            db.update("BEGIN IMMEDIATE");
            inTransaction = true;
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
    private boolean moveJournalsToMemory(Command command) {
        Throwable cause = failure;
        if (journalsInMemory || cause == null || !Failures.mayBeOfTemporaryFile(cause)) {
            return false;
        }
        journalsInMemory = true;
        failure = null;
        LoggerFactory.getLogger(SqliteStateMachine.class)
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

    private SQLException reject(Command command, Throwable thrown) {
        requireHealthy();
        SQLException cause = Failures.unwrap(thrown);
        if (command.rejection != null && (cause == null || command.exhaustsRowids)) {
            cause = command.rejection;
        }
        if (cause == null && (command.plain || thrown instanceof CommandRejectedException)) {
            cause = new SQLException(thrown.toString(), thrown);
        }
        if (cause == null || (command.plain && Failures.dependsOnTheProcess(thrown))) {
            failure = thrown;
            throw thrown instanceof RuntimeException bug ? bug : new IllegalStateException(thrown);
        }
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
            run(each.transaction, each.script, new Command(each.plain), each.work);
        }
        writesHash = counted;
        if (checksum != expected) {
            throw new SQLException("apply changed other rows when it was repeated, so it is not deterministic");
        }
    }

    private void end(Command command) {
        try {
            db.update("RELEASE zab_command");
            resetConnection(command);
        } catch (SQLException e) {
            throw fail(e);
        }
    }

    private void resetConnection(Command command) throws SQLException {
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
        requireHealthy();
        beforeWrite.run();
        if (!inTransaction && uncommittedBytes > 0) {
            throw new SQLException("SQLite has rolled back the commands since the last commit");
        }
        db.update("UPDATE zab_state SET bookmark = ?, checksum = ?", bookmark, checksum);
        if (inTransaction) {
            db.update("COMMIT");
        }
        inTransaction = false;
        uncommitted.clear();
        uncommittedBytes = 0;
        boolean changed = schemaChanged;
        schemaChanged = false;
        return changed;
    }

    private void requireHealthy() {
        if (failure != null) {
            throw fail(failure);
        }
    }

    IllegalStateException fail(Throwable cause) {
        failure = cause;
        return new IllegalStateException(
                "SQLite has failed on this node: " + cause + ". Check its disk and memory", cause);
    }

    @Override
    public void close() throws SQLException {
        try (db) {
            functions.close();
        }
    }

    /** What one command has done so far. */
    final class Command extends GuardedConnection {
        private final Map<String, ChangedRows> changedRowids = new HashMap<>();
        private final WriteHash written = new WriteHash();
        private long changedRows;
        private boolean changesSchema;
        private boolean createsVirtualTable;
        private boolean usesPragma;
        private boolean usesSequences;
        private boolean exhaustsRowids;

        /** Rejects the command even if the application continues. */
        private @Nullable SQLException rejection;

        private final JdbcTransaction jdbc = new JdbcTransaction(db, lent, this::checkDeferredKeys);

        final CommandErrors errors = new CommandErrors();

        private @Nullable SqlText executing;

        /** The run that has taken the place of this one. */
        @Nullable
        Command repeat;

        Command(boolean plain) {
            super(Writer.this.db, plain);
        }

        private <T extends @Nullable Object> T run(Work<T> work) throws SQLException {
            T result;
            running = this;

            db.onCallbackFailure = hidden -> {
                onFailure(hidden);
                rejection = hidden;
            };
            try {
                result = work.run(this);
            } finally {
                running = null;
            }
            requireUsable();
            jdbc.requireCommitted();
            if (changesSchema) {
                schema = Schema.of(db);
            }
            if (!schema.shadowTables().isEmpty()) {
                db.flushIndexes(); // An error belongs to this command, not to the next one or to the commit.
            }
            checkDeferredKeys();
            if (functions.clockReads() > 0) {
                schema.timeCalls().check(functions, changesSchema ? null : changedRowids);
            }
            return result;
        }

        private void checkDeferredKeys() throws SQLException {
            try {
                if (schema.defersKeys() || changesSchema || usesPragma) {
                    deferredKeys.check();
                }
            } catch (SQLException e) {
                onFailure(e);
                throw e;
            }
        }

        @Override
        void onRefused(SqlText statement, SQLException reason) {
            errors.onRefused(statement, reason);
        }

        @Override
        void beforeExecute(@Nullable SqlText statement) {
            executing = statement;
        }

        @Override
        void admit(SqlText statement, boolean again) throws SQLException {
            if (!again) {
                inspect(statement);
            }
            usesSequences |= statement.names().contains("SQLITE_SEQUENCE");
        }

        private void inspect(SqlText statement) throws SQLException {
            SqlRules.checkWrite(statement);
            SqlRules.checkTargets(statement, schema.shadowTables());
            createsVirtualTable |= CREATE_VIRTUAL.matcher(statement.keywords()).lookingAt();
            if (createsVirtualTable && statement.verb().equals("ROLLBACK")) {
                throw SqlRules.refusal(
                        "ROLLBACK TO after CREATE VIRTUAL TABLE",
                        "SQLite would keep the table's buffers. Use two commands");
            }
            switch (statement.verb()) {
                case "CREATE", "DROP", "ALTER", "ANALYZE" -> changesSchema = true;
                case "PRAGMA" -> usesPragma = true;
                default -> changesSchema |= statement.names().contains("SQLITE_STAT");
            }
            changesSchema |= statement.names().contains("RANK")
                    && INDEX_SETTING.matcher(statement.names()).find();
            if (changesSchema || usesPragma) {
                db.statements.setSuspended(true);
            }
        }

        void markSchemaChanged() {
            changesSchema = true;
        }

        @Override
        void requireUsable() throws SQLException {
            requireHealthy();
            if (rejection != null) {
                throw rejection;
            }
        }

        @Override
        void onFailure(Throwable thrown) {
            // A full-text index reports corruption if the application lets it differ from its external content.
            boolean equalOnAllNodes = (exhaustsRowids && Failures.has(thrown, SQLiteErrorCode.SQLITE_FULL))
                    || (inTransaction
                            && (!Failures.isLocal(thrown)
                                    || ((schema.hasExternalContent() || createsVirtualTable)
                                            && Failures.has(thrown, SQLiteErrorCode.SQLITE_CORRUPT_VTAB))));
            if (!equalOnAllNodes && failure == null && (rejection == null || Failures.isLocal(thrown))) {
                failure = thrown;
            }
        }

        @Override
        @Nullable
        Boolean transact(String method, Object[] args) throws SQLException {
            if (plain) {
                return jdbc.call(method, args);
            } else if (method.equals("rollback")) {
                rejection = new SQLException("The command called rollback()");
            }
            return false;
        }

        @Override
        void onFailedSql(SqlText statement, @Nullable Object column, Throwable error) {
            if (Failures.isConflict(error) && !statement.withAbortForRollback().equals(statement.sql())) {
                jdbc.onRollbackAction();
            }
            errors.onFailed(statement, column, error);
        }

        @Override
        void onWritten(@Nullable Object input) {
            written.add(input);
        }

        @Override
        void onExecuted(SqlText statement) {
            errors.onExecuted(statement);
            try {
                // The update hook misses tables without a rowid, and a DELETE of all rows.
                switch (statement.verb()) {
                    case "INSERT", "REPLACE", "UPDATE", "DELETE" ->
                        changedRows += statement.keywords().contains("RETURNING")
                                ? 0
                                : db.connection.getDatabase().changes();
                    default -> {}
                }
                if (usesSequences
                        && db.rowidOf("sqlite_sequence") != null
                        && db.number("SELECT max(CAST(seq AS INTEGER)) FROM sqlite_sequence") == Long.MAX_VALUE) {
                    onRow("sqlite_sequence", Long.MAX_VALUE);
                }
            } catch (SQLException e) {
                throw fail(e);
            }
        }

        private void onRow(String table, long rowid) {
            changedRowids.computeIfAbsent(table, name -> new ChangedRows()).accept(rowid);
            if (rowid == Long.MAX_VALUE && !exhaustsRowids) {
                exhaustsRowids = true;
                rejection = largestRowid(table);
            }
        }

        /** Hashes the range of changed rowids in each table, so that two releases may reach the same rows with other SQL. */
        private long changesHash() {
            long hash = 0;
            for (Map.Entry<String, ChangedRows> table : changedRowids.entrySet()) {
                if (!schema.shadowTables().contains(table.getKey())
                        && !table.getKey().startsWith("sqlite_")) {
                    hash += (table.getKey().hashCode() * 31L + table.getValue().getMin()) * 1_000_003
                            + table.getValue().getMax();
                }
            }
            return hash == 0 ? changedRows : hash;
        }
    }

    static SQLException largestRowid(String table) {
        return SqlRules.refusal(
                "The rowid " + Long.MAX_VALUE + " in " + table,
                "SQLite would choose later rowids at random. Use a smaller one, or WITHOUT ROWID");
    }
}
