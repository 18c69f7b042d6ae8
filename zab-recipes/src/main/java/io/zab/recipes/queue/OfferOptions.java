package io.zab.recipes.queue;

import io.zab.recipes.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The options of one offer. Immutable: each setter returns a changed copy. The offer reports invalid values. */
public final class OfferOptions {
    private final int priority;
    private final Duration delay;
    private final @Nullable String key;
    private final Duration keyRetention;
    private final @Nullable Instant deliverAt;

    private OfferOptions(
            int priority, Duration delay, @Nullable String key, Duration keyRetention, @Nullable Instant deliverAt) {
        this.priority = priority;
        this.delay = delay;
        this.key = key;
        this.keyRetention = keyRetention;
        this.deliverAt = deliverAt;
    }

    /** Returns the defaults: priority 0, no delay, no key, and a key retention of 10 minutes. */
    public static OfferOptions defaults() {
        return new OfferOptions(0, Duration.ZERO, null, Duration.ofMinutes(10), null);
    }

    /** Sets the priority. Higher priorities are delivered first. */
    public OfferOptions priority(int value) {
        return new OfferOptions(value, delay, key, keyRetention, deliverAt);
    }

    /** Returns the priority. */
    public int priority() {
        return priority;
    }

    /** Sets the minimum time between the commit and the first delivery. It pauses while the cluster is down. */
    public OfferOptions delay(Duration value) {
        return new OfferOptions(priority, Objects.requireNonNull(value, "delay"), key, keyRetention, deliverAt);
    }

    /** Returns the minimum time between the commit and the first delivery. */
    public Duration delay() {
        return delay;
    }

    /** Sets the time of the first delivery, as in {@link WorkQueue#offerAt}. The offer must not also have a delay. */
    public OfferOptions deliverAt(Instant time) {
        return new OfferOptions(priority, delay, key, keyRetention, Objects.requireNonNull(time, "time"));
    }

    /** Returns the time of the first delivery; empty if none was set. */
    public Optional<Instant> deliverAt() {
        return Optional.ofNullable(deliverAt);
    }

    /**
     * Sets a key of 1 to {@value Limits#NAME_BYTES} bytes, which makes the offer safe to repeat. While the queue
     * remembers the key, another offer with it adds nothing and completes with the first message's id. The key also
     * lets you {@linkplain WorkQueue#cancelByKey cancel} or reschedule the message.
     */
    public OfferOptions key(String value) {
        return new OfferOptions(priority, delay, Objects.requireNonNull(value, "key"), keyRetention, deliverAt);
    }

    /** Returns the key; empty if there is none. */
    public Optional<String> key() {
        return Optional.ofNullable(key);
    }

    /** Sets how long the key is remembered after its message was acknowledged, cancelled by its id or discarded. */
    public OfferOptions keyRetention(Duration value) {
        return new OfferOptions(priority, delay, key, Objects.requireNonNull(value, "keyRetention"), deliverAt);
    }

    /** Returns how long the key is remembered after its message has left the queue. */
    public Duration keyRetention() {
        return keyRetention;
    }
}
