package io.zab;

import io.zab.runtime.backup.BackupRestore;
import io.zab.runtime.backup.FirstBackup;
import io.zab.runtime.backup.MountLoader;
import io.zab.runtime.backup.Salvage;
import io.zab.runtime.mount.MountSpec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates, verifies, salvages and restores backups without a running node. {@link ClusterAdmin#backup} writes one online.
 *
 * <p>A backup is one file with the state of the state machine and of all mounts at one zxid. {@link #verify}, {@link #load} and
 * {@link #restore} also take a cluster's folder of scheduled backups, and include its copied log. All methods block. They
 * throw {@link ZabException} for an unusable file or directory, and have then written nothing.
 */
public final class Backups {
    private Backups() {}

    /**
     * Writes a backup of existing data, which {@link #restore} turns into the first state of a cluster. Other mounts start empty.
     * {@link #load} checks that the state machine can read it.
     *
     * @param mount gives its id, name and version, checks a folder of files, and can still start a node. That version is active from the start
     * @param state what the mount's {@code restore} reads, such as {@link DatabaseFiles#ofClosed}. It is written on the calling thread
     * @param file the file to create; it must not exist
     * @return the zxid with which to confirm the restore
     * @throws ZabException if the file exists or cannot be written, or the snapshot throws
     */
    public static Zxid create(Mount<?, ?, ?> mount, Snapshot state, Path file) {
        Objects.requireNonNull(mount, "mount");
        Path source = sourceOf(state);
        if (state instanceof DatabaseFiles files
                && files.isOfClosed()
                && mount.isUnused()
                && mount.machine() instanceof OnDiskState store) {
            FirstBackup.checkSource(
                    mount.machine(), store, files, files.source(), Objects.requireNonNull(file, "file"));
        }
        Snapshot adopted =
                mount.machine() instanceof VersionedSchema schema ? schema.adoptSchema(mount.version(), state) : state;
        return FirstBackup.create(mount, adopted, source, Objects.requireNonNull(file, "file"));
    }

    /** Like {@link #create(Mount, Snapshot, Path)}, for the state of {@link ZabNodeBuilder#stateMachine}. */
    public static Zxid create(Snapshot state, Path file) {
        return FirstBackup.create(null, state, sourceOf(state), Objects.requireNonNull(file, "file"));
    }

    private static @Nullable Path sourceOf(Snapshot state) {
        return Objects.requireNonNull(state, "state") instanceof DatabaseFiles files ? files.source() : null;
    }

    /**
     * Reads a backup and verifies all its checksums.
     *
     * @return the zxid up to which the backup holds the state
     * @throws ZabException if the file is missing, corrupt, truncated or another kind of file, or has a newer format
     */
    public static Zxid verify(Path file) {
        return BackupRestore.verify(Objects.requireNonNull(file, "file"));
    }

    /** Like {@link #salvage(Path, StateMachine, List, Path)}, for a node without mounts. */
    public static Zxid salvage(Path dataDir, StateMachine empty, Path file) {
        return salvage(dataDir, Objects.requireNonNull(empty, "empty"), List.of(), file);
    }

    /**
     * Writes a backup from the data directory of a stopped node, without changing the directory. Use it when a majority
     * of the directories is lost for good.
     *
     * <p>It replays the snapshot and the whole log into the given state machines, on the calling thread. The backup
     * therefore holds every write that this node stored, including any that were never acknowledged. It lacks
     * acknowledged writes that only other nodes stored.
     *
     * <p>An {@link OnDiskState} gets a copy of its database in a temporary folder beside {@code file}. If the database is
     * older than its checkpoint, missing or cannot be opened, the salvage replays what it lacks, provided that the log reaches back.
     *
     * <p>A database that lacks commands is salvaged without loss in these cases:
     *
     * <ul>
     *   <li>It is older than the checkpoint, and the directory has the log since its bookmark. If the mount's version
     *       has risen since then, the directory must also have a snapshot from before the bookmark.
     *   <li>It is missing, empty or another node's, or cannot be opened, and the directory has the whole log, or a
     *       snapshot with a full copy and the log after it. The salvage then builds a new database.
     * </ul>
     *
     * @param dataDir the directory of a voter or an observer
     * @param empty a new instance of the node's state machine, or null if the node had only mounts
     * @param mounts a new instance of each of the node's mounts; no node can be started with them afterwards
     * @param file the file to create, outside the directory; it must not exist
     * @return the zxid up to which the backup holds the state
     * @throws DataDirectoryException if the directory is in use, holds no cluster's history, or is corrupt; the message
     *     then states what {@link #salvage(Path, StateMachine, List, Path, Zxid)} would lose
     * @throws ZabException if the file exists, or a state machine is missing or throws
     * @throws IllegalArgumentException if a mount has been used, or two have the same id
     */
    public static Zxid salvage(
            Path dataDir, @Nullable StateMachine empty, List<? extends Mount<?, ?, ?>> mounts, Path file) {
        return runSalvage(dataDir, empty, mounts, file, null);
    }

    /**
     * Reads the data directory of a stopped node and returns what a salvage would keep and lose. It changes nothing.
     *
     * <p>A salvage of a corrupt directory keeps the following, by what is corrupt or missing:
     *
     * <ul>
     *   <li><b>A log record or segment.</b> Everything before the corruption. If the snapshot already includes the
     *       corrupt part, the backup also holds the records after it.
     *   <li><b>The newest snapshot.</b> The older snapshot, and the log after it if that has not been deleted yet.
     *   <li><b>{@code meta} or {@code identity}.</b> The snapshot and the whole log.
     *   <li><b>Every snapshot, and the start of the log.</b> Nothing. Use another directory or a backup.
     * </ul>
     *
     * @throws DataDirectoryException if the directory is in use, or holds no readable history of a cluster
     */
    public static SalvagePlan planSalvage(Path dataDir) {
        return Salvage.plan(Objects.requireNonNull(dataDir, "dataDir"));
    }

    /**
     * Returns what {@link #salvageUpTo(Path, SalvagePlan, Path)} would keep and lose. It changes nothing.
     *
     * @param upTo the last record to keep. One before the newest snapshot needs an older snapshot and the log after it
     * @throws ZabException if the directory is in use, or does not hold the history up to that record
     */
    public static SalvagePlan planSalvage(Path dataDir, Zxid upTo) {
        return Salvage.plan(Objects.requireNonNull(dataDir, "dataDir"), Objects.requireNonNull(upTo, "upTo"));
    }

    /**
     * Like {@link #salvage(Path, StateMachine, List, Path)}, but also salvages a corrupt directory, up to the corruption.
     * <b>Everything after {@code acceptLossAfter} is lost, including acknowledged writes.</b>
     *
     * <p>The backup holds the newest intact snapshot and the log records that follow it without a gap. It also records
     * the highest epoch that the directory shows, so that {@link #restore} does not repeat the fencing tokens of the
     * lost records.
     *
     * <p>If an {@link OnDiskState} lacks commands that can no longer be replayed, the refusal names its position. With that as the
     * confirmation, only the database ends there, and the other mounts keep their later writes. A plan does not check the database.
     *
     * @param acceptLossAfter the zxid of {@link #planSalvage}, as a confirmation of {@link SalvagePlan#describeLoss()}
     * @throws DataDirectoryException also if the salvage would not end at {@code acceptLossAfter}
     */
    public static Zxid salvage(
            Path dataDir,
            @Nullable StateMachine empty,
            List<? extends Mount<?, ?, ?>> mounts,
            Path file,
            Zxid acceptLossAfter) {
        return runSalvage(dataDir, empty, mounts, file, Objects.requireNonNull(acceptLossAfter, "acceptLossAfter"));
    }

    /**
     * Reads one transaction from the log of a stopped node, such as one that makes {@code apply} throw. It changes
     * nothing.
     *
     * @throws ZabException if the directory is in use, or its log has no transaction at {@code zxid}
     */
    public static StoredTransaction readRecord(Path dataDir, Zxid zxid) {
        return Salvage.readRecord(Objects.requireNonNull(dataDir, "dataDir"), Objects.requireNonNull(zxid, "zxid"));
    }

    /**
     * Writes a backup that ends at an earlier record, without changing the directory. <b>Everything after that record is
     * lost, including acknowledged writes.</b>
     *
     * <p>It needs no state machine. The backup holds a snapshot and the transactions after it, which the restored nodes
     * apply as they would after a restart. Keep the directory until they are ready.
     *
     * @param accepted the result of {@link #planSalvage(Path, Zxid)}, as a confirmation of
     *     {@link SalvagePlan#describeLoss()}
     * @param file the file to create, outside the directory; it must not exist
     * @throws DataDirectoryException if the directory is in use, or no longer matches the plan
     */
    public static void salvageUpTo(Path dataDir, SalvagePlan accepted, Path file) {
        Salvage.runUpTo(
                Objects.requireNonNull(dataDir, "dataDir"),
                Objects.requireNonNull(accepted, "accepted"),
                Objects.requireNonNull(file, "file"));
    }

    /**
     * Like {@link #salvageUpTo(Path, SalvagePlan, Path)}, but replays the history into state machines. A directory with an
     * {@link OnDiskState} needs this. The salvage cannot end before the last commit of its database, which never includes a
     * command that threw.
     *
     * @param empty a new instance of the node's state machine, or null if the node had only mounts
     * @param mounts a new instance of each of the node's mounts
     */
    public static void salvageUpTo(
            Path dataDir,
            @Nullable StateMachine empty,
            List<? extends Mount<?, ?, ?>> mounts,
            SalvagePlan accepted,
            Path file) {
        Salvage.runUpTo(
                Objects.requireNonNull(dataDir, "dataDir"),
                empty,
                specsOf(mounts),
                Objects.requireNonNull(accepted, "accepted"),
                Objects.requireNonNull(file, "file"),
                versions -> mounts.forEach(mount -> mount.markSalvaged(versions)));
    }

    private static Zxid runSalvage(
            Path dataDir,
            @Nullable StateMachine empty,
            List<? extends Mount<?, ?, ?>> mounts,
            Path file,
            @Nullable Zxid acceptLossAfter) {
        Objects.requireNonNull(dataDir, "dataDir");
        Objects.requireNonNull(file, "file");
        return Salvage.run(
                dataDir,
                empty,
                specsOf(mounts),
                file,
                acceptLossAfter,
                versions -> mounts.forEach(mount -> mount.markSalvaged(versions)));
    }

    /**
     * Fills one mount's state machine from a backup, a cluster's folder of backups, or the data directory of a stopped node. It skips the other state
     * machines, and leaves the source unchanged. An {@link OnDiskState} stays open in a temporary folder, and the caller must close it.
     *
     * <p>It replays a directory's whole log, including writes that were never acknowledged. Unlike a salvage, it refuses a directory
     * that was rolled back. Both refuse that of a node that is out of service because its state differed from the others'.
     *
     * @param mount a new instance; no node can be started with it afterwards
     * @return the zxid up to which the state machine holds the state
     * @throws ZabException if the source is in use, corrupt or incomplete, or lacks the mount
     */
    public static Zxid load(Path source, Mount<?, ?, ?> mount) {
        Objects.requireNonNull(source, "source");
        MountSpec spec = specsOf(List.of(mount)).getFirst();
        return MountLoader.load(source, spec, mount::markSalvaged);
    }

    /**
     * Like {@link #load(Path, Mount)}, but reads a cluster's folder of continuous backups up to the first record whose leader time is
     * after {@code at}.
     *
     * @throws ZabException if the files do not cover that time; the message names the periods that they cover
     */
    public static Zxid load(Path folder, Mount<?, ?, ?> mount, Instant at) {
        Objects.requireNonNull(folder, "folder");
        MountSpec spec = specsOf(List.of(mount)).getFirst();
        return MountLoader.load(folder, Objects.requireNonNull(at, "at"), spec, mount::markSalvaged);
    }

    /** Like {@link #load(Path, Mount, Instant)}, up to and including the record {@code at}. */
    public static Zxid load(Path folder, Mount<?, ?, ?> mount, Zxid at) {
        Objects.requireNonNull(folder, "folder");
        MountSpec spec = specsOf(List.of(mount)).getFirst();
        return MountLoader.load(folder, Objects.requireNonNull(at, "at"), spec, mount::markSalvaged);
    }

    private static List<MountSpec> specsOf(List<? extends Mount<?, ?, ?>> mounts) {
        List<MountSpec> specs = new ArrayList<>();
        for (Mount<?, ?, ?> mount : mounts) {
            if (mount.isAttached() || specs.stream().anyMatch(other -> other.id() == mount.id())) {
                throw new IllegalArgumentException(
                        mount + " has been used, or has the id of another mount. Pass one new instance of each mount");
            }
            specs.add(new MountSpec(
                    mount.id(),
                    mount.name(),
                    mount.version(),
                    mount.codec(),
                    mount.machine(),
                    mount.listener(),
                    mount.hasListener(),
                    mount::attach));
        }
        return specs;
    }

    /** Returns the statement of what a restore of the backup at {@code zxid} loses, to show before it is confirmed. */
    public static String describeLoss(Zxid zxid) {
        return BackupRestore.describeLoss(Objects.requireNonNull(zxid, "zxid"));
    }

    /**
     * Creates the first data directory of a new cluster from a backup. <b>Everything after the backup is lost, including
     * acknowledged writes.</b> Stop every node of the old cluster first.
     *
     * <p>Restore on one node only, which is then the only voter. Start it with the old cluster's state machines,
     * and without {@link ZabNodeBuilder#fixedVoters()}. Start the other nodes with empty directories, and
     * {@linkplain ClusterAdmin#change add them}. Nodes that have a directory of the old cluster are refused.
     *
     * <p>All epochs of the new cluster exceed the returned epoch. That is the higher of {@code epochAbove} and the number
     * of 10-second intervals since 2025-01-01 UTC. If the clock decides, this method waits up to 10 seconds for the next
     * interval, so that successive restores differ. New zxids and fencing tokens thus exceed all earlier ones, if the
     * clock is right and elections averaged fewer than one per interval. Pass {@code epochAbove} if in doubt, and
     * whenever an earlier restore was given one that was ahead of the clock.
     *
     * <p>The clock must exceed the backup's epoch by 1,000 intervals. It does not if it is far behind, or for about three
     * hours after the backup's cluster was itself restored. {@code epochAbove} is then required, and must be at least the
     * backup's epoch. For a salvage that lost records, that is {@link SalvagePlan#highestEpoch()}.
     *
     * <p>The new zxids exceed 2<sup>53</sup>, so a system that stores them as floating-point numbers rounds them.
     *
     * <p>If the process crashes during a restore, delete the directory and repeat the restore.
     *
     * <p>A node that is started on the directory of a crashed restore quarantines its files and does not serve. Other
     * mistakes have these results:
     *
     * <ul>
     *   <li><b>A backup was restored on several nodes that list and reach each other.</b> Each restore creates a
     *       different cluster, and only one serves. {@code zab status} on the others says why. Stop those, move their
     *       directories away, and start them with empty ones.
     *   <li><b>Nodes in the restored node's list still serve the old cluster.</b> The restored node waits, and
     *       {@code zab status} names them. Under a new name it serves once they have stopped; under the old name,
     *       restart it then. It cannot detect nodes that it does not reach, that have another key, or that run under
     *       the old name on a shared port.
     * </ul>
     *
     * @param file the backup, or a cluster's folder, which is restored to its end. Neither is changed
     * @param dataDir a missing or empty directory
     * @param cluster the new cluster's name; preferably not the old one's
     * @param id the restored node's id
     * @param acceptLossAfter the backup's zxid, as a confirmation of {@link #describeLoss}; see {@link #verify}
     * @param epochAbove the highest epoch that any earlier cluster is known to have used, or 0
     * @return the epoch that every epoch of the new cluster exceeds
     * @throws ZabException if the backup is unusable, the directory is not empty, the confirmation differs from the
     *     backup's zxid, {@code epochAbove} is required but too low, or the epoch would exceed 2<sup>28</sup>
     * @throws IllegalArgumentException if the name or id is invalid, or {@code epochAbove} is negative
     */
    public static long restore(Path file, Path dataDir, String cluster, int id, Zxid acceptLossAfter, long epochAbove) {
        Objects.requireNonNull(file, "file");
        Objects.requireNonNull(dataDir, "dataDir");
        Objects.requireNonNull(acceptLossAfter, "acceptLossAfter");
        return BackupRestore.restore(file, dataDir, cluster, PeerId.of(id), acceptLossAfter, epochAbove);
    }
}
