package io.zab.sqlite;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One run of a command or a script. It admits the statements, and records what they have done and how they have failed.
 * {@link Writer} owns the transaction, and keeps or undoes the run. Apply thread.
 */
final class CommandRun extends GuardedConnection {
    private static final Pattern CREATE_VIRTUAL = Pattern.compile("\\s*CREATE\\s+VIRTUAL\\b");

    /** FTS5 keeps a setting in memory even after a rollback. It is inserted into the column that has the table's name. */
    private static final Pattern INDEX_SETTING = Pattern.compile(
            "\\bINTO\\s*(?:MAIN\\s*\\.\\s*)?([\\w#]+)\\s*\\(\\s*(\\1\\s*,\\s*RANK|RANK\\s*,\\s*\\1)\\s*\\)");

    private final LogFunctions functions;
    private final DeferredKeys deferredKeys;
    private final WriterHealth health;
    /** False once SQLite has rolled the whole transaction back. */
    private final BooleanSupplier inTransaction;

    private Schema schema;
    private final Map<String, ChangedRows> changedRowids = new HashMap<>();
    final WriteHash written = new WriteHash();
    private long changedRows;
    boolean changesSchema;
    boolean createsVirtualTable;
    boolean usesPragma;
    private boolean usesSequences;
    private boolean exhaustsRowids;

    /** Rejects the command even if the application continues. */
    private @Nullable SQLException rejection;

    private final JdbcTransaction jdbc = new JdbcTransaction(db, lent, this::checkDeferredKeys);

    final CommandErrors errors = new CommandErrors();

    private @Nullable SqlText executing;

    /** The run that has taken the place of this one. */
    @Nullable
    CommandRun repeat;

    CommandRun(
            Database db,
            Rules rules,
            Schema schema,
            LogFunctions functions,
            DeferredKeys deferredKeys,
            WriterHealth health,
            BooleanSupplier inTransaction) {
        super(db, rules);
        this.schema = schema;
        this.functions = functions;
        this.deferredKeys = deferredKeys;
        this.health = health;
        this.inTransaction = inTransaction;
    }

    void onCallbackFailure(SQLException hidden) {
        onFailure(hidden);
        rejection = hidden;
    }

    void onClockRead(String function) {
        schema.timeCalls().onClockRead(function, executing);
    }

    /** Makes the checks that follow the application's code. An exception rejects the command. */
    void finish() throws SQLException {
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
    }

    /** Returns why the command is rejected, after this exception has ended it. */
    SQLException reasonFor(Throwable thrown) {
        SQLException cause = Failures.unwrap(thrown);
        if (rejection != null && (cause == null || exhaustsRowids)) {
            return rejection;
        }
        return cause == null ? new SQLException(thrown.toString(), thrown) : cause;
    }

    Failures.Effect effectOf(Throwable thrown) {
        boolean mayMismatchIndex = schema.hasExternalContent() || createsVirtualTable;
        return Failures.effectOf(
                thrown,
                new Failures.Situation(
                        rules, inTransaction.getAsBoolean(), exhaustsRowids, mayMismatchIndex, rejection != null));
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
        health.require();
        if (rejection != null) {
            throw rejection;
        }
    }

    @Override
    void onFailure(Throwable thrown) {
        if (health.failure == null && effectOf(thrown) == Failures.Effect.NODE_FAILS) {
            health.failure = thrown;
        }
    }

    @Override
    @Nullable
    Boolean transact(String method, Object[] args) throws SQLException {
        if (rules == Rules.CURRENT) {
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
    @Nullable
    Object callDriver(Object target, Method method, Object[] args) throws ReflectiveOperationException {
        return target instanceof ResultSet rows
                ? NarrowIntegers.call(rows, method, args)
                : super.callDriver(target, method, args);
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
            throw health.fail(e);
        }
    }

    void onRow(String table, long rowid) {
        changedRowids.computeIfAbsent(table, _ -> new ChangedRows()).accept(rowid);
        if (rowid == Long.MAX_VALUE && !exhaustsRowids) {
            exhaustsRowids = true;
            rejection = largestRowid(table);
        }
    }

    /** Hashes the range of changed rowids in each table, so that two releases may reach the same rows with other SQL. */
    long changesHash() {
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

    static SQLException largestRowid(String table) {
        return SqlRules.refusal(
                "The rowid " + Long.MAX_VALUE + " in " + table,
                "SQLite would choose later rowids at random. Use a smaller one, or WITHOUT ROWID");
    }
}
