package io.zab.recipes.internal.process.queue;

import io.zab.MountHost;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.format.command.DeliveryCommand;
import io.zab.recipes.internal.format.command.FailWithFrames;
import io.zab.recipes.internal.format.command.OwnBoundsCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.TimedOfferCommand;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.queue.QueueOptions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the records for one handle's offers, takes and nacks.
 *
 * <p>A record of mount version 1 must name the bounds that the queue was created with. If the handle's bounds differ,
 * it asks for version 2, whose records may name any. While a node holds that version back, the handle uses the queue's
 * bounds, so that a rolling deploy keeps working.
 */
public final class QueueRequests {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    /** How long requests wait for version 2 before they use the queue's bounds. */
    private static final long ACTIVATION_NANOS = TimeUnit.SECONDS.toNanos(1);

    final RecipeProcess process;
    final String name;
    private final Bounds bounds;
    private final boolean inherits;
    private final boolean countsCrashes;
    /** Bounded by the limits on operations and claims. */
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);

    private volatile boolean activated;
    private volatile boolean heldBack;
    private volatile boolean asking;
    private boolean warned;

    QueueRequests(RecipeProcess process, String name, QueueOptions options) {
        this.process = process;
        this.name = name;
        this.bounds = new Bounds(options.maxMessages(), options.maxBytes(), options.maxAttempts());
        this.inherits = options.isInherited();
        this.countsCrashes = options.countCrashes();
        // Such a handle always names the queue's bounds, so it never needs version 2.
        this.heldBack = inherits;
    }

    String label() {
        return Kind.QUEUE.named(name);
    }

    private boolean allowsOwnBounds() {
        return activated || process.gate(Feature.CHANGED_QUEUE_OPTIONS).isOpen();
    }

    Bounds boundsInUse() {
        return Objects.requireNonNullElse(process.views().queues().createdWith(name), bounds);
    }

    /** Lets a client learn the inherited bounds. Under the monitor, it does not wait for the answer. */
    void fetchInheritedBounds() {
        var unused = requested();
    }

    /** Returns whether a delivery of this process still has its lease. */
    boolean isLeased(ClaimId take) {
        process.assertLocked();
        return process.views().hasClaim(take);
    }

    Bounds requested() {
        return inherits ? boundsInUse() : bounds;
    }

    private boolean inheritsRemotely() {
        return inherits && process.views().queues().mayInherit();
    }

    private byte[] inheritingTake(ClaimId claim, long leaseNanos, boolean waits, boolean byConsumer) {
        fetchInheritedBounds(); // Only rejectIfExhausted needs them.
        var take = new QueueCommand.Take(claim, name, Bounds.INHERITED, leaseNanos, waits);
        return Records.encode(new DeliveryCommand.Take(take, byConsumer));
    }

    /** Returns the bounds that an offer names. */
    Bounds offered() {
        return inheritsRemotely() ? Bounds.INHERITED : requested();
    }

    /** The queue stores only the number, so inherited options treat any but the default as explicit. */
    private boolean countsCrashes() {
        return inherits ? boundsInUse().maxAttempts() != bounds.maxAttempts() : countsCrashes;
    }

    private boolean limitsDeliveries() {
        return countsCrashes() && process.isActive(Feature.DELIVERY_LIMITS);
    }

    /** Returns the record of a take. */
    byte[] take(ClaimId claim, long leaseNanos, boolean waits) {
        process.assertLocked();
        if (inheritsRemotely()) {
            return inheritingTake(claim, leaseNanos, waits, false);
        }
        if (limitsDeliveries()) {
            var take = new QueueCommand.Take(
                    claim, name, requested(), Math.max(leaseNanos, DeliveryCommand.BEGIN_NANOS), waits);
            return Records.encode(new DeliveryCommand.Take(take, false));
        }
        if (allowsOwnBounds()) {
            return Records.encode(
                    new OwnBoundsCommand.Take(new QueueCommand.Take(claim, name, requested(), leaseNanos, waits)));
        }
        Bounds named = heldBack ? boundsInUse() : bounds;
        if (!named.equals(bounds)) {
            ask();
        }
        return Records.encode(new QueueCommand.Take(claim, name, named, leaseNanos, waits));
    }

    /** Like {@link #take}, for a consumer. */
    byte[] consumerTake(ClaimId claim, long leaseNanos) {
        if (inheritsRemotely()) {
            return inheritingTake(claim, leaseNanos, true, true);
        }
        var take = new QueueCommand.Take(claim, name, requested(), leaseNanos, true);
        if (limitsDeliveries()) {
            return Records.encode(new DeliveryCommand.Take(take, true));
        }
        return process.isActive(Feature.CRASH_COUNTS)
                ? Records.encode(new AttemptCommand.ConsumerTake(take))
                : take(claim, leaseNanos, true);
    }

    /** Records that a delivery begins, and reports whether the application may see it. */
    void begin(long id, Message leased, long leaseNanos, Consumer<Boolean> then) {
        process.assertLocked();
        var begin = new DeliveryCommand.Begin(new QueueCommand.Extend(id, leased.token(), leaseNanos));
        process.outbox()
                .send(Records.encode(begin), failure -> then.accept(failure == null && isLeased(leased.taker())));
    }

    /**
     * Fails a delivery that exceeds maxAttempts because an earlier take did not count its crash, as under mount version
     * 3. Repeating that makes the message a dead letter.
     */
    boolean rejectIfExhausted(View.Taken taken) {
        process.assertLocked();
        Message leased = taken.message();
        boolean exhausted = countsCrashes() && leased.attempts() > requested().maxAttempts() && taken.crashes() > 0;
        if (exhausted) {
            String cause = AttemptCommand.CRASHED + ", perhaps before any handler saw it";
            process.outbox().send(nack(taken.id(), leased.token(), 0, cause), Outbox.Waiter.NONE);
        }
        return exhausted;
    }

    /** Returns the record of a failed attempt. The cause may be empty, and is dropped before mount version 3. */
    byte[] nack(long id, long token, long delayNanos, String cause) {
        QueueCommand.Nack nack = new QueueCommand.Nack(id, token, delayNanos);
        return !cause.isEmpty() && process.gate(Feature.DEAD_LETTER_CAUSES).isOpen()
                ? Records.encode(new AttemptCommand.Fail(nack, FailureText.of(cause)))
                : Records.encode(nack);
    }

    /** Adds the stack frames, if the mount version and the payload limit allow it. */
    byte[] nack(long id, long token, long delayNanos, String cause, List<String> frames) {
        if (!frames.isEmpty()
                && !cause.isEmpty()
                && process.gate(Feature.MESSAGE_HISTORY).isOpen()) {
            var fail = new AttemptCommand.Fail(new QueueCommand.Nack(id, token, delayNanos), FailureText.of(cause));
            byte[] record = Records.encode(new FailWithFrames(fail, frames));
            if (record.length <= process.settings().payloadBytesMax().getAsInt()) {
                return record;
            }
        }
        return nack(id, token, delayNanos, cause);
    }

    /** Returns the record that returns a message whose consumer was cut off. */
    byte[] lose(long id, long token) {
        return process.gate(Feature.CRASH_COUNTS).isOpen()
                ? Records.encode(new AttemptCommand.Lose(id, token))
                : nack(id, token, 0, "");
    }

    QueueCommand.Offer offerCommand(int priority, long delayNanos, byte[] value) {
        return new QueueCommand.Offer(name, offered(), priority, delayNanos, value);
    }

    /**
     * Returns the oldest form of record that can express an offer.
     *
     * @param ownBounds whether its bounds may differ from the queue's. A key or a time implies that
     */
    byte[] encodeOffer(
            QueueCommand.Offer offer, boolean ownBounds, PreparedOffer.@Nullable Key key, @Nullable Long timeMillis) {
        if (key != null) {
            var keyed = new OwnBoundsCommand.KeyedOffer(offer, key.value(), key.retentionNanos(), key.maxKeys());
            return timeMillis == null
                    ? Records.encode(keyed)
                    : Records.encode(new TimedOfferCommand.KeyedOffer(keyed, timeMillis));
        }
        if (timeMillis != null) {
            return Records.encode(new TimedOfferCommand.Offer(offer, timeMillis));
        }
        return ownBounds ? Records.encode(new OwnBoundsCommand.Offer(offer)) : Records.encode(offer);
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
        byte[] record =
                encodeOffer(ownBounds ? offer : offer.with(heldBack ? boundsInUse() : bounds), ownBounds, null, null);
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
            LOG.warn("The new options of {} do not apply yet: {}", label(), failure.getMessage());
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
