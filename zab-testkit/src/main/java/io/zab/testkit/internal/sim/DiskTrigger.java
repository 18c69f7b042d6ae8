package io.zab.testkit.internal.sim;

import io.zab.message.StoreOp;
import org.jspecify.annotations.Nullable;

/** A multi-step disk operation that a crash can interrupt at any step. */
enum DiskTrigger {
    /** Opening a directory: recovery, or quarantine and reinitialization. */
    OPENED,
    EPOCH_ACCEPTED,
    TRUNCATED,
    SNAPSHOT_RECEIVED,
    SNAPSHOT_INSTALLED,
    SNAPSHOT_PUBLISHED,
    MARKED_ROLLED_BACK;

    /** Classifies an operation. Returns null for an append, which is one write and one sync. */
    static @Nullable DiskTrigger of(StoreOp op) {
        return switch (op) {
            case StoreOp.SavePromise _ -> EPOCH_ACCEPTED;
            case StoreOp.Truncate _ -> TRUNCATED;
            case StoreOp.ReceiveChunk _ -> SNAPSHOT_RECEIVED;
            case StoreOp.InstallSnapshot _ -> SNAPSHOT_INSTALLED;
            case StoreOp.PublishSnapshot _ -> SNAPSHOT_PUBLISHED;
            case StoreOp.Condemn _ -> MARKED_ROLLED_BACK;
            case StoreOp.Append _ -> null;
        };
    }

    /** Whether the operation is so rare that a run still makes progress if it almost always fails. */
    boolean isRare() {
        return this == OPENED || this == TRUNCATED || this == SNAPSHOT_INSTALLED || this == MARKED_ROLLED_BACK;
    }

    /** Returns an upper estimate of its disk operations, including those that follow it. */
    int operations() {
        return this == OPENED ? 24 : 8;
    }
}
