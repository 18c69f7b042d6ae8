package io.zab.recipes.internal.client;

import io.zab.OverloadedException;
import io.zab.recipes.SessionLostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A claim that a caller waits for through a future, with an optional timeout. If the caller completes or cancels the
 * future, the claim is withdrawn.
 *
 * @param <T> what the future completes with
 */
public abstract class Wait<T> extends Claim {
    /** The wait of a caller that never gives up. */
    public static final long FOREVER = Long.MAX_VALUE;

    /**
     * Even a shorter wait allows this long for its command to be applied. Otherwise a short poll could never succeed.
     */
    public static final long FIRST_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(1);

    protected final CompletableFuture<T> future = new CompletableFuture<>();
    private final long waitNanos;
    private long startedAt;
    private Scheduler.@Nullable Alarm alarm;
    private boolean overdue;
    private volatile boolean decided;

    /** @param waitNanos zero or less for a single attempt, or {@link #FOREVER} */
    protected Wait(Client client, long waitNanos) {
        super(client);
        this.waitNanos = waitNanos;
    }

    /** Submits the claim. The caller need not hold the monitor. */
    public final CompletableFuture<T> start() {
        OverloadedException overloaded = client.countOperation();
        if (overloaded != null) {
            return CompletableFuture.failedFuture(overloaded);
        }
        var unused = future.whenComplete((value, failure) -> {
            client.uncountOperation();
            if (!decided) {
                abandon();
            }
        });
        synchronized (client) {
            startedAt = client.scheduler().now();
            submit();
        }
        return future;
    }

    /** Undoes {@link #decide}, and waits for the rest of the original time. The caller need not hold the monitor. */
    protected final void continueWaiting() {
        synchronized (client) {
            submit();
            if (future.isDone()) {
                abandon();
            }
        }
    }

    private void submit() {
        decided = false;
        overdue = false;
        client.claims().add(this);
        if (!decided && waitNanos != FOREVER && waitNanos > 0) {
            alarm = client.scheduler().at(startedAt + waitNanos, this::onAlarm);
        }
    }

    private void abandon() {
        synchronized (client) {
            if (decide()) {
                client.claims().withdraw(this, Outbox.Waiter.NONE);
            }
        }
    }

    protected final boolean queues() {
        return waitNanos > 0;
    }

    private void onAlarm() {
        if (applied || overdue || waitNanos >= FIRST_ANSWER_NANOS) {
            alarm = null;
            onTimeout();
        } else {
            overdue = true;
            alarm = client.scheduler().at(startedAt + FIRST_ANSWER_NANOS, this::onAlarm);
        }
    }

    @Override
    protected final void refresh() {
        if (!decided) {
            check();
        }
        if (!decided && overdue && alarm != null) {
            alarm.cancel();
            onAlarm();
        }
    }

    /** Looks at the claim in the replicated state, and calls {@link #decide} if the wait is over. */
    protected abstract void check();

    /** Returns the result of a wait that ran out. */
    protected abstract T timedOut();

    protected void onTimeout() {
        client.claims().withdraw(this, Outbox.Waiter.NONE);
        onUnavailable();
    }

    @Override
    protected final void onUnavailable() {
        if (decide()) {
            deliver(() -> future.complete(timedOut()));
        }
    }

    @Override
    protected void fail(Throwable failure) {
        if (decide()) {
            deliver(() -> future.completeExceptionally(failure));
        }
    }

    /** Ends the wait; returns false if it had ended already. */
    protected final boolean decide() {
        if (alarm != null) {
            alarm.cancel();
            alarm = null;
        }
        boolean first = !decided;
        decided = true;
        return first;
    }

    /** Runs the action that completes the future. */
    protected void deliver(Runnable completion) {
        client.port().dispatch(completion);
    }

    /** Returns the exception for a grant whose session was lost before the caller received the grant. */
    protected final RuntimeException lostBeforeDelivery() {
        synchronized (client) {
            return client.isClosed()
                    ? client.closedException()
                    : new SessionLostException("The session was lost before the grant could be delivered. Try again");
        }
    }
}
