package io.zab.storage;

import io.zab.concurrent.RelayedLogger;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates the file for a segment roll. A roll can be postponed, for example while the process is out of file
 * descriptors, because the current segment can grow. Confined to the log thread.
 */
final class SegmentCreator {
    private static final Logger LOG = RelayedLogger.of(SegmentCreator.class);

    private final Disk disk;
    private boolean postponed;

    SegmentCreator(Disk disk) {
        this.disk = disk;
    }

    /** Returns the new file, or null if the log must continue in the current segment and retry at the next write. */
    @Nullable
    DiskFile tryCreate(SegmentName name) throws IOException {
        try {
            DiskFile file = disk.openWithoutWaiting(name.path(), true);
            if (postponed && !disk.isSimulated()) {
                LOG.info("{}: the log continues in the new segment {}", disk.describe(), name.path());
            }
            postponed = false;
            return file;
        } catch (IOException e) {
            // Recovery ends a segment where the next one starts, so a file with this name would hide later writes.
            // Without the folder, later writes are lost in any case.
            if (disk.exists(name.path()) || !disk.exists(SegmentName.FOLDER)) {
                throw e;
            }
            if (!postponed && !disk.isSimulated()) {
                LOG.warn(
                        "{}: cannot create a new log segment: {}. The log continues in the current segment and retries"
                                + " at each write. Check the limit on open files (ulimit -n), permissions and free"
                                + " space",
                        disk.describe(),
                        e.toString());
            }
            postponed = true;
            return null;
        }
    }
}
