package io.zab.runtime.backup;

import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits how long a database's view waits for a hung backup disk while the node rejects proposals for lack of space. The view
 * holds a copy on the data disk. Thread-safe.
 *
 * <p>A transfer that advances must finish, because each retry would reject proposals again. So the limit applies to each
 * pause on its own. A share with a write cache does all its work in fsync, which looks like a hang. The limit therefore grows
 * with the pauses that have ended, and {@link #earlySyncs} keeps the first ones short.
 */
final class LowDiskLimit implements ViewOutput.Check {
    static final long MILLIS = 10_000;

    /** Exceeds the factor by which one fsync can have more bytes than the one before it. */
    static final int PAUSE_GROWTH = 4;

    private final BooleanSupplier diskLow;
    /** The backup is not the cause then, and may be the way to save the data. */
    private final boolean lowBefore;

    private long pauseNanos;
    /** The part of the current pause during which the data disk was low. */
    private long lowNanos;

    private long longestPauseNanos;

    LowDiskLimit(BooleanSupplier diskLow) {
        this.diskLow = diskLow;
        this.lowBefore = diskLow.getAsBoolean();
    }

    /**
     * Returns a step to run after each MiB. Once the data disk is tight, it syncs after 1, 3 and 8 further MiB, which leads up
     * to the usual 32. Other backups do not pay for these fsyncs.
     */
    static ViewOutput.Check earlySyncs(BooleanSupplier diskTight, ViewOutput.Check sync) {
        return new ViewOutput.Check() {
            private long mebibytes;

            @Override
            public void run() throws IOException {
                if (mebibytes > 0 || diskTight.getAsBoolean()) {
                    mebibytes++;
                }
                if (mebibytes == 1 || mebibytes == 4 || mebibytes == 12) {
                    sync.run();
                }
            }
        };
    }

    /** Records that the backup's disk has blocked the views for this long. */
    synchronized void countWait(long nanos) {
        pauseNanos += nanos;
        if (!lowBefore && diskLow.getAsBoolean()) {
            lowNanos += nanos;
        }
    }

    /** Records that the backup's disk has taken a chunk. */
    synchronized void endPause() {
        longestPauseNanos = Math.max(longestPauseNanos, pauseNanos);
        pauseNanos = 0;
        lowNanos = 0;
    }

    @Override
    public synchronized void run() throws IOException {
        if (lowNanos > TimeUnit.MILLISECONDS.toNanos(MILLIS) + PAUSE_GROWTH * longestPauseNanos) {
            throw new IOException("the data disk became so low that this node rejected proposals, and the backup's disk"
                    + " then accepted no data for " + TimeUnit.NANOSECONDS.toMillis(lowNanos)
                    + " ms. Add space to the data disk, and check the backup's disk");
        }
    }
}
