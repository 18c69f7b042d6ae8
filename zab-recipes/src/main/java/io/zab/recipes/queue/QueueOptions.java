package io.zab.recipes.queue;

import io.zab.recipes.Limits;
import org.jspecify.annotations.Nullable;

/**
 * The bounds of a queue. Immutable: each setter returns a changed copy.
 *
 * <p>Options apply to the requests of the handle that names them: the size bounds to its offers, and {@code
 * maxAttempts} to the messages that it takes. So they can change while the queue holds messages, one instance at a time.
 * The bounds include delayed, leased and dead messages.
 */
public final class QueueOptions {
    private static final QueueOptions INHERITED = defaults();

    private final int maxMessages;
    private final long maxBytes;
    private final @Nullable Integer maxAttempts;
    private final int maxKeys;
    private final @Nullable Boolean countCrashes;

    private QueueOptions(
            int maxMessages,
            long maxBytes,
            @Nullable Integer maxAttempts,
            int maxKeys,
            @Nullable Boolean countCrashes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        this.maxAttempts = maxAttempts;
        this.maxKeys = maxKeys;
        this.countCrashes = countCrashes;
    }

    /** Returns the defaults: 100,000 messages, 64 MiB, 10 attempts and 100,000 offer keys. */
    public static QueueOptions defaults() {
        return new QueueOptions(100_000, 64L << 20, null, 100_000, null);
    }

    /**
     * Returns options for a tool that uses another application's queue. Its requests follow the bounds that the queue was
     * created with, or the defaults if it does not exist. A setter returns ordinary options.
     */
    public static QueueOptions inherited() {
        return INHERITED;
    }

    /** Returns whether these are the {@link #inherited()} options. */
    public boolean isInherited() {
        return INHERITED.equals(this);
    }

    /** Sets the most messages that the queue holds; at least 1. */
    public QueueOptions maxMessages(int messages) {
        requirePositive("maxMessages", messages);
        return new QueueOptions(messages, maxBytes, maxAttempts, maxKeys, countCrashes);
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
        return new QueueOptions(maxMessages, bytes, maxAttempts, maxKeys, countCrashes);
    }

    /** Returns the most bytes of encoded messages that the queue holds. */
    public long maxBytes() {
        return maxBytes;
    }

    /**
     * Sets how often the application may see a message before it becomes a dead letter; at least 1. That includes
     * deliveries that end in a crash, unless {@link #countCrashes(boolean)} is false.
     */
    public QueueOptions maxAttempts(int attempts) {
        requirePositive("maxAttempts", attempts);
        return new QueueOptions(maxMessages, maxBytes, attempts, maxKeys, countCrashes);
    }

    /** Returns how many attempts make a message a dead letter. */
    public int maxAttempts() {
        return maxAttempts == null ? 10 : maxAttempts;
    }

    /**
     * Sets whether a {@linkplain WorkQueue crash} uses up an attempt. By default it does if {@link #maxAttempts(int)} was
     * called. Each delivery then costs one more commit. Otherwise crashes are counted apart from failures: a dead letter
     * takes {@code maxAttempts} of them, and at least three.
     *
     * <p>If crashes count, a lease that ends before the node has recorded the delivery uses up no attempt.
     * {@link #inherited()}, the CLI and the HTTP API count crashes as attempts if the queue was created with a
     * {@code maxAttempts} other than the default.
     */
    public QueueOptions countCrashes(boolean count) {
        return new QueueOptions(maxMessages, maxBytes, maxAttempts, maxKeys, count);
    }

    /** Returns whether a crash uses up an attempt. */
    public boolean countCrashes() {
        return countCrashes == null ? maxAttempts != null : countCrashes;
    }

    /** Sets the most {@linkplain OfferOptions#key(String) offer keys} that the queue remembers; at least 1. */
    public QueueOptions maxKeys(int keys) {
        requirePositive("maxKeys", keys);
        return new QueueOptions(maxMessages, maxBytes, maxAttempts, keys, countCrashes);
    }

    /** Returns the most offer keys that the queue remembers. */
    public int maxKeys() {
        return maxKeys;
    }

    private static void requirePositive(String option, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(option + " is " + value + ". It must be at least 1");
        }
    }
}
