package io.zab.testkit.cluster;

import io.zab.Backups;
import io.zab.Storage;
import io.zab.Zxid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A temporary data directory that was restored from a backup. {@link Backups#restore} cannot write to memory. */
final class RestoredStorage {
    /** An epoch that is decades ahead of the clock, so that a restore does not wait for the clock's next interval. */
    private static final long EPOCH_MIN = 1L << 27;

    private final Path directory;

    private RestoredStorage(Path directory) {
        this.directory = directory;
    }

    /**
     * Restores a backup for one node.
     *
     * @param zxid the backup's zxid
     * @param applied the highest zxid that the old cluster has applied
     */
    static RestoredStorage create(Path backup, Zxid zxid, Zxid applied, String cluster, int id) {
        RestoredStorage restored;
        try {
            restored = new RestoredStorage(Files.createTempDirectory("zab-restored-" + cluster + "-"));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a temporary directory to restore " + backup, e);
        }
        try {
            long epochAbove = Math.max(EPOCH_MIN, Zxid.max(zxid, applied).epoch());
            Backups.restore(backup, restored.directory, cluster, id, zxid, epochAbove);
            return restored;
        } catch (RuntimeException e) {
            restored.delete();
            throw e;
        }
    }

    Storage storage() {
        return Storage.directory(directory);
    }

    /** Deletes the directory. Its node must have ended. */
    void delete() {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete the temporary directory " + directory, e);
        }
    }
}
