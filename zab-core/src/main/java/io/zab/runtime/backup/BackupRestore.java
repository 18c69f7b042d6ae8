package io.zab.runtime.backup;

import io.zab.PeerId;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.StorageId;
import io.zab.runtime.continuous.Moment;
import io.zab.storage.Backup;
import io.zab.storage.RestoredDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies and restores backups for {@link io.zab.Backups}. */
public final class BackupRestore {
    private static final Logger LOG = LoggerFactory.getLogger("io.zab.Backups");

    /** The first node of the new cluster. */
    public record Target(Path directory, String cluster, PeerId peer, long epochAbove) {
        public Target {
            if (!cluster.matches("[A-Za-z0-9._-]{1,64}")) {
                throw new IllegalArgumentException("The cluster name \"" + cluster
                        + "\" is invalid. Use 1 to 64 letters, digits, dots, dashes or underscores");
            }
            if (epochAbove < 0) {
                throw new IllegalArgumentException(
                        "epochAbove is " + epochAbove + ". Pass an epoch, or 0 if none is known");
            }
        }
    }

    private BackupRestore() {}

    public static Zxid verify(Path file) {
        try (BackupSource source = BackupSource.openForRestore(file, Moment.END)) {
            source.logNotes();
            return source.end().zxid();
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    public static ZabException unreadable(Path file, IOException e) {
        return new ZabException("Cannot read the backup " + file + ": " + e + ". Check the disk and permissions", e);
    }

    public static String describeLoss(Zxid zxid) {
        return "Everything after " + zxid + " is lost, including acknowledged writes. A salvaged backup may contain"
                + " writes that were never acknowledged. Locks are as of that point. Stop every old node and set its"
                + " directory aside.";
    }

    public static long restore(
            Path file, Path directory, String cluster, PeerId peer, Zxid acceptLossAfter, long epochAbove) {
        return restore(file, directory, cluster, peer, acceptLossAfter, epochAbove, Instant.now());
    }

    public static long restore(
            Path file,
            Path directory,
            String cluster,
            PeerId peer,
            Zxid acceptLossAfter,
            long epochAbove,
            Instant now) {
        Target target = new Target(directory, cluster, peer, epochAbove);
        try (BackupSource source = BackupSource.openForRestore(file, Moment.END)) {
            source.logNotes();
            return restore(source.backup(), file, acceptLossAfter, target, now);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Restores an open backup, which {@code file} names in messages. */
    public static long restore(Backup backup, Path file, Zxid acceptLossAfter, Target target, Instant now) {
        Path directory = target.directory();
        try {
            Zxid zxid = backup.header().zxid();
            if (zxid.isAfter(acceptLossAfter) && Files.isDirectory(file)) {
                throw new ZabException("Not restored: the confirmation is " + acceptLossAfter
                        + ", but the state to restore from "
                        + file + " ends at " + zxid + ". To restore an earlier state, name its moment, as with --at "
                        + acceptLossAfter + ". To restore all up to " + zxid + ", confirm with " + zxid);
            } else if (!zxid.equals(acceptLossAfter)) {
                throw new ZabException("Not restored: the confirmation is " + acceptLossAfter + ", but the backup "
                        + file + " ends at " + zxid + ". " + describeLoss(zxid) + " To accept this, confirm with "
                        + zxid);
            }
            RestoreEpoch epoch = RestoreEpoch.choose(Zxid.of(backup.highestEpoch(), 1), now, target.epochAbove());
            RestoredDirectory.requireUnused(directory);
            TimeUnit.NANOSECONDS.sleep(epoch.delay().toNanos());
            new RestoredDirectory(
                            target.cluster(),
                            target.peer(),
                            new FormationId(UUID.randomUUID()),
                            new StorageId(UUID.randomUUID()),
                            epoch.value())
                    .create(directory, backup);
            report(file, directory, zxid, epoch);
            return epoch.value();
        } catch (IOException e) {
            throw new ZabException(
                    "Cannot restore " + file + " into " + directory + ": " + e
                            + ". Check the disks, permissions and free space, then repeat the restore",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ZabException("The restore of " + file + " was interrupted. Nothing was written", e);
        }
    }

    private static void report(Path file, Path directory, Zxid zxid, RestoreEpoch epoch) {
        LOG.info("restored {} into {} above epoch {}. {}", file, directory, epoch.value(), describeLoss(zxid));
        if (epoch.aheadOfClock()) {
            LOG.warn(
                    "epochAbove ({}) is ahead of the clock. Give every later restore, also of an older backup, the"
                            + " highest epoch used by then as epochAbove, or fencing tokens will go back",
                    epoch.value());
        }
    }
}
