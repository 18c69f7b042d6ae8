package io.zab.runtime.backup;

import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Limits how long a database's view waits for the backup's disk while the node rejects proposals for lack of space. The view
 * holds a copy or old pages on the data disk. It counts the waits of one {@link ViewPipe}, on that pipe's thread.
 */
final class LowDiskLimit implements ViewOutput.Check {
    static final long MILLIS = 10_000;

    private final BooleanSupplier diskLow;
    /** The backup is not the cause then, and may be the way to save the data. */
    private final boolean lowBefore;

    private long waitedMillis;

    LowDiskLimit(BooleanSupplier diskLow) {
        this.diskLow = diskLow;
        this.lowBefore = diskLow.getAsBoolean();
    }

    @Override
    public void run() throws IOException {
        if (!lowBefore && diskLow.getAsBoolean()) {
            waitedMillis += ViewPipe.POLL_MILLIS;
            if (waitedMillis > MILLIS) {
                throw new IOException(
                        "the data disk became so low that this node rejected proposals, and the copy of the"
                                + " database then waited " + MILLIS
                                + " ms for the backup's disk. Add space to the data disk, or back up to a faster one");
            }
        }
    }
}
