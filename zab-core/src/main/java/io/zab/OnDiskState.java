package io.zab;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The methods that let a state machine keep its database across a restart. Implement {@link OnDiskStateMachine} or
 * {@link TypedOnDiskStateMachine}. A node may have one such state machine, beside any other mounts.
 *
 * <p><b>Transactions.</b> {@code apply} writes into an open transaction, and sees its own earlier writes. Only {@link #commit}
 * may store them, together with a <em>bookmark</em> that names the log position. A crash must leave exactly the state of some
 * commit, no older than the last {@link #sync}. At a start, the node applies only the commands after the bookmark.
 *
 * <p><b>Folders.</b> The node creates and deletes the database's folder in {@code state} in its data directory. Each
 * {@code restore} gets a new, open database. It may store rows in many steps, and the node then commits.
 *
 * <p><b>Views.</b> The node commits before it calls {@code snapshot}, {@link #replicaDigest} or a read. It needs a snapshot only
 * for a node that lacks the log, a backup, a confirming comparison or a repair. A snapshot holds rows without the bookmark,
 * or is {@link DatabaseFiles}. Digests must omit the bookmark.
 *
 * <p><b>Threading.</b> Only {@link #sync}, {@link Snapshot#writeTo} and a {@link QueryView} run beside the other methods, and never beside
 * {@code restore} or {@link #close}. A proposal's future may complete before the commit, because the log makes the write durable.
 * To query on another thread, use {@link Mount#query}. A view that is opened outside a query or a read
 * may show a partly restored database, even after {@link ZabNode#readBarrier()}.
 * The {@code apply} of another mount must not read this state, which is ahead of it after a restart.
 *
 * <p><b>Exceptions.</b> If {@link #open} throws at a start, the start is refused. Any other exception from these four methods
 * stops the node. A failed {@code sync} is never retried. A failed read does not stop the node, so it must leave a transaction open.
 */
public interface OnDiskState extends ComparableState {
    /**
     * Opens or creates the database, and rebuilds every cache from it. The node calls this several times, with different folders.
     *
     * <p>It may extend the schema in ways that the previous release tolerates. It must not change data, because each node opens its
     * database at another log position. Change data with a command.
     *
     * @param folder an existing folder, which must hold all of the database's files. It is empty for a new database
     * @return the last stored bookmark, or null if the database is new
     */
    byte @Nullable [] open(Path folder) throws IOException;

    /**
     * Stores the bookmark and all changes since the last commit atomically. It need not fsync, unless later commits could
     * otherwise overwrite what the last {@link #sync} made durable.
     *
     * @param bookmark opaque, and at most 64 bytes
     */
    void commit(byte[] bookmark) throws IOException;

    /** Makes all earlier commits and restored data durable. It runs on another thread, beside {@code apply} and {@link #commit}. */
    void sync() throws IOException;

    /** Discards uncommitted changes and closes the database. Another {@link #open} may follow. */
    void close() throws IOException;

    /**
     * Returns what the replicas compare. There is no default, because {@link StateDigest#ofSnapshot()} scans the whole database on
     * all nodes after each restart, and {@link StateDigest#none()} detects nothing. Prefer {@link StateDigest#of} with a sum of row
     * hashes that {@code apply} maintains and {@link #commit} stores.
     */
    @Override
    StateDigest replicaDigest();

    /**
     * Returns a view that writes equal bytes for equal states, such as the sorted rows without the bookmark. Comparisons and the testkit
     * use it in place of {@code snapshot()}, and never read it back. Override it if the snapshot is {@link DatabaseFiles}.
     *
     * @return null to compare the snapshot
     */
    default @Nullable Snapshot replicaContents() {
        return null;
    }

    /**
     * Returns a view that throws if the database is corrupt, and so fails a backup of a running node. Its bytes are
     * discarded, but a write throws once the node needs the view back. A salvage skips it.
     */
    default Snapshot integrityCheck() {
        return _ -> {};
    }
}
