package io.zab.runtime.backup;

import static io.zab.runtime.backup.OfflineReplay.LOG;

import io.zab.DataDirectoryException;
import io.zab.SalvagePlan;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.StoredTransaction;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.ondisk.OnDiskMachine;
import io.zab.storage.BackupFile;
import io.zab.storage.StoredHistory;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Replays a stopped node's snapshot and log into empty state machines, and writes the result as a backup. */
public final class Salvage {
    private static final String REBUILD =
            " If a database is corrupt, move its folder out of \"state\", and the salvage tries to rebuild it from the log.";

    private final Path directory;
    private final MountTable machines;
    private final @Nullable OnDiskMachine onDisk;
    private final SalvagePlan plan;
    private final Zxid last;

    private Salvage(Path directory, SalvagePlan plan, Machines given) {
        this.plan = plan;
        this.last = plan.zxid();
        this.directory = directory;
        this.onDisk = OnDiskMachine.among(given.application, given.mounts);
        Map<Integer, Integer> versions = new ConcurrentHashMap<>();
        given.beforeReplay.accept(id -> versions.getOrDefault(id, 0));
        this.machines =
                new MountTable(given.application, given.mounts, active -> versions.put(active.id(), active.version()));
    }

    /**
     * The application's new state machines.
     *
     * @param beforeReplay runs before they are first used, and receives the active version by mount id
     */
    private record Machines(
            @Nullable StateMachine application, List<MountSpec> mounts, Consumer<IntUnaryOperator> beforeReplay) {}

    /** Implements {@link io.zab.Backups#planSalvage}. */
    public static SalvagePlan plan(Path directory) {
        return read(directory, StoredHistory::plan);
    }

    public static SalvagePlan plan(Path directory, Zxid upTo) {
        return read(directory, history -> new PartialHistory(history, upTo).plan());
    }

    public static StoredTransaction readRecord(Path directory, Zxid zxid) {
        return read(directory, history -> PartialHistory.read(history, zxid));
    }

    /** Implements {@link io.zab.Backups#salvageUpTo}. */
    public static void runUpTo(Path directory, SalvagePlan accepted, Path file) {
        salvage(directory, file, (history, target) -> {
            PartialHistory part = acceptedPart(directory, history, accepted);
            if (part.history().checkpoint() != null) {
                throw new DataDirectoryException(
                        directory
                                + " was not salvaged: its state is in a database, which only the application can read. Call Backups.salvageUpTo with its state machines");
            }
            part.write(target);
            target.publish();
            LOG.warn("salvaged {}: {}", directory, accepted.describeLoss());
            return accepted.zxid();
        });
    }

    /** Like the other {@code runUpTo}, but replays the history into state machines. */
    public static void runUpTo(
            Path directory,
            @Nullable StateMachine application,
            List<MountSpec> mounts,
            SalvagePlan accepted,
            Path file,
            Consumer<IntUnaryOperator> beforeReplay) {
        salvage(directory, file, (history, target) -> {
            OfflineReplay.requireSameLayouts(history, mounts);
            PartialHistory part = acceptedPart(directory, history, accepted);
            return new Salvage(directory, accepted, new Machines(application, mounts, beforeReplay))
                    .write(part.history(), part.header(), null, target, database -> {
                        throw new DataDirectoryException(
                                directory + " was not salvaged: its database already holds the commands up to "
                                        + database + ", so a salvage cannot end at " + accepted.zxid() + ". End at "
                                        + database + " or later, or use a backup");
                    });
        });
    }

    private static PartialHistory acceptedPart(Path directory, StoredHistory history, SalvagePlan accepted)
            throws IOException {
        PartialHistory part = new PartialHistory(history, accepted.zxid());
        if (!part.plan().equals(accepted)) {
            throw new DataDirectoryException(directory + " was not salvaged, because it does not match the accepted"
                    + " plan. " + part.plan().describeLoss() + " To accept this, plan the salvage again");
        }
        return part;
    }

    private interface BackupWriter {
        Zxid write(StoredHistory history, NewFile target) throws IOException;
    }

    private static <T> T read(Path directory, OfflineReplay.Query<T> query) {
        try {
            return OfflineReplay.read(directory, "a salvage", query);
        } catch (IOException e) {
            throw new ZabException("Cannot read " + directory + ": " + e + ". Check the disk and permissions", e);
        }
    }

    /**
     * Implements {@link io.zab.Backups#salvage}.
     *
     * @param beforeReplay runs before the state machines are first used, and receives the active version by mount id
     */
    public static Zxid run(
            Path directory,
            @Nullable StateMachine application,
            List<MountSpec> mounts,
            Path file,
            @Nullable Zxid acceptLossAfter,
            Consumer<IntUnaryOperator> beforeReplay) {
        return salvage(directory, file, (history, target) -> {
            OfflineReplay.requireSameLayouts(history, mounts);
            SalvagePlan plan = history.plan();
            // A confirmation may name the database's position, so it is checked once that is open.
            if (acceptLossAfter == null) {
                requireConfirmed(directory, history, null);
            }
            return new Salvage(directory, plan, new Machines(application, mounts, beforeReplay))
                    .write(history, null, acceptLossAfter, target, database -> {
                        String gap = "the database holds the commands up to " + database
                                + ", but the log and the other mounts end at " + plan.zxid();
                        if (acceptLossAfter == null) {
                            throw new DataDirectoryException(directory + " was not salvaged: " + gap
                                    + ". To accept this, pass " + plan.zxid() + " as acceptLossAfter");
                        }
                        LOG.warn("{}: {}", directory, gap);
                    });
        });
    }

