package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Growth;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.process.Views;
import io.zab.recipes.internal.process.queue.QueueReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads queues from a client's recent answers. */
record RemoteQueueReads(Views views, Map<ClaimId, View.Trace> traces) implements QueueReads {
    private static final Duration AGE_MAX = Duration.ofMillis(100);

    @Override
    public void refresh(Set<String> queues, boolean awaitAll) {
        List<Query> queries = new ArrayList<>();
        for (String queue : queues) {
            queries.add(new Query.QueueBounds(queue));
            queries.add(new Query.QueueLoad(queue, Integer.MAX_VALUE));
        }
        queries.add(new Query.LimitBytes());
        views.refresh(queries, AGE_MAX, awaitAll);
    }

    @Override
    public @Nullable Bounds createdWith(String queue) {
        return views.last(new Query.QueueBounds(queue), AGE_MAX)
                .first(View.CreatedWith.class)
                .map(View.CreatedWith::bounds)
                .orElse(null);
    }

    @Override
    public boolean mayInherit() {
        return true;
    }

    @Override
    public Answer load(String queue) {
        return views.last(new Query.QueueLoad(queue, Integer.MAX_VALUE), AGE_MAX);
    }

    /** Returns false, so a forecast counts a repeated offer as a new message. */
    @Override
    public boolean isRepeat(String queue, String key) {
        return false;
    }

    @Override
    public String traceOf(ClaimId take, long id) {
        View.Trace pushed = traces.get(take);
        return pushed != null && pushed.id() == id ? pushed.trace() : "";
    }

    /**
     * @param freeBytes what the budget and the heaps leave, without any quota
     * @param spareOverhead the overhead that takes nothing from that, because the heaps hold more than the budget
     */
    private record Capacity(long freeBytes, long spareOverhead) {}

    /** The load does not show whether a quota is the lowest limit, so offers that exceed it need the cluster's capacity. */
    @Override
    public @Nullable Refusal checkMemory(String queue, long bytes, Growth ahead, View.QueueLoad load) {
        if (ahead.charges() + ahead.overhead() + bytes <= load.freeBytes()) {
            return null;
        }
        Capacity cluster = capacity();
        long own = ahead.of(Namespace.nameIn(queue)) + bytes;
        long total = ahead.charges() + Math.max(0, ahead.overhead() - cluster.spareOverhead()) + bytes;
        return total <= load.freeBytes() || (own <= load.freeBytes() && total <= cluster.freeBytes())
                ? null
                : Refusal.limit(Kind.QUEUE.named(queue) + " needs " + total
                        + " bytes, and the cluster's memory budget leaves it " + Math.max(0, load.freeBytes())
                        + ". Consume messages or delete keys, then try again");
    }

    private Capacity capacity() {
        Answer limit = views.last(new Query.LimitBytes(), AGE_MAX);
        long[] amounts =
                limit.all(View.Amount.class).mapToLong(View.Amount::value).toArray();
        return amounts.length < 3 ? new Capacity(0, 0) : new Capacity(amounts[1], amounts[2]);
    }
}
