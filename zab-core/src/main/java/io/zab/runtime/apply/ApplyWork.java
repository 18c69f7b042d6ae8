package io.zab.runtime.apply;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.SnapshotHeader;
import io.zab.runtime.request.PendingRead;

/** Work that the protocol thread queues for the apply thread. */
public sealed interface ApplyWork {
    /** Apply these records. */
    record Apply(Batch batch) implements ApplyWork {}

    /** Replace the application's state with this installed snapshot. */
    record Restore(SnapshotHeader header) implements ApplyWork {}

    /** Run this read once {@code point} is applied. */
    record Read(PendingRead<?> read, Zxid point) implements ApplyWork {}

    /** Drop the queued reads that have expired. */
    record ForgetReads() implements ApplyWork {}
}
