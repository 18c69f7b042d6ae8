package io.zab.storage;

import io.zab.PeerId;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.Promise;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The first data directory of a cluster that is restored from a backup. It holds the backup's state, an empty log, an
 * empty peer table and a sealed configuration whose only voter is {@code peer}.
 *
 * @param epoch the accepted epoch, which every epoch of the new cluster exceeds
 */
public record RestoredDirectory(String cluster, PeerId peer, FormationId clusterId, StorageId storage, long epoch) {
    private static final String LOCK = "LOCK";
    private static final List<String> FOLDERS = List.of(SegmentName.FOLDER, Snapshots.FOLDER, Checkpoint.STATE_FOLDER);

    /**
     * Checks that a directory is missing or empty. It may be a new volume, or have volumes for its folders.
     *
     * @throws ZabException if it is not
     */
    public static void requireUnused(Path directory) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS) && !isEmpty(directory, true)) {
            throw new ZabException(directory + " already exists and is not an empty directory. Restore into a new"
                    + " directory, or stop the node that uses this one and move it aside");
        }
    }

    private static boolean isEmpty(Path directory, boolean top) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                boolean ignored = name.equals("lost+found")
                        || (top && (name.equals(LOCK) || (FOLDERS.contains(name) && isEmpty(entry, false))));
                if (!ignored) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Creates the directory. After an I/O error, it deletes what it has written. */
    public void create(Path directory, Backup backup) throws IOException {
        try (FileDisk disk = new FileDisk(directory)) {
            disk.lock("a restore in process " + ProcessHandle.current().pid());
            // A node may have used the directory since the caller checked it.
            requireUnused(directory);
            try {
                write(disk, backup);
            } catch (IOException e) {
                undo(disk, backup.header().zxid(), e);
                throw e;
            }
        }
    }

    /**
     * Writes {@code meta} first and {@code identity} last. A start in between finds an accepted epoch but no identity,
     * so it quarantines the files, and does not take the directory for a new one that may bootstrap an empty cluster.
     */
    void write(Disk disk, Backup backup) throws IOException {
        Zxid zxid = backup.header().zxid();
        Meta meta = new Meta(1, new Promise(epoch, peer), 1, zxid, zxid, zxid, zxid, Zxid.NONE, SegmentName.NO_SALT);
        try (DiskFile file = disk.open(MetaFile.NAME, true)) {
            MetaFile.write(file, meta);
            MetaFile.write(file, meta.withBound(zxid));
        }
        disk.syncDirectory("");
        disk.createFolder(SegmentName.FOLDER);
        disk.createFolder(Snapshots.FOLDER);
        disk.syncDirectory("");
        try (DiskFile segment = disk.open(segmentPath(zxid), true)) {
            segment.sync();
        }
        disk.syncDirectory(SegmentName.FOLDER);
        SnapshotOutput snapshot =
                new SnapshotOutput(disk, Snapshots.path(zxid), header(backup.header()), backup.format());
        snapshot.syncRarely();
        try (InputStream state = backup.state()) {
            state.transferTo(snapshot);
            snapshot.close();
        } finally {
            snapshot.abandon();
        }
        new Identity(cluster, peer, storage, 0).write(disk);
    }

    private static String segmentPath(Zxid zxid) {
        return new SegmentName(zxid, 1).path();
    }

    private SnapshotHeader header(SnapshotHeader old) {
        SortedMap<PeerId, StorageId> voters = new TreeMap<>();
        voters.put(peer, storage);
        int payloadBytesMax = old.configurations().getLast().configuration().payloadBytesMax();
        Configuration configuration = new Configuration(clusterId, voters, payloadBytesMax);
        return new SnapshotHeader(
                old.zxid(),
                EpochEnds.of(old.zxid(), old.ends().leadership()),
                List.of(new ConfigurationEntry(old.zxid(), configuration, old.zxid())),
                List.of());
    }

    /** Deletes the files in the reverse order of {@link #write}. */
    static void undo(Disk disk, Zxid zxid, IOException because) {
        try {
            for (String name : List.of(
                    Identity.NAME, Identity.TEMPORARY, Snapshots.path(zxid), segmentPath(zxid), MetaFile.NAME)) {
                disk.delete(name);
            }
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }
}
