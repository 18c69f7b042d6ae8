package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.OfferCommand;
import io.zab.recipes.internal.format.command.OwnBoundsCommand;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What mount version 2 adds to the queues' state: offer keys, and the attempt limits of takes. A key has a timer once
 * its message has left the queue.
 */
public final class KeysAndAttemptLimits extends RecipeState<OwnBoundsCommand> {
    /** In place of a retention, from mount version 5 on: the key names its message until an offer takes it over. */
    private static final long RELEASED = -1;

    record OfferKey(String queue, String key, long retentionNanos) {}

    private final QueueState queues;
    /** By the id of the message that was offered with the key. */
    private final Table<Long, OfferKey> keys = new Table<>(
            Codec.longs(),
            Codec.records(OfferKey.class),
            (_, row) -> Charges.ofOfferKey(row.queue(), row.key()),
            (_, row) -> row.queue());
    /** The takes whose maxAttempts differs from the one that their queue was created with. */
    private final Table<ClaimId, Long> attemptLimits =
            new Table<>(ClaimId.CODEC, Codec.longs(), (_, _) -> Charges.ROW_BYTES / 2);

    /** Message ids by queue and key. */
    private final Map<String, Map<String, Long>> ids = new HashMap<>();

    KeysAndAttemptLimits(ReplicatedState state, QueueState queues) {
        super(state, OwnBoundsCommand.class);
        this.queues = queues;
    }

    /** Returns the message ids by key. */
    public Map<String, Long> keysOf(String queue) {
        return ids.getOrDefault(queue, Map.of());
    }

    /** Returns whether an offer with this key would add nothing. */
    public boolean isRepeat(String queue, String key) {
        Long id = keysOf(queue).get(key);
        return id != null && !isReleased(id);
    }

    private boolean isReleased(long id) {
        return keys.require(id).retentionNanos() == RELEASED;
    }

    @Override
    protected Result apply(OwnBoundsCommand command) {
        return switch (command) {
            case OfferCommand offer -> queues.offer(offer);
            case OwnBoundsCommand.Take take -> queues.take(take);
            case OwnBoundsCommand.Cancel(String queue, long id) -> Result.of(queues.cancel(queue, id));
        };
    }

    /** Returns the result of an offer whose key is a repeat or is refused; null if the offer may add its message. */
    @Nullable
    Result settle(OwnBoundsCommand.KeyedOffer keyed) {
        String queue = keyed.offer().queue();
        Map<String, Long> known = keysOf(queue);
        Long first = known.get(keyed.key());
        if (first != null && !isReleased(first)) {
            return Result.of(first);
        }
        Refusal refusal = OwnBoundsCommand.checkKey(keyed.key(), keyed.retentionNanos());
        if (refusal != null) {
            return refusal;
        }
        // Forgetting a key early instead would let a retry duplicate its message.
        if (first == null && known.size() >= keyed.maxKeys()) {
            Refusal full = Refusal.limit(
                    Kind.QUEUE.named(queue) + " remembers " + known.size() + " offer keys, and maxKeys is "
                            + keyed.maxKeys() + ". Try again later, raise maxKeys, or shorten the key retention");
            queues.listener.onFull(queue, full);
            return full;
        }
        return null;
    }

    void onOffered(long id, OwnBoundsCommand.KeyedOffer keyed) {
        OfferKey row = new OfferKey(keyed.offer().queue(), keyed.key(), keyed.retentionNanos());
        Long released = keysOf(row.queue()).get(row.key());
        if (released != null) {
            forget(released);
        }
        keys.put(id, row);
        index(id, row);
    }

    private void index(long id, OfferKey row) {
        ids.computeIfAbsent(row.queue(), _ -> new HashMap<>()).put(row.key(), id);
    }

    /** Lets the next offer with a message's key add a message. */
    void release(long id) {
        OfferKey row = keys.require(id);
        if (queues.messages().get(id) == null) {
            forget(id);
        } else {
            keys.put(id, new OfferKey(row.queue(), row.key(), RELEASED));
        }
    }

    void onMessageRemoved(long id) {
        OfferKey row = keys.get(id);
        if (row != null && (row.retentionNanos() == 0 || isReleased(id))) {
            forget(id);
        } else if (row != null) {
            state.timers().start(this, id, row.retentionNanos());
        }
    }

    /** A key's retention has run out. */
    @Override
    protected void onTimer(long id) {
        forget(id);
    }

    private void forget(long id) {
        OfferKey row = keys.require(id);
        state.timers().cancel(this, id);
        keys.remove(id);
        ids.computeIfPresent(row.queue(), (_, known) -> {
            known.remove(row.key());
            return known.isEmpty() ? null : known;
        });
    }

    void setAttemptLimit(ClaimId take, int maxAttempts) {
        attemptLimits.put(take, (long) maxAttempts);
    }

    long attemptLimit(ClaimId take, int ofQueue) {
        Long limit = attemptLimits.get(take);
        return limit == null ? ofQueue : limit;
    }

    void onTakeEnded(ClaimId take) {
        attemptLimits.remove(take);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(keys, attemptLimits);
    }

    @Override
    protected void reindex() {
        ids.clear();
        keys.rows().forEach(row -> index(row.key(), row.value()));
    }

    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.OFFER_KEYS,
                () -> {
                    var queued = queues.messages();
                    return keys.items(
                            (id, key, bytes) -> new Inventory.Item(key.queue(), id, bytes, queued.get(id) == null));
                },
                (_, id) -> {
                    boolean retained = keys.get(id) != null && queues.messages().get(id) == null;
                    if (retained) {
                        forget(id);
                    }
                    return retained;
                });
    }
}
