package io.zab.recipes.internal.node.console;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Linger;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.lock.Holder;
import io.zab.recipes.work.Assignment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads long lists from a node's state on the caller's thread. A recipe's own read builds its list as soon as the cluster
 * answers, however many other lists still wait for their callers. Thread-safe.
 */
public final class StateReader {
    private static final List<Kind> HELD_KINDS = List.of(Kind.ELECTION, Kind.SEMAPHORE, Kind.READ_WRITE_LOCK);

    private final RecipeNode node;

    private StateReader(RecipeNode node) {
        this.node = node;
    }

    /** Completes with a reader that sees every write completed before this call. */
    public static CompletableFuture<StateReader> current(Coordination zab) {
        RecipeNode node = RecipeNode.of(zab);
        return node.process().read(() -> true, _ -> new StateReader(node));
    }

    public ConfigView settings() {
        return node.process().callLocked(node.parts().config()::view);
    }

    public List<Assignment> assignment(String group) {
        return all(new Query.Assignments(group), View.Assigned.class)
                .map(View.Assigned::assignment)
                .toList();
    }

    public List<View.Dead> deadLetters(String queue, long afterId, int max) {
        return all(new Query.DeadLetters(queue, afterId, max), View.Dead.class).toList();
    }

    public Linger lingerOf(String name, long token) {
        return node.process().callLocked(() -> node.parts().locks().lingerOf(name, token));
    }

    /** Returns the holders of a lock, a semaphore or an election, whichever has the name. */
    public List<Holder> holders(String name) {
        return node.process().callLocked(() -> {
            Kind kind = HELD_KINDS.stream()
                    .filter(each -> node.state().checkName(each, name) == null)
                    .findFirst()
                    .orElse(Kind.LOCK);
            return all(new Query.Holders(kind, name), View.Held.class)
                    .map(View.Held::holder)
                    .toList();
        });
    }

    private <V extends View> Stream<V> all(Query query, Class<V> type) {
        Answer answer = node.process().callLocked(() -> node.answer(query));
        Checks.require(answer.refusal());
        return answer.all(type);
    }
}
