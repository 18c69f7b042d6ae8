package io.zab.recipes.queue;

import java.util.concurrent.CompletableFuture;

/** A running {@link WorkQueue#consume} call. It ends when it or its node is closed. Any thread. */
public interface QueueConsumer extends AutoCloseable {
    /** Returns the full name of the queue, which includes its namespace. */
    String queueName();

    /** Returns what this consumer has done so far. It contacts no other node. */
    ConsumerStats stats();

    /**
     * Like {@link #close}, but does not block. Use it to stop several consumers within one timeout.
     *
     * @return completes when {@code close} would return; never fails
     */
    CompletableFuture<Void> stop();

    /**
     * Stops taking messages, and waits until the running handlers have returned and their messages are acknowledged.
     * After the {@linkplain ConsumerOptions#closeTimeout(java.time.Duration) close timeout} it interrupts the handlers
     * and waits one more second. Their messages return to the queue. An idle consumer waits at most a second for the
     * cluster to confirm that it has left.
     *
     * <p>If the caller is interrupted, the handlers are interrupted at once. Called from one of this consumer's handlers,
     * it does not wait.
     */
    @Override
    void close();
}
