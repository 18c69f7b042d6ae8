package io.zab.record.update;

import io.zab.StorageLowException;
import io.zab.ZabException;
import io.zab.record.state.PatchFormat;
import io.zab.record.update.Capacity.LowDisk;

/**
 * Checks each run against a {@link Capacity} before it joins a batch, because a refusal of the command would fail all its runs.
 *
 * <p><b>Invariants:</b> the heaps refuse only a run that enlarges the record, and that does not fit beside the applied state less
 * the node's deletions in flight. A proposer starts no function while it has added more than its share of the free bytes, so each
 * exceeds the limit by about one update at most.
 */
final class Admission<S> {
    /** A share of this many full commands is so large that an upper bound can replace a run's exact growth. */
    private static final int AMPLE_COMMANDS = 8;

    private final Capacity capacity;
    private final Batch<S> batch;
    private final long shareBytes;
    private final boolean ample;
    private final int bytesMax;

    /** At least what the batch and the commands below it add to the applied state. */
    private long pendingBytes;

    /** The growth of the last run that {@link #check} has returned. */
    private long growthBytes;

    /** @param bytesMax the space for parts in a command */
    Admission(Capacity capacity, Batch<S> batch, int bytesMax) {
        LowDisk lowDisk = capacity.lowDisk();
        this.capacity = capacity;
        this.batch = batch;
        this.shareBytes = capacity.shareBytes();
        this.ample = shareBytes / AMPLE_COMMANDS >= bytesMax;
        this.bytesMax =
                lowDisk == null ? bytesMax : Math.min(bytesMax, lowDisk.commandBytesMax() - PatchFormat.HEADER_BYTES);
        this.pendingBytes = batch.growthBytes();
        batch.layer.onlyDeletes = lowDisk != null;
    }

    /** Returns whether another function may run now. */
    boolean isOpen() {
        return pendingBytes <= shareBytes && !batch.isFull();
    }

    /** Returns the run, or its refusal without its writes. */
    Run<S> check(Run<S> run) {
        growthBytes = 0;
        if (!run.writes()) {
            return run;
        }
        LowDisk lowDisk = capacity.lowDisk();
        if (lowDisk != null && !Growth.onlyDeletes(run.parts(), batch)) {
            return run.refused(lowDisk.failure());
        } else if (run.bytes() > bytesMax && lowDisk != null) {
            return run.refused(tooManyDeletions(lowDisk));
        }
        long growth = Growth.boundOf(run.parts());
        if (!ample || growth > shareBytes) {
            growth = Growth.of(run.parts(), batch);
        }
        if (growth > 0 && growth > capacity.freeBytes() - Math.min(0, pendingBytes)) {
            batch.refusedAtFreeBytes = Math.min(batch.refusedAtFreeBytes, capacity.freeBytes());
            return run.refused(capacity.heapFull().apply(growth));
        }
        growthBytes = growth;
        return run;
    }

    /** Adds the run that {@link #check} has just returned, or returns false if the command would be too large. */
    boolean add(Run<S> run) {
        if (!batch.add(run, bytesMax)) {
            return false;
        }
        pendingBytes += growthBytes;
        batch.layer.growthBytes += growthBytes;
        return true;
    }

    private static ZabException tooManyDeletions(LowDisk lowDisk) {
        return new StorageLowException(lowDisk.failure().getMessage() + ". A deletion passes if its keys take at most "
                + lowDisk.commandBytesMax() + " bytes, so delete fewer at a time, or clear a range or the map");
    }
}
