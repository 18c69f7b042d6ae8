package io.zab.recipes.internal.process.queue;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Growth;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a queue's handle reads before it proposes. No guarantee may depend on the answers. Any thread. */
public interface QueueReads {
    /** Waits until a client has recent answers about these queues. The other methods never wait for a server. */
    default void refresh(Set<String> queues, boolean awaitAll) {}

    /** Returns the bounds that the queue was created with; null if they are not known. */
    @Nullable
    Bounds createdWith(String queue);

    /** Returns whether this process's records may name {@link Bounds#INHERITED}, which only a client's may. */
    boolean mayInherit();

    /** Returns the answer to {@link Query.QueueLoad}. */
    Answer load(String queue);

    /** Returns whether this process knows that an offer with the key would add nothing. */
    boolean isRepeat(String queue, String key);

    /** Returns the trace context of a message that this process has leased; empty if it has none. */
    String traceOf(ClaimId take, long id);

    /** Predicts whether the queue may take more memory after other records. */
    @Nullable
    Refusal checkMemory(String queue, long bytes, Growth ahead, View.QueueLoad load);
}
