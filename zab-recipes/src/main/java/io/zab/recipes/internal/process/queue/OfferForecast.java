package io.zab.recipes.internal.process.queue;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Growth;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Predicts from this process's views how many offers of a list the cluster will store. While nothing else writes, the
 * cluster stores at least that many.
 */
public final class OfferForecast {
    private static final View.QueueLoad UNKNOWN = new View.QueueLoad(0, 0, 0, false, Long.MAX_VALUE);

    /** One queue, with the offers that precede the next one. */
    private static final class Expected {
        final @Nullable Refusal invalid;
        final View.QueueLoad load;
        final Set<String> newKeys = new HashSet<>();
        long messages;
        long bytes;
        long keys;

        Expected(Answer answer) {
            invalid = answer.refusal();
            load = answer.first(View.QueueLoad.class).orElse(UNKNOWN);
            messages = load.messages();
            bytes = load.bytes();
            keys = load.keys();
        }
    }

    private final QueueReads reads;
    private final Map<String, Expected> queues = new HashMap<>();
    private final Growth growth = new Growth();
    private int accepted;
    private @Nullable Refusal refusal;

    private OfferForecast(QueueReads reads) {
        this.reads = reads;
    }

    /** Lets a client wait for its server's answers about the requests' queues. The caller must hold no lock. */
    public static void refresh(List<? extends PreparedRequest> requests) {
        refresh(requests, true);
    }

    /** Like {@link #refresh}, but some of very many queues may keep their older answers. */
    public static void refreshBriefly(List<? extends PreparedRequest> requests) {
        refresh(requests, false);
    }

    private static void refresh(List<? extends PreparedRequest> requests, boolean awaitAll) {
        if (!requests.isEmpty()) {
            Set<String> queues = new LinkedHashSet<>();
            requests.forEach(request -> queues.add(request.queue()));
            requests.getFirst().process.views().queues().refresh(queues, awaitAll);
        }
    }

    /**
     * Predicts without waiting, so call {@link #refresh} first. The caller must not hold the monitor.
     *
     * @param offers at least one, to any queues
     * @param ahead the offers that will be stored before them
     * @param weight how many times each offer after the first counts, to leave capacity for other senders
     */
    public static OfferForecast of(List<PreparedOffer> offers, Collection<OfferTally> ahead, int weight) {
        OfferForecast forecast =
                new OfferForecast(offers.getFirst().process.views().queues());
        offers.forEach(offer ->
                forecast.queues.computeIfAbsent(offer.queue(), queue -> new Expected(forecast.reads.load(queue))));
        ahead.forEach(forecast::assume);
        for (PreparedOffer offer : offers) {
            forecast.refusal = forecast.admit(offer, forecast.accepted == 0 ? 1 : weight);
            if (forecast.refusal != null) {
                break;
            }
            forecast.accepted++;
        }
        return forecast;
    }

    /** Returns how many offers would be accepted before the first refusal. */
    public int accepted() {
        return accepted;
    }

    public @Nullable Refusal refusal() {
        return refusal;
    }

    /** Returns whether a consumer holds a message of one of the offers' queues, or waits for one. */
    public boolean consumed() {
        return queues.values().stream().anyMatch(queue -> queue.load.consumed());
    }

    private @Nullable Refusal admit(PreparedOffer offer, long times) {
        Expected queue = Objects.requireNonNull(queues.get(offer.queue()));
        String key = offer.key();
        if (queue.invalid != null || (key != null && (reads.isRepeat(offer.queue(), key) || !queue.newKeys.add(key)))) {
            return queue.invalid;
        }
        assume(new OfferTally(offer.queue()).add(offer, times - 1));
        Refusal full = offer.checkBounds(queue.messages + 1, queue.bytes + offer.valueBytes(), queue.keys + 1);
        if (full == null) {
            // As in QueueAdmission, an offer needs room for its queue's row, even if the queue exists.
            full = reads.checkMemory(
                    offer.queue(), Charges.ofRow(offer.queue()) + offer.heapBytes(), growth, queue.load);
        }
        assume(new OfferTally(offer.queue()).add(offer, 1));
        return full;
    }

    private void assume(OfferTally offers) {
        if (offers.messages == 0) {
            return;
        }
        if (growth.namespaces() == 0) {
            growth.add(offers.queue, 0, 0, Charges.OFFER_TIME_BYTES);
        }
        Expected queue = queues.get(offers.queue);
        if (queue == null || (queue.messages == 0 && !queue.load.consumed())) {
            long row = Charges.ofRow(offers.queue);
            growth.add(offers.queue, row, 0, Charges.paddingOf(row) + Charges.QUEUE_BYTES + Charges.NAMESPACE_BYTES);
        }
        offers.addTo(growth);
        if (queue != null) {
            queue.messages += offers.messages;
            queue.bytes += offers.valueBytes;
            queue.keys += offers.keys;
        }
    }
}
