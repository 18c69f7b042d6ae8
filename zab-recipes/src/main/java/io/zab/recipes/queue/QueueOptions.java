package io.zab.recipes.queue;

import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;

/**
 * The bounds of a queue. Immutable: each setter returns a changed copy.
 *
 * <p>The options are fixed while the queue has a message or a waiting consumer; other options then give a {@link
 * NameConflictException}. The bounds include delayed, leased and dead messages.
 */
public final class QueueOptions {
    private final int maxMessages;
    private final long maxBytes;
    private final int maxAttempts;

    private QueueOptions(int maxMessages, long maxBytes, int maxAttempts) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        this.maxAttempts = maxAttempts;
    }

    /** Returns the defaults: 100,000 messages, 64 MiB and 10 attempts. */
    public static QueueOptions defaults() {
        return new QueueOptions(100_000, 64L << 20, 10);
    }

    /** Sets the most messages that the queue holds; at least 1. */
    public QueueOptions maxMessages(int messages) {
        requirePositive("maxMessages", messages);
        return new QueueOptions(messages, maxBytes, maxAttempts);
    }

    /** Returns the most messages that the queue holds. */
    public int maxMessages() {
        return maxMessages;
    }

    /**
     * Sets the most bytes of encoded messages that the queue holds; at least 1. {@link Limits#TOTAL_BYTES} applies too.
     */
    public QueueOptions maxBytes(long bytes) {
        requirePositive("maxBytes", bytes);
        return new QueueOptions(maxMessages, bytes, maxAttempts);
    }

    /** Returns the most bytes of encoded messages that the queue holds. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Sets how often a message is delivered before it becomes a dead letter; at least 1. */
    public QueueOptions maxAttempts(int attempts) {
        requirePositive("maxAttempts", attempts);
        return new QueueOptions(maxMessages, maxBytes, attempts);
    }

    /** Returns how often a message is delivered before it becomes a dead letter. */
    public int maxAttempts() {
        return maxAttempts;
    }

    private static void requirePositive(String option, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(option + " is " + value + ". It must be at least 1");
        }
    }
}
