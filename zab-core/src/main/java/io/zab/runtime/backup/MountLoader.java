package io.zab.runtime.backup;

import io.zab.DataDirectoryException;
import io.zab.SalvagePlan;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.runtime.continuous.ClusterFiles;
import io.zab.runtime.continuous.Moment;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.SkippedState;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.mount.UnnamedMachine;
import io.zab.runtime.ondisk.OnDiskMachine;
import io.zab.storage.Backup;
import io.zab.storage.Checkpoint;
import io.zab.storage.StoredHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Implements {@link io.zab.Backups#load}. */
public final class MountLoader {
    private final MountTable machines;
    private final MountSpec mount;
    private final @Nullable OnDiskMachine onDisk;
    private final Path source;
    private final OfflineReplay replay;
    private volatile int activeVersion;

    private MountLoader(Path source, MountSpec mount) {
        this.source = source;
        this.mount = mount;
        this.onDisk = OnDiskMachine.among(null, List.of(mount));
        UnnamedMachine none = new UnnamedMachine(null, false, new SkippedState(() -> true, _ -> {}));
        this.machines = new MountTable(List.of(mount), none, active -> {
            if (active.id() == mount.id()) {
                activeVersion = active.version();
            }
        });
        this.replay = new OfflineReplay(machines, (_, thrown, _) -> explain(thrown));
    }

    public static Zxid load(Path source, MountSpec mount, Consumer<IntUnaryOperator> beforeReplay) {
        return load(source, Moment.END, mount, beforeReplay);
    }

    public static Zxid load(Path source, Instant at, MountSpec mount, Consumer<IntUnaryOperator> beforeReplay) {
        return load(source, new Moment.AtTime(at), mount, beforeReplay);
    }

    public static Zxid load(Path source, Zxid at, MountSpec mount, Consumer<IntUnaryOperator> beforeReplay) {
        return load(source, new Moment.AtZxid(at), mount, beforeReplay);
    }

    private static Zxid load(Path source, Moment moment, MountSpec mount, Consumer<IntUnaryOperator> beforeReplay) {
        FolderBackup.requireFolder(source, moment);
        MountLoader loader = new MountLoader(source, mount);
        beforeReplay.accept(_ -> loader.activeVersion);
        try {
            Zxid zxid = isDataDirectory(source, moment)
                    ? OfflineReplay.read(source, "a reader", loader::readHistory)
                    : loader.readBackup(moment);
            if (loader.activeVersion == 0) {
                throw new ZabException(
                        source + " has no data of " + mount.descriptor().label()
                                + (moment instanceof Moment.End
                                        ? ". Check the path"
                                        : " at " + moment + ". Check the path and the moment"));
            }
            return zxid;
        } catch (IOException | RuntimeException e) {
            // After a success, the database stays open for the caller.
            throw loader.closeAfter(loader.explain(e));
        }
    }

    /** A data directory may have lost the files that mark it, so only backups prove that a folder is none. */
    private static boolean isDataDirectory(Path source, Moment moment) throws IOException {
        return moment instanceof Moment.End
                && Files.isDirectory(source)
                && (!FolderBackup.isFolder(source) || !ClusterFiles.hasAny(source));
    }

    private Zxid readBackup(Moment moment) throws IOException {
        try (BackupSource opened = BackupSource.open(source, moment)) {
            opened.logNotes();
            Backup backup = opened.backup();
            if (onDisk != null) {
                replay.attach(onDisk, null).openEmpty();
            }
            replay.restore(backup.header().zxid(), backup.format(), backup::state);
            machines.database().endRestore(backup.header().place());
            return backup.header().zxid();
        }
    }

    private Zxid readHistory(StoredHistory history) throws IOException {
        OfflineReplay.requireSameLayouts(history, List.of(mount));
        SalvagePlan plan = history.plan();
        String loss = plan.needsConfirmation() ? plan.describeLoss() : history.rollback();
        if (loss != null) {
            throw new DataDirectoryException(
                    source + " lacks writes. Use another node's directory, or salvage this one first: " + loss);
        }
        if (history.isIncomplete()) {
            throw new DataDirectoryException("The directory is that of an observer that skips data. Use a voter's");
        }
        OfflineReplay.requireInService(source);
        Checkpoint checkpoint = history.checkpoint();
        if (onDisk == null && checkpoint != null && checkpoint.mount() == mount.id()) {
            throw new DataDirectoryException(
                    "In " + source + ", " + OnDiskMachine.mismatch(checkpoint, null) + ". Load a backup instead");
        }
        ReplayStart start = onDisk == null
                ? ReplayStart.withoutDatabase(history)
                : ReplayStart.open(replay.attach(onDisk, null), source, history, plan.zxid(), null);
        if (start.position().isAfter(plan.zxid())) {
            throw new DataDirectoryException(
                    "The database in " + source + " is ahead of the log. Salvage the directory first");
        }
        replay.replay(start, plan.zxid());
        machines.database().commit();
        return plan.zxid();
    }

    private RuntimeException explain(Exception e) {
        if (e instanceof StateMachineFailure failure) {
            return new ZabException("Cannot read " + source + ": " + failure.offlineMessage(), e);
        }
        return e instanceof RuntimeException own && !(e instanceof UncheckedIOException)
                ? own
                : new ZabException("Cannot read " + source + ": " + e, e);
    }

    private RuntimeException closeAfter(RuntimeException failure) {
        try {
            replay.close();
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }
}
