package io.zab.recipes.internal.process.queue;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.MountHost;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a handle work while mount version 1 is active, whose records must name the bounds that the queue was created with.
 * If the handle's bounds differ, it asks for version 2, whose records may name any. While a node holds that version back,
 * the handle uses the queue's bounds, so that a rolling deploy keeps working.
 */
final class VersionOneBounds {
    /** How long requests wait for version 2 before they use the queue's bounds. */
    private static final long ACTIVATION_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecipeProcess process;
    private final String name;
    private final Bounds bounds;
    private final boolean inherits;
    /** Bounded by the limits on operations and claims. */
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);

    private volatile boolean activated;

    private volatile boolean heldBack;

    private volatile boolean asking;

    private boolean warned;

    VersionOneBounds(RecipeProcess process, String name, Bounds bounds, boolean inherits) {
        this.process = process;
        this.name = name;
        this.bounds = bounds;
        this.inherits = inherits;
        // Such a handle always names the queue's bounds, so it never needs version 2.
        this.heldBack = inherits;
    }

    /** Returns the bounds for a take of version 1, and asks for version 2 if they are not the handle's. */
    Bounds forTake() {
        Bounds named = heldBack ? boundsInUse() : bounds;
        if (!named.equals(bounds)) {
            ask();
        }
        return named;
    }

    private boolean allowsOwnBounds() {
        return activated || process.gate(Feature.CHANGED_QUEUE_OPTIONS).isOpen();
    }

    /** Returns the bounds that the queue was created with; those of the handle if it does not exist. */
    Bounds boundsInUse() {
        return Objects.requireNonNullElse(process.views().queues().createdWith(name), bounds);
    }

    /** Proposes an offer without a key. The caller must not hold the monitor. */
    CompletableFuture<Long> offer(QueueCommand.Offer offer) {
        return process.operation(
                completion -> {
                    boolean differs = !allowsOwnBounds() && !boundsInUse().equals(bounds);
                    if (!heldBack && (differs || asking)) {
                        process.runLocked(() -> offerLater(offer, completion));
                        return;
                    }
                    if (differs && !asking) {
                        process.runLocked(this::ask);
                    }
                    propose(offer, MountHost.Lane.DIRECT_WAITING, completion);
                },
                Long.class::cast);
    }

    private void offerLater(QueueCommand.Offer offer, RecipeHost.Completion completion) {
        afterConflict(() -> {
            if (process.isClosed()) {
                completion.complete(null, process.closedException());
            } else {
                propose(offer, MountHost.Lane.DIRECT, completion);
            }
        });
    }

    private void propose(QueueCommand.Offer offer, MountHost.Lane lane, RecipeHost.Completion completion) {
        boolean ownBounds = allowsOwnBounds();
        QueueCommand.Offer named = ownBounds ? offer : offer.with(heldBack ? boundsInUse() : bounds);
        byte[] record = Records.encode(QueueRecords.offer(named, ownBounds, null, null));
        process.host().propose(record, lane, process.settings().proposeTimeout(), (result, failure) -> {
            if (result instanceof Refusal refusal && refusal.cause() == Refusal.Cause.OTHER_BOUNDS) {
                offerLater(offer, completion);
            } else {
                completion.complete(result, failure);
            }
        });
    }

    /** Runs the action once a request can succeed although the bounds differ. */
    void afterConflict(Runnable action) {
        process.assertLocked();
        waiting.add(action);
        if (allowsOwnBounds() || heldBack) {
            release();
        } else {
            ask();
        }
    }

    private void ask() {
        if (asking || inherits) {
            return;
        }
        asking = true;
        var alarm = process.scheduler().after(ACTIVATION_NANOS, () -> {
            heldBack = true;
            release();
        });
        process.gate(Feature.CHANGED_QUEUE_OPTIONS).whenOpen(failure -> {
            alarm.cancel();
            onAnswer(failure);
        });
    }

    private void onAnswer(@Nullable RuntimeException failure) {
        if (failure != null && !warned && !process.isClosed()) {
            warned = true;
            LOG.warn("The new options of {} do not apply yet: {}", Kind.QUEUE.named(name), failure.getMessage());
        }
        activated = failure == null;
        heldBack = failure != null;
        release();
        asking = false;
    }

    private void release() {
        for (Runnable action = waiting.poll(); action != null; action = waiting.poll()) {
            action.run();
        }
    }
}
