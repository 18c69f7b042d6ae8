package io.zab.recipes.internal.work;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.client.Client;
import io.zab.recipes.internal.client.Lease;
import io.zab.recipes.internal.client.Outbox;
import io.zab.recipes.internal.client.Scheduler;
import io.zab.recipes.internal.client.SessionHold;
import io.zab.recipes.internal.state.Checks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One ownership of one item on one worker: start, stop, release, in that order. All methods run under the client's monitor;
 * the handler runs on the callback executor.
 */
final class ItemRun {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    private final Client client;
    private final WorkerClient worker;
    private final String item;
    final SessionHold hold;
    private final List<Outbox.Waiter> releaseWaiters = new ArrayList<>();
    private Scheduler.@Nullable Alarm stopTimeout;
    private boolean starting;
    /** Whether start has returned normally and stop has not been called. */
    private boolean running;

    private boolean stopWanted;
    private boolean finished;

    ItemRun(Client client, WorkerClient worker, Lease lease, long id, Item granted) {
        this.client = client;
        this.worker = worker;
        this.item = granted.name();
        this.hold = new SessionHold(client, lease, granted.owner(), id, granted.token(), this::onReleasedByHandler);
        client.beginManagedTask();
    }

    boolean isFinished() {
        return finished;
    }

    /** Returns whether the handler's start method is still running, which a stop timeout does not end. */
    boolean isStarting() {
        return starting;
    }

    String item() {
        return item;
    }

    void start() {
        starting = true;
        client.port().dispatch(() -> {
            boolean valid = hold.isValid();
            boolean started = valid && callStart();
            synchronized (client) {
                starting = false;
                running = started;
                if (!started) {
                    finish(valid);
                } else if (stopWanted) {
                    callStop();
                }
                worker.reconcile(item);
            }
        });
    }

    private boolean callStart() {
        try {
            worker.handler.start(item, hold);
            return true;
        } catch (Throwable t) {
            LOG.warn(
                    "The handler of {} could not start item {}; it is placed again",
                    worker.label(),
                    Checks.quote(item),
                    t);
            return false;
        }
    }

    /** Stops the item while its hold is still valid, if it is. */
    void stop() {
        if (stopWanted || finished) {
            return;
        }
        stopWanted = true;
        if (!starting && !running) {
            finish(false);
            return;
        }
        stopTimeout = client.scheduler().after(worker.stopTimeout.toNanos(), () -> {
            LOG.warn(
                    "Item {} of {} did not stop within {}; its hold is invalidated",
                    Checks.quote(item),
                    worker.label(),
                    worker.stopTimeout);
            hold.lose();
            finish(false);
        });
        if (running) {
            callStop();
        }
    }

    void lose() {
        hold.lose();
        stop();
    }

    private void callStop() {
        running = false;
        client.port().dispatch(() -> {
            try {
                var unused = worker.handler.stop(item).whenComplete((value, failure) -> onStopped(failure));
            } catch (Throwable t) {
                onStopped(t);
            }
        });
    }

    private void onStopped(@Nullable Throwable failure) {
        if (failure != null) {
            LOG.warn(
                    "The handler of {} failed to stop item {}; it is released anyway",
                    worker.label(),
                    Checks.quote(item),
                    failure);
        }
        synchronized (client) {
            finish(false);
        }
    }

    private void onReleasedByHandler(Outbox.Waiter waiter) {
        if (finished) {
            waiter.done(null);
        } else {
            releaseWaiters.add(waiter);
            finish(!stopWanted);
        }
    }

    private void finish(boolean failed) {
        if (finished) {
            return;
        }
        finished = true;
        if (stopTimeout != null) {
            stopTimeout.cancel();
        }
        hold.invalidate();
        client.endManagedTask();
        worker.onFinished(
                this,
                new WorkCommand.Release(hold.item(), hold.token(), failed),
                failure -> releaseWaiters.forEach(waiter -> waiter.done(failure)));
    }
}
