package io.zab.recipes.queue;

import io.zab.recipes.Limits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The options of one offer. Immutable: each setter returns a changed copy. The offer reports invalid values. */
public final class OfferOptions {
    private final int priority;
    private final Duration delay;
    private final @Nullable String key;
    private final Duration keyRetention;

    private OfferOptions(int priority, Duration delay, @Nullable String key, Duration keyRetention) {
        this.priority = priority;
        this.delay = delay;
        this.key = key;
        this.keyRetention = keyRetention;
    }

    /** Returns the defaults: priority 0, no delay, no key, and a key retention of 10 minutes. */
    public static OfferOptions defaults() {
        return new OfferOptions(0, Duration.ZERO, null, Duration.ofMinutes(10));
    }

    /** Sets the priority. Higher priorities are delivered first. */
    public OfferOptions priority(int value) {
        return new OfferOptions(value, delay, key, keyRetention);
    }

    /** Returns the priority. */
    public int priority() {
        return priority;
    }

    /** Sets the minimum time between the commit and the first delivery. */
    public OfferOptions delay(Duration value) {
        return new OfferOptions(priority, Objects.requireNonNull(value, "delay"), key, keyRetention);
    }

    /** Returns the minimum time between the commit and the first delivery. */
    public Duration delay() {
        return delay;
    }

    /**
     * Sets a key of 1 to {@value Limits#NAME_BYTES} bytes, which makes the offer safe to repeat. While the queue
     * remembers the key, another offer with it adds nothing and completes with the first message's id.
     */
    public OfferOptions key(String value) {
        return new OfferOptions(priority, delay, Objects.requireNonNull(value, "key"), keyRetention);
    }

    /** Returns the key; empty if there is none. */
    public Optional<String> key() {
        return Optional.ofNullable(key);
    }

    /** Sets how long the key is remembered after its message was acknowledged, cancelled or discarded. */
    public OfferOptions keyRetention(Duration value) {
        return new OfferOptions(priority, delay, key, Objects.requireNonNull(value, "keyRetention"));
    }

    /** Returns how long the key is remembered after its message has left the queue. */
    public Duration keyRetention() {
        return keyRetention;
    }
}
