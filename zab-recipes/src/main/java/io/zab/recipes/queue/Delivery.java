package io.zab.recipes.queue;

import io.zab.ZabNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A message that is leased to one consumer.
 *
 * <p>A slow consumer may still be working when the message is delivered again. Its token is stale then, so
 * {@link #ack}, {@link #nack} and {@link #extend} complete with false and change nothing. They fail like
 * {@link ZabNode#propose}, and are safe to repeat.
 *
 * @param <T> the type of the message
 */
public interface Delivery<T> {
    /** Returns the message. */
    T value();

    /** Returns the id that {@link WorkQueue#offer} gave the message. It is the same in every attempt. */
    long id();

    /** Returns the number of this attempt, from 1. */
    int attempt();

    /**
     * Returns the fencing token, which is higher than that of every earlier delivery of this message. Different messages
     * may share a token, so use {@link #id} to detect duplicates.
     */
    long token();

    /**
     * Returns false once this node knows that the delivery has ended, or that its session is lost. It contacts no other
     * node, so a resource that must reject a stale consumer needs the {@link #token}.
     */
    default boolean isValid() {
        return true;
    }

    /** Removes the message from the queue. At most one acknowledgement of a message completes with true. */
    CompletableFuture<Boolean> ack();

    /** Returns the message to the queue, to be delivered again after {@code delay}. */
    CompletableFuture<Boolean> nack(Duration delay);

    /** Like {@link #nack(Duration)}. Operators see the text, and after the last attempt it is the {@link DeadLetter#cause}. */
    default CompletableFuture<Boolean> nack(Duration delay, String cause) {
        return nack(delay);
    }

    /** Replaces the rest of the lease with a new lease of this length. */
    CompletableFuture<Boolean> extend(Duration lease);
}
