package io.zab.recipes.queue;

import io.zab.recipes.Limits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The options of one consumer. Immutable: each setter returns a changed copy. Consumers of one queue may use different
 * options. No duration may exceed {@link Limits#DELAY}.
 */
public final class ConsumerOptions {
    private static final Duration LEASE_MIN = Duration.ofMillis(100);

    private final Duration lease;
    private final Duration firstBackoff;
    private final Duration maxBackoff;
    private final @Nullable Duration closeTimeout;
    private final @Nullable Duration handlerTimeout;
    private final @Nullable Executor executor;
    private final int prefetch;

    private ConsumerOptions(
            Duration lease,
            Duration firstBackoff,
            Duration maxBackoff,
            @Nullable Duration closeTimeout,
            @Nullable Duration handlerTimeout,
            @Nullable Executor executor,
            int prefetch) {
        this.lease = lease;
        this.firstBackoff = firstBackoff;
        this.maxBackoff = maxBackoff;
        this.closeTimeout = closeTimeout;
        this.handlerTimeout = handlerTimeout;
        this.executor = executor;
        this.prefetch = prefetch;
    }

    /** Returns the defaults: a lease of a minute, a back-off from 1 s to 5 minutes, a close timeout of 20 s, and no prefetch. */
    public static ConsumerOptions defaults() {
        return new ConsumerOptions(
                Duration.ofMinutes(1), Duration.ofSeconds(1), Duration.ofMinutes(5), null, null, null, 0);
    }

    /** Sets the lease of a delivery; at least 100 ms. The consumer extends it three times per lease. */
    public ConsumerOptions lease(Duration length) {
        require("lease", length, LEASE_MIN);
        return new ConsumerOptions(length, firstBackoff, maxBackoff, closeTimeout, handlerTimeout, executor, prefetch);
    }

    /** Returns the lease of a delivery. */
    public Duration lease() {
        return lease;
    }

    /** Sets the delay after a failed first attempt. It doubles with each further attempt, up to {@code max}. */
    public ConsumerOptions backoff(Duration first, Duration max) {
        require("The first back-off", first, Duration.ZERO);
        require("The maximum back-off", max, first);
        return new ConsumerOptions(lease, first, max, closeTimeout, handlerTimeout, executor, prefetch);
    }

    /** Returns the delay after a failed first attempt. */
    public Duration firstBackoff() {
        return firstBackoff;
    }

    /** Returns the longest delay after a failed attempt. */
    public Duration maxBackoff() {
        return maxBackoff;
    }

    /** Sets how long {@link QueueConsumer#close} lets running handlers work before it interrupts them. */
    public ConsumerOptions closeTimeout(Duration timeout) {
        require("closeTimeout", timeout, Duration.ZERO);
        return new ConsumerOptions(lease, firstBackoff, maxBackoff, timeout, handlerTimeout, executor, prefetch);
    }

    /** Returns how long {@link QueueConsumer#close} lets running handlers work. */
    public Duration closeTimeout() {
        return Objects.requireNonNullElse(closeTimeout, Duration.ofSeconds(20));
    }

    /** Returns whether {@link #closeTimeout(Duration)} was called. If not, a framework may apply its own timeout. */
    public boolean hasCloseTimeout() {
        return closeTimeout != null;
    }

    /**
     * Sets the time after which a handler is interrupted and its attempt fails; at least 1 ms.
     *
     * <p>A handler that has not returned a second later is abandoned, and its slot takes the next message. Beyond 64
     * abandoned handlers, each keeps its slot until it returns. If they occupy all threads of the {@linkplain
     * #executor(Executor) executor}, the waiting messages go to other consumers. A consumer that has no slot left logs
     * a warning every minute.
     */
    public ConsumerOptions handlerTimeout(Duration timeout) {
        require("handlerTimeout", timeout, Duration.ofMillis(1));
        return new ConsumerOptions(lease, firstBackoff, maxBackoff, closeTimeout, timeout, executor, prefetch);
    }

    /** Returns the time after which a handler is interrupted; empty if it may run for any time. */
    public Optional<Duration> handlerTimeout() {
        return Optional.ofNullable(handlerTimeout);
    }

    /**
     * Sets the executor of the handlers, such as one with virtual threads. The consumer does not shut it down. By
     * default the consumer starts a daemon thread for each handler that runs at the same time.
     */
    public ConsumerOptions executor(Executor handlers) {
        Objects.requireNonNull(handlers, "executor");
        return new ConsumerOptions(lease, firstBackoff, maxBackoff, closeTimeout, handlerTimeout, handlers, prefetch);
    }

    /** Returns the executor of the handlers; empty if the consumer uses its own threads. */
    public Optional<Executor> executor() {
        return Optional.ofNullable(executor);
    }

    /**
     * Sets the most messages that the consumer takes ahead of its handlers while they are quick, so that it need not wait
     * a commit for each. A number above 128 acts as 128. It has no effect if {@linkplain QueueOptions#countCrashes(boolean)
     * crashes count as attempts}.
     *
     * <p>A message that was taken ahead may be handled before a more urgent one that was offered later. It counts as ready,
     * but only the consumer's own handlers can cancel or reschedule it. A crash raises its {@link Delivery#attempt()},
     * even if no handler saw it, but uses up none of its attempts. The messages of one batch share their
     * {@link Delivery#token()}.
     *
     * <ul>
     *   <li>The consumer takes ahead only while its handlers are quick, which means that one call takes less time than
     *       about three commits.
     *   <li>One consumer holds at most 128 messages ahead, and all consumers of a process hold at most 256 together.
     *   <li>It takes ahead only messages of up to 32 KiB for which no other consumer is waiting.
     * </ul>
     *
     * <p>A message that was taken ahead also follows these rules:
     *
     * <ul>
     *   <li><b>Order.</b> A consumer with one handler handles these messages in the queue's order. An urgent message
     *       that is offered later waits behind them until the consumer has taken it too, and then goes first. That can
     *       need two commits.
     *   <li><b>Acknowledgement.</b> The consumer acknowledges in batches, so a crash can repeat the messages that it
     *       handled during the last two commits.
     *   <li><b>Token.</b> The messages of one batch share a token. The tokens of one message still grow, so reject only
     *       a <em>lower</em> token, never an equal one.
     *   <li><b>Waiting.</b> A slow handler does not keep the messages from other consumers. Once one has waited for the
     *       time of two commits, or 10 ms if that is longer, the consumer returns them all to the queue. It also
     *       returns them when it stops, and when the retry of a failed message is due within that time, so that the
     *       retry keeps its place. A return costs no attempt.
     *   <li><b>Statistics.</b> {@code ConsumerStats} counts the message as active only once it has a handler. The queue
     *       reports it as ready, not as leased, until its handler has run for two commits, or 10 ms if that is longer.
     *   <li><b>{@code cancel}, {@code cancelByKey}, {@code rescheduleByKey}.</b> They complete with false, as for a
     *       leased message. The consumer's own handlers are the exception: when one of them calls these methods or
     *       {@code take}, the consumer first returns the messages, so that the call finds them.
     *   <li><b>Purge.</b> A purge cannot take the message away from the consumer, so a handler may still get it. The
     *       message is then deleted even if that handler fails. The purge does not count it among the deleted messages.
     *   <li><b>Crash.</b> If the consumer's process dies while the queue still reports the message as ready, the
     *       message loses no attempt, and the crash is not counted. No consumer takes that message ahead again, so any
     *       further crash does count. The message returns only when the dead process's session ends, so other consumers
     *       may handle later messages first.
     * </ul>
     *
     * <p>After such a crash, the cluster cannot know whether a handler had already seen the message. So
     * {@code attempt()} is one higher in all later deliveries, and code that checks for duplicates only above attempt 1
     * stays correct. If the message goes to a consumer that counts crashes as attempts, only the next delivery shows
     * the higher number.
     */
    public ConsumerOptions prefetch(int messages) {
        if (messages < 0) {
            throw new IllegalArgumentException("prefetch is " + messages + ". Use 0 or more");
        }
        return new ConsumerOptions(lease, firstBackoff, maxBackoff, closeTimeout, handlerTimeout, executor, messages);
    }

    /** Returns the most messages that the consumer takes ahead of its handlers. */
    public int prefetch() {
        return prefetch;
    }

    private static void require(String option, Duration value, Duration min) {
        if (value.compareTo(min) < 0 || value.compareTo(Limits.DELAY) > 0) {
            throw new IllegalArgumentException(
                    option + " is " + value + ". Use " + min + " to " + Limits.DELAY.toDays() + " days");
        }
    }
}
