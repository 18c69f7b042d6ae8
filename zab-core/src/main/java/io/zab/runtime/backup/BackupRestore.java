package io.zab.runtime.backup;

import io.zab.PeerId;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.StorageId;
import io.zab.storage.BackupFile;
import io.zab.storage.RestoredDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies and restores backups for {@link io.zab.Backups}. */
public final class BackupRestore {
    private static final Logger LOG = LoggerFactory.getLogger("io.zab.Backups");

    private BackupRestore() {}

    public static Zxid verify(Path file) {
        try (BackupFile backup = BackupFile.open(file)) {
            warnIfSnapshot(file);
            return backup.header().zxid();
        } catch (IOException e) {
            throw new ZabException("Cannot read the backup " + file + ": " + e + ". Check the disk and permissions", e);
        }
    }

    /** A node's snapshot has the format of a backup, and can be restored. */
    private static void warnIfSnapshot(Path file) {
        if (BackupFile.isNamedLikeSnapshot(file)) {
            LOG.warn(
                    "{} is a snapshot from a data directory. It can be restored, but lacks the later writes in that"
                            + " directory's log. Salvage the directory to keep them",
                    file);
        }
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
        try (BackupFile backup = BackupFile.open(file)) {
            Zxid zxid = backup.header().zxid();
            if (!zxid.equals(acceptLossAfter)) {
                throw new ZabException("Not restored: the confirmation is " + acceptLossAfter + ", but the backup "
                        + file + " ends at " + zxid + ". " + describeLoss(zxid) + " To accept this, confirm with "
                        + zxid);
            }
            warnIfSnapshot(file);
            RestoreEpoch epoch = RestoreEpoch.choose(Zxid.of(backup.highestEpoch(), 1), now, epochAbove);
            RestoredDirectory.requireUnused(directory);
            TimeUnit.NANOSECONDS.sleep(epoch.delay().toNanos());
            new RestoredDirectory(
                            cluster,
                            peer,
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
