package io.zab.recipes.internal.node;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Growth;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.process.queue.QueueReads;
import io.zab.recipes.internal.state.RecipeParts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads a node's own queues. */
record NodeQueueReads(RecipeParts parts, NodeViews views) implements QueueReads {
    @Override
    public @Nullable Bounds createdWith(String queue) {
        return parts.queues().boundsOf(queue);
    }

    @Override
    public boolean mayInherit() {
        return false;
    }

    @Override
    public Answer load(String queue) {
        return views.recent(new Query.QueueLoad(queue, 0), Duration.ZERO);
    }

    @Override
    public boolean isRepeat(String queue, String key) {
        return views.node.process().callLocked(() -> parts.queues().extension().isRepeat(queue, key));
    }

    @Override
    public String traceOf(ClaimId take, long id) {
        return parts.queues().traces.of(id);
    }

    @Override
    public @Nullable Refusal checkMemory(String queue, long bytes, Growth ahead, View.QueueLoad load) {
        return views.node
                .process()
                .callLocked(() -> parts.state().budget().check(Namespace.nameIn(queue), bytes, bytes, ahead));
    }
}
