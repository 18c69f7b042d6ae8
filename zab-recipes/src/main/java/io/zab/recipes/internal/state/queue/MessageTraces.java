package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.TracedOffer;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * The trace contexts of messages. A part of mount version 5. A context never outlasts its message, and never changes the
 * result of its offer: one that is too long, or that the memory has no capacity for, is left out.
 *
 * <p>From version 6 on, contexts change the result of no record. They use only memory that is free, and are evicted when
 * other data takes it. The newest go first, because a queue delivers the oldest messages next.
 */
public final class MessageTraces extends RecipeState<TracedOffer> implements RecipeState.Finisher {
    /** Keeps the apply thread from spending long on a record that lowers a limit. Later records evict the rest. */
    private static final int EVICTIONS_PER_RECORD = 16_384;

    private record Row(String queue, String trace) {
        long charge() {
            return Charges.ROW_BYTES / 2 + 2L * (queue.length() + trace.length());
        }

        Row compact() {
            return new Row(queue.intern(), trace);
        }
    }

    private final QueueState queues;
    /** By message id. */
    private final Table<Long, Row> traces = new Table<Long, Row>(
                    Codec.longs(), Codec.records(Row.class), (_, row) -> row.charge(), (_, row) -> row.queue())
            .compactedBy(Row::compact);

    private final Map<String, TreeSet<Long>> idsByNamespace = new HashMap<>();

    MessageTraces(ReplicatedState state, QueueState queues) {
        super(state, TracedOffer.class);
        this.queues = queues;
        state.markEvictable(traces);
    }

    @Override
    protected Result apply(TracedOffer offer) {
        return queues.offer(offer);
    }

    void onOffered(long id, String queue, String trace) {
        Row row = new Row(queue, trace);
        if (trace.length() <= TracedOffer.TRACE_CHARS_MAX && state.checkMemory(queue, row.charge()) == null) {
            Long key = id; // The table and the index share one box.
            traces.put(key, row.compact());
            index(key, row);
        }
    }

    private void index(Long id, Row row) {
        idsByNamespace
                .computeIfAbsent(Namespace.nameIn(row.queue()), _ -> new TreeSet<>())
                .add(id);
    }

    @Override
    public void finishRecord() {
        if (traces.size() == 0 || !state.has(Feature.EVICTABLE_TRACES)) {
            return;
        }
        int left = EVICTIONS_PER_RECORD;
        for (var quota : state.budget().quotas()) {
            TreeSet<Long> ids = idsByNamespace.get(quota.key());
            for (; ids != null && !ids.isEmpty() && left > 0 && state.usage().of(quota.key()) > quota.value(); left--) {
                forget(ids.last());
            }
        }
        for (;
                traces.size() > 0
                        && left > 0
                        && state.usedBytes() > state.budget().limit();
                left--) {
            forget(Objects.requireNonNull(traces.rows().floor(Long.MAX_VALUE)).key());
        }
    }

    /** Returns a message's context; empty if it has none. The caller needs no monitor. */
    public String of(long id) {
        Row row = traces.get(id);
        return row == null ? "" : row.trace();
    }

    /** Returns the current charges by message id. Later changes do not affect them. */
    LongUnaryOperator charges() {
        var rows = traces.rows();
        return id -> {
            Row row = rows.get(id);
            return row == null ? 0 : row.charge();
        };
    }

    void forget(long id) {
        Row row = traces.remove(id);
        if (row != null) {
            idsByNamespace.computeIfPresent(Namespace.nameIn(row.queue()), (_, ids) -> {
                ids.remove(id);
                return ids.isEmpty() ? null : ids;
            });
        }
    }

    @Override
    protected void reindex() {
        idsByNamespace.clear();
        traces.rows().forEach(row -> index(row.key(), row.value()));
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(traces);
    }
}
