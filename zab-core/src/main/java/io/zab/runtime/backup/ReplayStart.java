package io.zab.runtime.backup;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.StoredTransaction;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.EpochEnds;
import io.zab.message.PeerEntry;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.ondisk.OfflineDatabase;
import io.zab.storage.Checkpoint;
import io.zab.storage.StoredHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where a replay begins, so that a database that is older than its checkpoint, or lost, still receives each command exactly once.
 *
 * @param history the snapshot and the log for all state machines
 * @param position where the database was found
 * @param missed the log from there to the snapshot, for the database alone; null if it needs none
 * @param lossy whether the database stays where it was found
 */
record ReplayStart(
        StoredHistory history, Zxid position, @Nullable StoredHistory missed, boolean lossy) {
    static ReplayStart withoutDatabase(StoredHistory history) {
        return new ReplayStart(history, Zxid.NONE, null, false);
    }

    /**
     * Opens the database for a replay up to {@code end}.
     *
     * @throws DataDirectoryException if it cannot catch up, unless {@code acceptLossAfter} is its position
     */
    static ReplayStart open(
            OfflineDatabase database, Path directory, StoredHistory history, Zxid end, @Nullable Zxid acceptLossAfter)
            throws IOException {
        OfflineDatabase.Found found = database.open(directory, history);
        Zxid position = found.position().zxid();
        if (found.problem() == null) {
            return new ReplayStart(history, position, null, false);
        }
        StoredHistory older = olderHistory(history, position, end);
        StoredHistory missed = older == null ? missedLog(history, found.position(), database.mount()) : null;
        if (older != null && older.checkpoint() == null) {
            database.openEmpty();
        }
        if (older != null || missed != null) {
            OfflineReplay.LOG.warn("{}. The commands that it lacks are replayed from the log", found.problem());
            return new ReplayStart(older != null ? older : history, position, missed, false);
        }
        String loss = found.problem()
                + ". The commands that it lacks can no longer be replayed from the log. A salvage loses "
                + (position.equals(Zxid.NONE) ? "the whole database" : "the database's commands after " + position)
                + ", including acknowledged writes, and keeps the other mounts up to "
                + history.plan().zxid();
        if (!position.equals(acceptLossAfter)) {
            throw new DataDirectoryException(
                    loss + ". Use another node's directory, or a backup. To accept the loss, pass " + position
                            + " as acceptLossAfter to Backups.salvage");
        }
        OfflineReplay.LOG.warn(loss);
        database.freeze();
        return new ReplayStart(history, position, null, true);
    }

    /** Returns the newest history that needs no database, or whose checkpoint this database has reached. */
    private static @Nullable StoredHistory olderHistory(StoredHistory history, Zxid position, Zxid end)
            throws IOException {
        UUID folder = Objects.requireNonNull(history.checkpoint()).folder();
        for (StoredHistory older = history.previous(end); older != null; older = older.previous(end)) {
            Checkpoint checkpoint = older.checkpoint();
            if (checkpoint == null
                    || (checkpoint.folder().equals(folder)
                            && !Objects.requireNonNull(older.snapshot()).zxid().isAfter(position))) {
                return older;
            }
        }
        return null;
    }

    /**
     * Returns the log from the database to the checkpoint, or null if it is purged or its effect is uncertain.
     *
     * <p>The log outlives the snapshots, which hold the peer table. No request is logged twice (rule A5), so each peer's first record
     * shows its entry. A trial must confirm this by reaching the checkpoint's table without dropping a record.
     */
    private static @Nullable StoredHistory missedLog(StoredHistory history, Place position, int mount)
            throws IOException {
        SnapshotHeader checkpoint = Objects.requireNonNull(history.snapshot());
        StoredHistory log = logAfter(history, position, List.of());
        if (log == null) {
            return null;
        }
        Map<Integer, PeerEntry> peers = new TreeMap<>();
        BootId unknown = new BootId(new UUID(0, 0));
        log.readLog(batch -> batch.forEach(record -> {
            if (record.sequence() > 0 && !record.zxid().isAfter(checkpoint.zxid())) {
                peers.computeIfAbsent(
                        record.peer(),
                        id -> new PeerEntry(
                                PeerId.of(id), new Zxid(record.incarnation()), unknown, record.sequence() - 1));
            }
        }));
        StoredHistory missed = Objects.requireNonNull(logAfter(history, position, List.copyOf(peers.values())));
        List<ByteBuffer> activations = new ArrayList<>();
        Applier trial = OfflineReplay.readLog(
                missed,
                checkpoint.zxid(),
                (id, transaction) -> {
                    if (id == MountVersion.ACTIVATION_MOUNT) {
                        activations.add(ByteBuffer.wrap(new StoredTransaction(id, transaction).payload()));
                    }
                },
                _ -> {});
        for (ByteBuffer activation : activations) {
            if (MountVersion.decode(activation).id() == mount) {
                return null; // The earlier commands ran at a version that no snapshot records.
            }
        }
        boolean confirmed = Objects.requireNonNull(trial.snapshotHeader()).peers().stream()
                .allMatch(reached -> checkpoint.peers().stream()
                        .anyMatch(stored -> stored.incarnation().equals(reached.incarnation())
                                && stored.lastSequence() == reached.lastSequence()));
        return confirmed && trial.dropped() == 0 ? missed : null;
    }

    private static @Nullable StoredHistory logAfter(StoredHistory history, Place position, List<PeerEntry> peers)
            throws IOException {
        SnapshotHeader checkpoint = Objects.requireNonNull(history.snapshot());
        EpochEnds ends = EpochEnds.of(position.zxid(), position.leadership());
        return history.logAfter(
                new SnapshotHeader(position.zxid(), ends, checkpoint.configurations(), peers), checkpoint.zxid());
    }
}
