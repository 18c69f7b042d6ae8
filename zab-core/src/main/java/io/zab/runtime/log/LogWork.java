package io.zab.runtime.log;

import io.zab.message.ReadOp;
import io.zab.message.StoreOp;

/** Work that the protocol thread queues for the log thread. */
public sealed interface LogWork {
    /** Perform the operation, and report when everything up to {@code number} is durable. */
    record Perform(long number, StoreOp op) implements LogWork {}

    /** Write a small file that is not part of the store, before any later operation. */
    record WriteFile(Runnable write) implements LogWork {}

    /** Read, and answer with {@code id}. */
    record Read(long id, ReadOp op) implements LogWork {}
}
