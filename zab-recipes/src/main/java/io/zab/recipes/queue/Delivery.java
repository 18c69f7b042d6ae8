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
 * <p>Make the work idempotent, for example by storing {@link #id} in the same transaction as its effect.
 *
 * @param <T> the type of the message
 */
public interface Delivery<T> {
    /** Returns the message. */
    T value();

    /** Returns the id that {@link WorkQueue#offer} gave the message. It is the same in every attempt. */
    long id();

    /**
     * Returns the number of this attempt, from 1.
     *
     * <p>If it is 1, your code has not seen the message since its offer or redrive.
     */
    int attempt();

    /**
     * Returns a token that is higher than that of every earlier delivery of this message.
     *
     * <p>It does not replace idempotent work, because a repeated delivery passes a check for the highest token. Use
     * {@link #id} to detect duplicates. Never compare the tokens of different messages, which may be equal or reach a
     * resource in any order.
     */
    long token();

    /**
     * Returns false once this node knows that the delivery has ended, or that its session is lost. It contacts no other
     * node, so another consumer may have the message although this returns true. The work must still be idempotent.
     */
    boolean isValid();

    /** Removes the message from the queue. At most one acknowledgement of a message completes with true. */
    CompletableFuture<Boolean> ack();

    /** Returns the message to the queue, to be delivered again after {@code delay}. */
    CompletableFuture<Boolean> nack(Duration delay);

    /** Like {@link #nack(Duration)}. Operators see the text, and after the last attempt it is the {@link DeadLetter#cause}. */
    CompletableFuture<Boolean> nack(Duration delay, String cause);

    /** Replaces the rest of the lease with a new lease of this length. */
    CompletableFuture<Boolean> extend(Duration lease);
}
