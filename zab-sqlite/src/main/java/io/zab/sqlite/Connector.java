package io.zab.sqlite;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Opens read-only connections. It holds a few spare ones from the start, so that queries and backups still find all rows after another
 * program has deleted or replaced the files. Thread-safe. It takes no lock, because the apply thread and virtual threads both use it.
 *
 * <p>Invariant: each connection that it returns reads the files that the writer has open.
 */
final class Connector implements AutoCloseable {
    private final OpenFiles files;
    private final Database.Setup functions;
    private final int sparesMax;

    private final Queue<Database> spares = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    Connector(OpenFiles files, Database.Setup functions, int sparesMax) {
        this.files = files;
        this.functions = functions;
        this.sparesMax = sparesMax;
    }

    void openSpares() throws SQLException {
        while (spares.size() < sparesMax) {
            spares.add(connect());
        }
    }

    private Database connect() throws SQLException {
        Database db = Database.readOnly(files.database);
        try {
            db.execute("PRAGMA schema_version"); // SQLite opens the WAL at the first read.
            return db;
        } catch (SQLException e) {
            try (db) {
                throw e;
            }
        }
    }

    /** Returns null if the files are gone and all spare connections are in use. */
    @Nullable
    Database tryOpen() throws SQLException {
        Database db = files.areInPlace() ? connectInPlace() : null;
        if (db == null) {
            db = spares.poll();
        }
        return db == null || db.setup().equals(functions) ? db : db.with(functions);
    }

    /** Returns null if the files have left their place meanwhile. */
    private @Nullable Database connectInPlace() throws SQLException {
        try {
            Database db = connect();
            if (files.areInPlace()) {
                return db;
            }
            db.close();
        } catch (SQLException e) {
            if (files.areInPlace()) {
                throw e;
            }
        }
        return null;
    }

    SQLException exhausted() {
        return new SQLTransientConnectionException(
                "The files of " + files.database
                        + " were deleted or replaced, and the connections that still read them are in use. Try again, or use another node");
    }

    /** Opens a connection that keeps seeing the last commit. It never waits. */
    Database openView(LastCommit last) throws SQLException {
        Database view = tryOpen();
        if (view == null) {
            throw exhausted();
        }
        try {
            last.requireIn(view, true);
            return view;
        } catch (SQLException e) {
            release(view);
            throw e;
        }
    }

    /** Closes a connection, or keeps it in the place of a spare one that was taken. */
    void release(Database db) throws SQLException {
        if (closed || spares.size() >= sparesMax) {
            db.connection.close();
            return;
        }
        try {
            db.reset();
        } finally {
            spares.add(db);
        }
        if (closed) {
            close(); // The close may have missed it.
        }
    }

    @Override
    public void close() throws SQLException {
        closed = true;
        for (Database spare = spares.poll(); spare != null; spare = spares.poll()) {
            spare.connection.close();
        }
    }
}