    private static Zxid salvage(Path directory, Path file, BackupWriter writer) {
        try {
            return OfflineReplay.read(directory, "a salvage", history -> {
                requireOutside(directory, file);
                OfflineReplay.requireInService(directory);
                String rollback = history.rollback();
                if (rollback != null) {
                    LOG.warn("{}: {}. Prefer another node's directory if one has survived", directory, rollback);
                }
                try (NewFile target = NewFile.create(file)) {
                    return writer.write(history, target);
                }
            });
        } catch (IOException e) {
            throw new ZabException(
                    "Cannot salvage " + directory + " into " + file + ": " + e
                            + ". Check the disks, permissions and free space. The directory is unchanged",
                    e);
        }
    }

    private static void requireConfirmed(Path directory, StoredHistory history, @Nullable Zxid acceptLossAfter)
            throws IOException {
        SalvagePlan plan = history.plan();
        if (acceptLossAfter == null ? !plan.needsConfirmation() : acceptLossAfter.equals(plan.zxid())) {
            return;
        }
        throw new DataDirectoryException(directory + " was not salvaged"
                + (acceptLossAfter == null ? ": " : ", because the confirmation is " + acceptLossAfter + ": ")
                + plan.describeLoss()
                + (history.checkpoint() == null
                        ? ""
                        : " Only the database keeps the later commands that it holds, so it may be ahead of the other mounts.")
                + " To accept this, pass " + plan.zxid() + " as acceptLossAfter");
    }

    private static void requireOutside(Path directory, Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null && Files.isDirectory(parent) && parent.toRealPath().startsWith(directory.toRealPath())) {
            throw new ZabException(
                    file + " is inside " + directory + ", which a salvage never changes. Choose a file elsewhere");
        }
    }

    /**
     * Replays the history and writes the backup.
     *
     * @param cut the header if the salvage ends before the log does
     * @param ifAhead receives the database's position if that is after the end
     */
    private Zxid write(
            StoredHistory history,
            @Nullable SnapshotHeader cut,
            @Nullable Zxid acceptLossAfter,
            NewFile target,
            Consumer<Zxid> ifAhead)
            throws IOException {
        String mismatch = OnDiskMachine.mismatch(history.checkpoint(), onDisk);
        if (mismatch != null) {
            throw new DataDirectoryException(directory + " was not salvaged: " + mismatch
                    + ". Call Backups.salvage with the application's state machines");
        }
        // The lost records may have issued fencing tokens in later epochs, which a restore must exceed.
        long highestEpoch = plan.needsConfirmation() ? plan.highestEpoch() : 0;
        try (OfflineReplay replay = new OfflineReplay(machines, this::failed)) {
            ReplayStart start = onDisk == null
                    ? ReplayStart.withoutDatabase(history)
                    : ReplayStart.open(
                            replay.attach(onDisk, target.directory()), directory, history, last, acceptLossAfter);
            if (acceptLossAfter != null && !start.lossy()) {
                requireConfirmed(directory, history, acceptLossAfter);
            }
            Zxid position = start.position();
            if (position.isAfter(last)) {
                ifAhead.accept(position);
            }
            SnapshotHeader reached = replay.replay(start, last).snapshotHeader();
            SnapshotHeader header = cut != null ? cut : Objects.requireNonNull(reached, "the history has no seal");
            return publish(header, Math.max(highestEpoch, position.epoch()), target);
        } catch (UncheckedIOException e) {
            throw failed("commit", e, "");
        }
    }

    private Zxid publish(SnapshotHeader header, long highestEpoch, NewFile target) throws IOException {
        try (OpenViews.Group views = machines.views().newGroup()) {
            Snapshot view = Objects.requireNonNull(machines.snapshot(views), "snapshot returned null");
            BackupFile.write(target, header, machines.snapshotFormat(), highestEpoch, view, () -> {}, () -> {});
        } catch (RuntimeException e) {
            throw failed("write their snapshot", e, "");
        }
        target.publish();
        if (plan.needsConfirmation()) {
            LOG.warn("salvaged {}: {}", directory, plan.describeLoss());
        }
        return header.zxid();
    }

    private ZabException failed(String action, Exception thrown, String lastResort) {
        // The message of a StateMachineFailure gives a remedy for a running node.
        Throwable cause =
                thrown instanceof StateMachineFailure && thrown.getCause() != null ? thrown.getCause() : thrown;
        return new ZabException(
                "Cannot salvage " + directory + ": the state machines could not " + action + ": " + cause
                        + ". Pass new instances of the state machine and of all mounts that the node ran with. Without"
                        + " their code, \"zab salvage --up-to " + last + "\" keeps the whole history."
                        + (onDisk == null ? "" : REBUILD) + " The directory is unchanged" + lastResort,
                cause);
    }
}
