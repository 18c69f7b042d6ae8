package io.zab.recipes.internal.process.queue;

import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.DeliveryCommand;
import io.zab.recipes.internal.format.command.FailWithFrames;
import io.zab.recipes.internal.format.command.OwnBoundsCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.format.command.TimedOfferCommand;
import io.zab.recipes.internal.format.command.TracedOffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the command for each operation on a queue: the newest form that the active mount version has. Pure. */
final class QueueRecords {
    private QueueRecords() {}

    private static boolean has(int version, Feature feature) {
        return version >= feature.version();
    }

    /** @param countsCrashes whether a crash uses up an attempt. With inherited bounds, the state decides that */
    static Command take(int version, QueueCommand.Take take, boolean byConsumer, boolean countsCrashes) {
        if (take.bounds().equals(Bounds.INHERITED)) {
            return new DeliveryCommand.Take(take, byConsumer);
        } else if (countsCrashes && has(version, Feature.DELIVERY_LIMITS)) {
            long lease = byConsumer ? take.leaseNanos() : Math.max(take.leaseNanos(), DeliveryCommand.BEGIN_NANOS);
            return new DeliveryCommand.Take(
                    new QueueCommand.Take(take.claim(), take.queue(), take.bounds(), lease, take.queues()), byConsumer);
        } else if (byConsumer && has(version, Feature.CRASH_COUNTS)) {
            return new AttemptCommand.ConsumerTake(take);
        }
        return has(version, Feature.CHANGED_QUEUE_OPTIONS) ? new OwnBoundsCommand.Take(take) : take;
    }

    /** Returns a failed attempt. It drops the cause and the frames if they are empty, or if the version cannot store them. */
    static Command nack(int version, QueueCommand.Nack nack, String cause, List<String> frames) {
        if (cause.isEmpty() || !has(version, Feature.DEAD_LETTER_CAUSES)) {
            return nack;
        }
        var fail = new AttemptCommand.Fail(nack, FailureText.of(cause));
        return frames.isEmpty() || !has(version, Feature.MESSAGE_HISTORY) ? fail : new FailWithFrames(fail, frames);
    }

    /** Returns a message whose consumer was cut off. */
    static Command lose(int version, long id, long token) {
        return has(version, Feature.CRASH_COUNTS)
                ? new AttemptCommand.Lose(id, token)
                : new QueueCommand.Nack(id, token, 0);
    }

    /**
     * Returns an offer. A key or a time needs its own version, for which the caller waits.
     *
     * @param ownBounds whether its bounds may differ from the queue's. A key or a time implies that
     */
    static Command offer(
            QueueCommand.Offer offer, boolean ownBounds, PreparedOffer.@Nullable Key key, @Nullable Long timeMillis) {
        if (key != null) {
            var keyed = new OwnBoundsCommand.KeyedOffer(offer, key.value(), key.retentionNanos(), key.maxKeys());
            return timeMillis == null ? keyed : new TimedOfferCommand.KeyedOffer(keyed, timeMillis);
        } else if (timeMillis != null) {
            return new TimedOfferCommand.Offer(offer, timeMillis);
        }
        return ownBounds ? new OwnBoundsCommand.Offer(offer) : offer;
    }

    /** Returns an offer with a trace context. The caller has checked that its version is active. */
    static Command traced(
            QueueCommand.Offer offer, PreparedOffer.@Nullable Key key, @Nullable Long timeMillis, String trace) {
        var keyed = key == null
                ? new OwnBoundsCommand.KeyedOffer(offer, "", 0, 0)
                : new OwnBoundsCommand.KeyedOffer(offer, key.value(), key.retentionNanos(), key.maxKeys());
        return new TracedOffer(keyed, timeMillis == null ? TracedOffer.NO_TIME : timeMillis, trace);
    }
}
