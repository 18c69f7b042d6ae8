package io.zab.sqlite;

import io.zab.QueryView;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;

/** A pool of read-only connections. The node bounds it by {@link QueryView#OPEN_MAX}, and ends all queries before the close. Thread-safe. */
final class Readers implements AutoCloseable {
    private static final int STEPS_PER_POLL = 1_000;
    private static final long SCHEMA_POLL_MILLIS = 20;

    private final Path file;
    private final Deque<Database> idle = new ConcurrentLinkedDeque<>();

    private final Database.Setup functions;

    /** See {@link GuardedConnection#plain}. */
    volatile boolean plain;

    Readers(Path file, Database.Setup functions) {
        this.functions = functions;
        this.file = file;
    }

    <T extends @Nullable Object> T run(Sqlite.Query<T> query, BooleanSupplier cancelled) throws SQLException {
        Database pooled = idle.pollFirst();
        Database db = pooled != null ? pooled : Database.readOnly(file).with(functions);
        try {
            db.beginRead();
            T result = runOn(db, query, cancelled);
            db.update("ROLLBACK");
            idle.addFirst(db);
            return result;
        } catch (Throwable t) {
            try (db) {
                throw t;
            }
        }
    }

    /** A new node is ready a moment before its mount becomes active. A cancellation ends the wait with an exception. */
    void awaitSchema(BooleanSupplier cancelled) throws SQLException, InterruptedException {
        while (!run(
                db -> db.createStatement()
                        .executeQuery("SELECT 1 FROM zab_scripts")
                        .next(),
                cancelled)) {
            Thread.sleep(SCHEMA_POLL_MILLIS);
        }
    }

    <T extends @Nullable Object> T runOn(Database db, Sqlite.Query<T> query, BooleanSupplier cancelled)
            throws SQLException {
        ProgressHandler.setHandler(db.connection, STEPS_PER_POLL, new ProgressHandler() {
            @Override
            protected int progress() {
                return cancelled.getAsBoolean() ? 1 : 0;
            }
        });
        try {
            return new ReadGuard(db, plain, cancelled).lendTo(query);
        } finally {
            ProgressHandler.clearHandler(db.connection);
        }
    }

    @Override
    public void close() throws SQLException {
        for (Database db = idle.poll(); db != null; db = idle.poll()) {
            db.close();
        }
    }

    private static final class ReadGuard extends GuardedConnection {
        private final BooleanSupplier cancelled;
        private @Nullable Throwable failure;

        ReadGuard(Database db, boolean plain, BooleanSupplier cancelled) {
            super(db, plain);
            db.onCallbackFailure = thrown -> failure = thrown;
            this.cancelled = cancelled;
        }

        @Override
        void admit(SqlText statement) throws SQLException {
            SqlRules.checkRead(statement);
        }

        @Override
        void requireUsable() throws SQLException {
            if (failure != null) {
                throw new SQLException("The query may have lost its view after " + failure + ". Run it again", failure);
            } else if (cancelled.getAsBoolean()) {
                throw new SQLException("The query was cancelled");
            }
        }

        @Override
        void onFailure(Throwable thrown) {
            if (Failures.isLocal(thrown)) {
                failure = thrown;
            }
        }
    }
}
