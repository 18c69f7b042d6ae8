package io.zab.message;

import io.zab.Zxid;

/** A read from the log or a snapshot. It sees the effects of all earlier {@link StoreOp}s. */
public sealed interface ReadOp {
    /**
     * Reads the batches after {@code after}, which must be the end of a batch. Returns at least one batch, and more
     * while they fit in {@code maxBytes}.
     */
    record ReadLog(Zxid after, int maxBytes) implements ReadOp {}

    /** Opens the newest published snapshot and reads its header. It stays readable until {@link CloseSnapshot}. */
    record OpenSnapshot() implements ReadOp {}

    /** Reads at most {@code maxBytes} of an open snapshot, starting at {@code offset}. */
    record ReadSnapshot(Zxid snapshot, long offset, int maxBytes) implements ReadOp {}

    /** Closes a snapshot, which allows it to be deleted. */
    record CloseSnapshot(Zxid snapshot) implements ReadOp {}
}
