package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.process.Views;
import io.zab.recipes.internal.process.queue.QueueReads;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads queues from a client's recent answers. */
record RemoteQueueReads(Views views, Map<ClaimId, View.Trace> traces) implements QueueReads {
    private static final Duration AGE_MAX = Duration.ofMillis(100);

    @Override
    public @Nullable Bounds createdWith(String queue) {
        return views.recent(new Query.QueueBounds(queue), AGE_MAX)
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
        return views.recent(new Query.QueueLoad(queue, Integer.MAX_VALUE), AGE_MAX);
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

    @Override
    public @Nullable Refusal checkMemory(String queue, long bytes, View.QueueLoad load) {
        return bytes <= load.freeBytes()
                ? null
                : Refusal.limit(Kind.QUEUE.named(queue) + " needs " + bytes
                        + " bytes, and the cluster's memory budget leaves it " + Math.max(0, load.freeBytes())
                        + ". Consume messages or delete keys, then try again");
    }
}
