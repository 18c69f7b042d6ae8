package io.zab.recipes.internal.process.work;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.SessionHold;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One ownership of one item on one worker: start, stop, release, in that order. All methods run under the
 * monitor; the handler runs on the callback executor.
 */
final class ItemRun {
    private final RecipeProcess process;
    private final LocalWorker worker;
    private final String item;
    private final SessionHold hold;
    private final Lease lease;
    private Scheduler.@Nullable Alarm stopTimeout;
    /** Whether a call of the handler is queued or running. Neither a timeout nor a release ends it. */
    private boolean calling;
    /** Whether stop must still be called: start has not thrown, and the handler has not released the hold itself. */
    private boolean needsStop;

    private boolean stopWanted;
    private boolean timedOut;
    private boolean released;
    private long declinedToken;

    ItemRun(RecipeProcess process, LocalWorker worker, Lease lease, View.OwnedItem granted) {
        this.process = process;
        this.worker = worker;
        this.item = granted.name();
        this.lease = lease;
        this.hold = new SessionHold(
                process, lease, granted.owner(), granted.id(), granted.token(), this::onReleasedByHandler);
        process.beginManagedTask();
    }

    /** Returns whether the item is released and no call of the handler is left, so that another run may begin. */
    boolean isOver() {
        return released && !calling;
    }

    /** Returns whether this run has dealt with the grant, by running it or by declining it. */
    boolean covers(View.OwnedItem granted) {
        return granted.token() == hold.token() || granted.token() == declinedToken;
    }

    /** Releases a new grant of the item if the handler still hangs in this run, because a new run cannot start. */
    void declineIfHanging(View.OwnedItem granted) {
        if (timedOut) {
            declinedToken = granted.token();
            worker.release(new WorkCommand.Release(granted.id(), granted.token(), true), Outbox.Waiter.NONE);
        }
    }

    void start() {
        calling = true;
        needsStop = true;
        dispatch(() -> {
            boolean valid = hold.isValid();
            boolean started = valid && callStart();
            process.runLocked(() -> {
                calling = false;
                if (!started) {
                    needsStop = false;
                    release(valid);
                } else if (stopWanted && needsStop) {
                    dispatchStop();
                }
                reconcileIfOver();
            });
        });
    }

    private void dispatch(Runnable call) {
        process.host().dispatch(() -> {
            worker.callingThreads.add(Thread.currentThread());
            try {
                call.run();
            } finally {
                worker.callingThreads.remove(Thread.currentThread());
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
        if (stopWanted || isOver()) {
            return;
        }
        stopWanted = true;
        if (!calling && !needsStop) {
            release(false);
            return;
        }
        stopTimeout = process.scheduler().after(worker.stopTimeout.toNanos(), this::onStopTimeout);
        if (!calling) {
            dispatchStop();
        }
    }

    void lose() {
        hold.lose();
        stop();
    }

    private void onStopTimeout() {
        LOG.warn(
                "Item {} of {} did not stop within {}; its hold is invalidated",
                Checks.quote(item),
                worker.label(),
                worker.stopTimeout);
        timedOut = true;
        hold.lose();
        release(false);
        worker.reconcile(item);
    }

    private void dispatchStop() {
        calling = true;
        needsStop = false;
        dispatch(() -> {
            try {
                var _ = Objects.requireNonNull(
                                worker.handler.stop(item), "stop returned null. Return a CompletionStage")
                        .whenComplete((_, failure) -> onStopped(failure));
            } catch (Throwable t) {
                onStopped(t);
            }
            process.runLocked(() -> {
                calling = false;
                reconcileIfOver();
            });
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
        process.runLocked(() -> release(false));
    }

    private void onReleasedByHandler(Outbox.Waiter waiter) {
        needsStop = false;
        if (released) {
            waiter.done(null);
        } else {
            release(!stopWanted && lease.isValid(), waiter);
        }
    }

    private void release(boolean failed) {
        release(failed, Outbox.Waiter.NONE);
    }

    private void release(boolean failed, Outbox.Waiter waiter) {
        if (released) {
            return;
        }
        released = true;
        hold.invalidate();
        process.endManagedTask();
        worker.release(new WorkCommand.Release(hold.item(), hold.token(), failed), waiter);
        worker.onRunReleased();
        reconcileIfOver();
    }

    private void reconcileIfOver() {
        if (isOver()) {
            if (stopTimeout != null) {
                stopTimeout.cancel();
            }
            worker.reconcile(item);
        }
    }
}
