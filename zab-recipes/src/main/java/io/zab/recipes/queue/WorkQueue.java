package io.zab.recipes.queue;

import io.zab.ZabNode;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.lock.FencedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A durable queue with at-least-once delivery. Messages are delivered by priority, then in offer order. Waiting
 * consumers are served in the order of their requests.
 *
 * <p>A taken message is leased to its consumer. It returns to its original position if the consumer calls {@link
 * Delivery#nack}, the lease expires or the consumer's session ends. After {@linkplain QueueOptions#maxAttempts(int) too
 * many attempts} it becomes a dead letter.
 *
 * <p>An attempt whose node died or was cut off is a <em>crash</em>. From its second crash on, a message is retried
 * singly: a node gets one such message at a time, and no further message of that queue meanwhile. For up to a minute
 * after the crash, it also waits for a node that holds no other message of the queue. If crashes {@linkplain
 * QueueOptions#countCrashes(boolean) count as attempts}, a last attempt that follows a crash is made singly too.
 * Otherwise only a crash of such a retry makes a dead letter.
 *
 * <p>If the lease of a {@link #take} expires while its node seems healthy, that is a failure, not a crash.
 *
 * <p>A queue message has a lease of its own, which keeps running while the delivery waits in a backlog. If half of that
 * lease may have passed, the node or client extends it before your code sees the message. If the lease has already
 * ended, your code does not see the message, but the attempt counts. A node may not notice a lag of less than one
 * follower timeout, so give messages a longer lease than that.
 *
 * @param <T> the type of the messages
 */
public interface WorkQueue<T> {
    /**
     * Adds a message with priority 0 and no delay.
     *
     * <p>After a {@code ResultLostException}, the offer was executed, but a full queue may have refused it.
     */
    CompletableFuture<Long> offer(T value);

    /**
     * Adds a message.
     *
     * @param priority any number; higher priorities are delivered first
     * @param delay the minimum time between the commit and the first delivery. Delays that end together do so in
     *     batches of 4,096
     * @return completes with the message's id. Fails with {@link LimitExceededException} if the queue is full or the
     *     value too large, or like {@link ZabNode#propose}. Repeating an offer with an unknown outcome may duplicate
     *     the message, unless it has a {@linkplain OfferOptions#key(String) key}
     */
    CompletableFuture<Long> offer(T value, int priority, Duration delay);

    /**
     * Like {@link #offer(Object, int, Duration)}, and the offer may have a key that makes it safe to repeat.
     *
     * @return completes with the message's id, or with the first message's id if the queue remembers the key
     */
    CompletableFuture<Long> offer(T value, OfferOptions options);

    /**
     * Adds a message that is delayed until the wall clocks of a majority of the voters have reached a time, as for jobs.
     * If the time has passed, or passes while the cluster is down, the message is delivered as soon as possible.
     *
     * @param time before the year 10000
     * @return like {@link #offer(Object, int, Duration)}
     */
    default CompletableFuture<Long> offerAt(T value, Instant time) {
        return offer(value, OfferOptions.defaults().deliverAt(time));
    }

    /**
     * Removes a message that is delayed or ready. The queue still remembers its key, unlike after {@link #cancelByKey}.
     *
     * @return completes with true if the message was removed, so that it is never delivered afterwards; with false if it
     *     is leased, is a dead letter or is not in this queue. Fails like {@link ZabNode#propose}
     */
    CompletableFuture<Boolean> cancel(long id);

    /**
     * Removes the message that was offered with a {@linkplain OfferOptions#key(String) key}, if it is delayed, ready or
     * waiting for a retry. Whatever the result, the next offer with the key adds a message.
     *
     * <p>Until a new offer uses a free key, this method and {@code rescheduleByKey} still find the old message by it.
     * For example, {@code cancelByKey} completes with false while a handler has the message. If that handler fails, a
     * second call cancels the message while it waits for its retry.
     *
     * <p>After an unknown outcome, repeat the call before you offer with that key. A repeated cancellation completes
     * with false if the first one took effect.
     *
     * @return completes with true if the message was removed; with false if it is leased, is a dead letter or is gone.
     *     Fails like {@link ZabNode#propose}
     */
    CompletableFuture<Boolean> cancelByKey(String key);

    /**
     * Gives a new delay to the message that was offered with a key, if it is delayed, ready or waiting for a retry. The
     * message keeps its id, key, priority and attempts.
     *
     * @param delay counts from the commit; zero makes the message ready
     * @return completes with true if the message was rescheduled; with false if it is leased, is a dead letter or is
     *     gone. After false, the next offer with the key adds a message. Fails like {@link ZabNode#propose}
     */
    CompletableFuture<Boolean> rescheduleByKey(String key, Duration delay);

    /** Like {@link #rescheduleByKey(String, Duration)}, with a time as in {@link #offerAt}. */
    CompletableFuture<Boolean> rescheduleByKey(String key, Instant time);

    /** Like {@link #consume(int, ConsumerOptions, MessageHandler)}, with the default options. */
    default QueueConsumer consume(int concurrency, MessageHandler<T> handler) {
        return consume(concurrency, ConsumerOptions.defaults(), handler);
    }

    /**
     * Passes messages to the handler until the consumer or the node is closed. The consumer acknowledges a message when
     * the handler returns, retries it with a back-off when the handler throws, and extends its lease meanwhile. It waits
     * for a quorum, and continues by itself after a lost session.
     *
     * @param concurrency the most handlers that run at once, apart from those abandoned after a timeout;
     *     1 to half of {@link Limits#CLAIMS_PER_SESSION}
     * @throws IllegalArgumentException if the concurrency is out of range
     * @throws IllegalStateException if the node has not been started
     * @throws io.zab.NodeClosedException if the node is closed
     */
    QueueConsumer consume(int concurrency, ConsumerOptions options, MessageHandler<T> handler);

    /**
     * Takes the next message. A timeout, cancelling the future, or an interrupt in its {@code get} withdraws the request
     * and costs the message no attempt. A message that the codec cannot decode is logged and returned to the queue with
     * a delay of a second. That attempt counts, and the wait continues.
     *
     * @param lease how long the consumer has to acknowledge the message; positive
     * @param wait how long to wait for a message, as in {@link FencedLock#tryAcquire}
     * @return completes with the delivery, or empty if no message arrived in time. Fails like
     *     {@link FencedLock#acquire}
     */
    CompletableFuture<Optional<Delivery<T>>> take(Duration lease, Duration wait);

    /**
     * Like {@link #take}, but blocks and throws failures directly.
     *
     * @return the delivery, or empty if no message arrived in time
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    default Optional<Delivery<T>> takeBlocking(Duration lease, Duration wait) throws InterruptedException {
        return BlockingCalls.call(() -> take(lease, wait));
    }

    /**
     * Lists dead letters by ascending id.
     *
     * @param afterId 0 for the first page, else the last id of the previous page
     * @param max 1 to {@value Limits#PAGE_ENTRIES}
     */
    CompletableFuture<List<DeadLetter<T>>> deadLetters(long afterId, int max);

    /**
     * Returns a dead letter to the queue and resets its attempts. Completes with false if there is no such dead letter.
     */
    CompletableFuture<Boolean> redrive(long id);

    /** Deletes a dead letter. Completes with false if there is no such dead letter. */
    CompletableFuture<Boolean> discard(long id);

    /** Counts the messages, linearizably. */
    CompletableFuture<QueueStats> stats();
}
