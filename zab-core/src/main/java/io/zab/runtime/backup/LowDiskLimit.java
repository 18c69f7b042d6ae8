package io.zab.runtime.backup;

import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Limits how long a database's view waits for the backup's disk while the node rejects proposals for lack of space. The view
 * holds a copy on the data disk. Thread-safe.
 */
final class LowDiskLimit implements ViewOutput.Check {
    static final long MILLIS = 10_000;

    private final BooleanSupplier diskLow;
    /** The backup is not the cause then, and may be the way to save the data. */
    private final boolean lowBefore;

    private final AtomicLong waitedNanos = new AtomicLong();

    LowDiskLimit(BooleanSupplier diskLow) {
        this.diskLow = diskLow;
        this.lowBefore = diskLow.getAsBoolean();
    }

    /** Records that the backup's disk has blocked the views for this long. */
    void countWait(long nanos) {
        if (!lowBefore && diskLow.getAsBoolean()) {
            waitedNanos.addAndGet(nanos);
        }
    }

    @Override
    public void run() throws IOException {
        if (waitedNanos.get() > TimeUnit.MILLISECONDS.toNanos(MILLIS)) {
            throw new IOException("the data disk became so low that this node rejected proposals, and the copy of the"
                    + " database then waited " + MILLIS
                    + " ms for the backup's disk. Add space to the data disk, or back up to a faster one");
        }
    }
}
