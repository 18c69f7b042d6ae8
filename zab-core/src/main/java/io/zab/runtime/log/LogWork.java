package io.zab.runtime.log;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ReadOp;
import io.zab.message.StoreOp;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Work that the protocol thread queues for the log thread. */
public sealed interface LogWork {
    /** Perform the operation, and report when everything up to {@code number} is durable. */
    record Perform(long number, StoreOp op) implements LogWork {}

    /** Write a small file that is not part of the store, before any later operation. */
    record WriteFile(Runnable write) implements LogWork {}

    /** Read the batches after a position for a thread other than the protocol's. A failure only gives none. */
    record Peek(Zxid after, CompletableFuture<List<Batch>> batches) implements LogWork {}

    /** Read, and answer with {@code id}. */
    record Read(long id, ReadOp op) implements LogWork {}
}
