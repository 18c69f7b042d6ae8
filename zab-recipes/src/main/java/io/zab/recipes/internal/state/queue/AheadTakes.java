package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.TakeAhead;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import java.util.function.Predicate;

/**
 * The leases that consumers took ahead of their handlers, until they begin. A part of mount version 5.
 *
 * <p>Such a message is reported as ready, and a crash counts toward none of its limits. A handler may have seen it all the
 * same, because the consumer does not wait for a record before the call. So its later deliveries show a higher attempt,
 * and it is never taken ahead again. At most one of its crashes goes uncounted.
 */
public final class AheadTakes extends RecipeState<TakeAhead> {
    /** @param purged whether the message is deleted when its lease ends. Under mount version 5, only if the lease is undone */
    record Row(String queue, boolean purged) {}

    private final QueueState queues;
    private final Table<ClaimId, Row> takes = new Table<>(ClaimId.CODEC, Codec.records(Row.class), (_, _) -> 0);
    /** The set of the messages that were ahead during a crash: the values are 0. */
    private final Table<Long, Long> heldInCrash = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);
    /** The set of the takes that were purged while they were ahead, and have begun since: the values are 0. */
    private final Table<ClaimId, Long> purgedAndBegun =
            new Table<ClaimId, Long>(ClaimId.CODEC, Codec.longs(), (_, _) -> 0).since(Feature.LASTING_PURGES.version());

    AheadTakes(ReplicatedState state, QueueState queues) {
        super(state, TakeAhead.class);
        this.queues = queues;
        state.addOverhead(heldInCrash, AttemptState.CRASH_ROW_BYTES);
    }

    @Override
    protected Result apply(TakeAhead take) {
        return queues.take(take);
    }

    /** A message is ready only while no waiting take may have it, so a take gets the one that is checked here. */
    boolean mayTakeNext(String queue) {
        QueueIndex index = queues.indexOf(queue);
        return index.hasReady() && isEligible(index.nextReady());
    }

    void onTaken(ClaimId take, String queue) {
        takes.put(take, new Row(queue, false));
        queues.indexOf(queue).countAhead(take, 1);
    }

    private boolean isEligible(long id) {
        Message message = queues.messages().get(id);
        return message != null
                && message.value().length <= TakeAhead.VALUE_BYTES_MAX
                && queues.attempts.crashes(id) == 0
                && heldInCrash.get(id) == null;
    }

    /** Returns the message as its consumer sees it. Attempt 1 must mean that no handler has seen it before. */
    Message asDelivered(long id, Message leased) {
        return heldInCrash.get(id) == null ? leased : leased.leasedTo(leased.taker(), leased.token());
    }

    void onCrashed(long id) {
        heldInCrash.put(id, 0L);
    }

    /** The message has left the queue, or was redriven. */
    void forget(long id) {
        heldInCrash.remove(id);
    }

    boolean covers(Message leased) {
        return takes.get(leased.taker()) != null;
    }

    /** Like {@link #covers}, for use without the monitor. */
    Predicate<Message> covered() {
        var rows = takes.rows();
        return message -> rows.get(message.taker()) != null;
    }

    /** A handler has seen the message. */
    void onBegun(ClaimId take) {
        Row row = takes.remove(take);
        if (row != null) {
            queues.indexOf(row.queue()).countAhead(take, -1);
            if (row.purged() && state.has(Feature.LASTING_PURGES)) {
                purgedAndBegun.put(take, 0L);
            }
        }
    }

    void onTakeEnded(ClaimId take) {
        onBegun(take);
        purgedAndBegun.remove(take);
    }

    /** A purge cannot delete the message yet, because a handler may be running on it. */
    void onPurged(String queue, long id) {
        Message message = queues.messages().get(id);
        if (message != null && message.queue().equals(queue) && covers(message)) {
            takes.put(message.taker(), new Row(queue, true));
        }
    }

    boolean isPurged(Message leased) {
        return covers(leased) ? takes.require(leased.taker()).purged() : purgedAndBegun.get(leased.taker()) != null;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(takes, heldInCrash, purgedAndBegun);
    }

    @Override
    protected void reindex() {
        takes.rows().forEach(row -> queues.indexOf(row.value().queue()).countAhead(row.key(), 1));
    }
}
