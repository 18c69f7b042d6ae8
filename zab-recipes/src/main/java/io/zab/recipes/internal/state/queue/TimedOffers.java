package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.OfferCommand;
import io.zab.recipes.internal.format.command.TimedOfferCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** The messages that are delayed until a wall-clock time, in Unix milliseconds. A part of mount version 3. */
public final class TimedOffers extends RecipeState<TimedOfferCommand> {
    /** Keeps the apply thread from spending long on one record. */
    private static final int RELEASES_PER_RECORD = 4096;

    private record Due(long time, long id) {}

    private final QueueState queues;
    /** By message id. */
    private final Table<Long, Long> times = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> Charges.TIMER_BYTES);

    private final TreeSet<Due> pending =
            new TreeSet<>(Comparator.comparingLong(Due::time).thenComparingLong(Due::id));

    TimedOffers(ReplicatedState state, QueueState queues) {
        super(state, TimedOfferCommand.class);
        this.queues = queues;
    }

    /** Returns the earliest time that a message waits for; {@link Long#MAX_VALUE} if none waits. */
    public long nextTime() {
        return pending.isEmpty() ? Long.MAX_VALUE : pending.first().time();
    }

    @Override
    protected Result apply(TimedOfferCommand command) {
        return switch (command) {
            case OfferCommand offer -> queues.offer(offer);
            case TimedOfferCommand.Release(long time) -> release(time);
        };
    }

    private Result release(long time) {
        for (int i = 0; i < RELEASES_PER_RECORD && !pending.isEmpty() && nextTime() <= time; i++) {
            long id = pending.first().id();
            forget(id);
            queues.setStatus(id, Message.Status.READY);
        }
        return Result.TRUE;
    }

    /** Delays a message that is not leased, in place of its earlier delay or time. */
    void hold(long id, long time) {
        queues.setStatus(id, Message.Status.DELAYED);
        times.put(id, time);
        pending.add(new Due(time, id));
    }

    void forget(long id) {
        Long time = times.remove(id);
        if (time != null) {
            pending.remove(new Due(time, id));
        }
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(times);
    }

    @Override
    protected void reindex() {
        pending.clear();
        times.rows().forEach(row -> pending.add(new Due(row.value(), row.key())));
    }
}
