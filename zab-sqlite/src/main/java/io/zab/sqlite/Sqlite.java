package io.zab.sqlite;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.QueryView;
import io.zab.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Queries a {@link SqliteStateMachine}, and moves ordinary SQLite files in and out.
 *
 * <p>If SQLite's temporary folder is full or read-only, the node warns, repeats the command, and keeps the temporary
 * data of commands in memory from then on. {@code SQLITE_TMPDIR} selects another folder.
 *
 * <p>{@code sqlite-jdbc} unpacks its native library of 1 MB into {@code java.io.tmpdir} at each start. On Linux, zab
 * deletes it once it is loaded. Elsewhere, a killed process leaves it behind.
 */
public final class Sqlite {
    /**
     * Reads one commit of the database.
     *
     * @param <T> the type of the result
     */
    @FunctionalInterface
    public interface Query<T extends @Nullable Object> {
        /** Returns the result. The connection is read-only, and its statements and result sets are closed afterwards. */
        T run(Connection db) throws SQLException;
    }

    /** How long a query without its own deadline may wait for a reset of the WAL. */
    static final long WAL_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

    private Sqlite() {}

    /**
     * Returns read-only connections whose SQL runs on the caller's thread. Each sees all writes that were acknowledged before it was
     * obtained. It needs no pool. A transaction or an open result set sees one commit, for 30 s or a statement's longer query timeout.
     * Without a quorum, or while the node replaces its database, a call throws {@link java.sql.SQLTransientException}.
     *
     * <p>{@code commit}, {@code rollback} and a change of auto-commit close the connection's result sets.
     * {@code isValid} is false while the node is stopped or out of service. At most 256 connections can have open
     * statements at once.
     */
    public static DataSource dataSource(Mount<?, ?, ? extends SqliteStateMachine<?, ?>> mount) {
        return new ReadSource(Objects.requireNonNull(mount, "mount"), false);
    }

    /** Like {@link #dataSource}, with the guarantees of {@link Mount#readLocal}: it needs no quorum, and may be stale. */
    public static DataSource localDataSource(Mount<?, ?, ? extends SqliteStateMachine<?, ?>> mount) {
        return new ReadSource(Objects.requireNonNull(mount, "mount"), true);
    }

    /**
     * Runs a linearizable query beside later commands, with the node's default deadline. The deadline or a cancellation interrupts its SQL.
     * On a new cluster, it waits for the first script.
     *
     * @return completes with the result or with what the query threw, or fails like {@link Mount#query(QueryView.Opener)}
     */
    public static <T extends @Nullable Object> CompletableFuture<T> query(
            Mount<?, ?, ? extends SqliteStateMachine<?, ?>> mount, Query<T> query) {
        return mount.query(opener(query, WAL_WAIT_NANOS));
    }

    /** Like {@link #query(Mount, Query)}, with its own deadline. */
    public static <T extends @Nullable Object> CompletableFuture<T> query(
            Mount<?, ?, ? extends SqliteStateMachine<?, ?>> mount, Query<T> query, Duration deadline) {
        return mount.query(opener(query, TimeUnit.NANOSECONDS.convert(deadline) / 3), deadline);
    }

    private static <T extends @Nullable Object> QueryView.Opener<SqliteStateMachine<?, ?>, T> opener(
            Query<T> query, long waitNanos) {
        Objects.requireNonNull(query, "query");
        return machine -> {
            // A later commit is as linearizable as this one, so the apply thread need not fix the view.
            Readers readers = machine.opened().readers();
            boolean hasSchema = machine.hasSchema();
            return cancelled -> {
                if (!hasSchema) {
                    readers.awaitSchema(cancelled);
                }
                return readers.run(query, cancelled, waitNanos);
            };
        };
    }

    /**
     * Runs a query on the calling thread: inside {@link Mount#readLocal} or another read, in a simulation's check, or after {@link Backups#load}.
     *
     * @throws IllegalStateException if the query throws an {@link SQLException}, which is the cause
     */
    public static <T extends @Nullable Object> T read(SqliteStateMachine<?, ?> machine, Query<T> query) {
        try {
            return machine.opened().read(query);
        } catch (SQLException e) {
            throw new IllegalStateException("The query failed: " + e.getMessage(), e);
        }
    }

    /**
     * Returns an existing database with its WAL, for {@link Backups#create(Mount, Snapshot, Path)}. The file takes the place of the scripts up
     * to the mount's version, so it must have what they create. It stays unchanged, and no program may be writing it. Two copies of it must
     * fit into {@code java.io.tmpdir}.
     *
     * <p>{@code Backups.create} checks the file's integrity. It fails if the file is missing, and warns if it has no
     * rows. The scripts that the file replaces may be empty strings if you never need to create a new database, not
     * even in a test.
     */
    public static Snapshot file(Path file) {
        return new ExistingFile(Objects.requireNonNull(file, "file"));
    }

    /**
     * Writes an ordinary SQLite file without zab's tables, as a linearizable query.
     *
     * @param file must not exist. It appears only when it is complete
     * @return completes with {@code file}
     */
    public static CompletableFuture<Path> export(
            Mount<?, ?, ? extends SqliteStateMachine<?, ?>> mount, Path file, Duration deadline) {
        Objects.requireNonNull(file, "file");
        return mount.query(
                (SqliteStateMachine<?, ?> machine) -> {
                    OpenDatabase source = machine.opened();
                    return cancelled -> source.export(file, cancelled);
                },
                deadline);
    }

    /** Like {@link #export(Mount, Path, Duration)}, for a state machine that {@link Backups#load} has filled. */
    public static void export(SqliteStateMachine<?, ?> loaded, Path file) throws IOException {
        loaded.opened().export(file, () -> false);
    }
}
