package io.zab.sqlite;

import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.ScannedState;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import io.zab.VersionedSchema;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteJDBCLoader;

/**
 * A replicated SQLite database. A subclass supplies the schema and the SQL of each command, and keeps no state in fields. Pass it to
 * {@link Mount#of}, and read it with {@link Sqlite#query(Mount, Sqlite.Query)}.
 *
 * <p>Each command is one transaction, with foreign keys enforced. In commands and scripts, the time is {@link Transaction#leaderTime()}.
 * {@code random()} and {@code randomblob()} follow from the log, so they are no source of secrets. SQL that cannot be replicated throws an
 * {@link SQLException} that names it.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public abstract class SqliteStateMachine<C, R extends @Nullable Object>
        implements TypedOnDiskStateMachine<C, R>, VersionedSchema, ScannedState {
    private final Migrations migrations;
    private volatile @Nullable OpenDatabase database;
    private String scriptHistory = "";

    /**
     * Creates a state machine.
     *
     * @param scripts one for each version of the mount, with any number of statements. Script N runs once, when version N becomes active.
     *     A node refuses to start if it was edited afterwards
     * @throws IllegalArgumentException if a script has a statement that cannot be replicated
     */
    protected SqliteStateMachine(List<String> scripts) {
        migrations = new Migrations(scripts);
    }

    /**
     * Applies a command on each node. It must depend only on its arguments and the database. An I/O error, a full disk or corruption stops this
     * node even if it is caught. So does an uncaught exception that has no {@link SQLException} among its causes.
     *
     * @param db valid until this method returns, when its statements are closed. {@code commit} and {@code close} do nothing, and {@code rollback}
     *     rejects the command
     * @return the result for the proposer
     * @throws SQLException to undo the command and call {@link #rejected}. A library may wrap it
     */
    protected abstract R apply(C command, Connection db, Transaction transaction) throws SQLException;

    /** Returns the result of a command that has failed alike on all nodes, for example on a constraint. It has changed nothing. */
    protected abstract R rejected(C command, SQLException cause);

    /** Returns the errors of the scripts that were rolled back, by version. Call it inside {@link Mount#read}. */
    public final SortedMap<Integer, String> failedScripts() {
        try (Database view = opened().view()) {
            return Migrations.failures(view);
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot read zab_scripts: " + e.getMessage(), e);
        }
    }

    @Override
    public final R apply(C command, Transaction transaction) {
        try {
            return opened().writer().run(transaction, 0, guard -> guard.lendTo(db -> apply(command, db, transaction)));
        } catch (SQLException e) {
            migrations.requireSameRejection(opened().writer().db, e, transaction);
            return rejected(command, e);
        }
    }

    @Override
    public final int latestSchemaVersion() {
        return migrations.count();
    }

    @Override
    public final void migrateSchema(int version, Transaction activation) {
        try {
            migrations.migrate(opened().writer(), version, activation);
            scriptHistory = Migrations.history(opened().writer().db);
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "Cannot record version " + version + " in zab_scripts: " + e.getMessage(), e);
        }
    }

    @Override
    public final Snapshot adoptSchema(int version, Snapshot state) {
        if (state instanceof ExistingFile file) {
            return out -> file.writeTo(out, migrations, version);
        }
        throw new IllegalArgumentException(
                "A SqliteStateMachine cannot check a " + state.getClass().getName() + ". Pass Sqlite.file(path)");
    }

    @Override
    public final byte @Nullable [] open(Path folder) throws IOException {
        try {
            database = OpenDatabase.in(folder, migrations);
            scriptHistory = Migrations.history(opened().writer().db);
            return (byte[]) opened().writer().db.value("SELECT bookmark FROM zab_state");
        } catch (SQLException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public final void commit(byte[] bookmark) throws IOException {
        try {
            opened().writer().commit(bookmark);
            opened().wal().afterCommit();
        } catch (SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public final void sync() throws IOException {
        opened().wal().sync();
    }

    @Override
    public final void close() throws IOException {
        OpenDatabase closing = database;
        database = null;
        try {
            if (closing != null) {
                closing.close();
            }
        } catch (SQLException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public final Snapshot snapshot() {
        return DatabaseFiles.snapshot(opened().folder(), target -> {
            Database view = opened().view();
            return wanted -> {
                try (view) {
                    if (wanted) {
                        view.copyTo(Files.createDirectory(target).resolve(Database.FILE));
                    }
                }
            };
        });
    }

    @Override
    public final void restore(DataInputStream in) throws IOException {
        DatabaseFiles.restore(this, opened().folder(), in);
    }

    @Override
    public final StateDigest replicaDigest() {
        long checksum = opened().writer().checksum();
        String scripts = scriptHistory;
        return StateDigest.of(1, out -> {
            out.writeLong(checksum);
            out.writeBytes(scripts);
        });
    }

    @Override
    public final Snapshot replicaContents() {
        Database view;
        try {
            view = opened().view();
        } catch (SQLException e) {
            // This fails one comparison instead of the node.
            return out -> {
                throw new IOException(e.getMessage(), e);
            };
        }
        return out -> {
            try (view) {
                new Contents(view, out, null).write();
            } catch (SQLException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }

    @Override
    public final long replicaWritesHash() {
        return opened().writer().writesHash();
    }

    @Override
    public final String replicaAdvice() {
        return "In SQLite, the usual causes are Java's clock, a UUID or random number, a changed formula, and another driver or time zone. This node has sqlite-jdbc "
                + SQLiteJDBCLoader.getVersion() + " and the time zone " + ZoneId.systemDefault();
    }

    @Override
    public final void replicaRows(Consumer<String> rows) {
        try (Database view = opened().view()) {
            new Contents(view, new DataOutputStream(OutputStream.nullOutputStream()), rows).write();
        } catch (SQLException | IOException e) {
            throw new IllegalStateException("Cannot read the rows: " + e.getMessage(), e);
        }
    }

    final boolean hasSchema() {
        return !scriptHistory.isEmpty();
    }

    final OpenDatabase opened() {
        OpenDatabase open = database;
        if (open == null) {
            throw new IllegalStateException(
                    "The database is not open. Start a node with its mount, or call Backups.load");
        }
        return open;
    }
}
