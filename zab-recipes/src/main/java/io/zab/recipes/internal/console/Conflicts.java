package io.zab.recipes.internal.console;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.Engine;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.state.Feature;
import io.zab.recipes.internal.state.Refusal;
import io.zab.recipes.internal.view.Answer;
import io.zab.recipes.internal.view.Query;
import io.zab.recipes.internal.view.View;
import java.time.Duration;
import java.util.Optional;

/** Finds, in the local state, the conflicts with other deployments that keep a node from working. Any thread. */
public final class Conflicts {
    private Conflicts() {}

    /**
     * Describes a conflict that should halt this node's rollout. A job that the node has lost while it ran does not count,
     * because all instances would leave service at once.
     */
    public static Optional<String> find(Coordination zab) {
        Engine engine = Engine.of(zab);
        return Optional.ofNullable(checkNamespace(engine.client()).refusal())
                .or(() -> engine.client().callLocked(engine.jobs()::conflictSinceStart))
                .map(Refusal::message);
    }

    /** Returns whether the cluster checks this node's namespace, and has not accepted it in the current session. */
    public static boolean isNamespaceUnconfirmed(Coordination zab) {
        RecipeClient client = Engine.of(zab).client();
        return client.application().isNamed()
                && client.isActive(Feature.APPLICATIONS)
                && (!client.callLocked(() ->
                                client.views().isAnnounced(client.session().id(), false))
                        || checkNamespace(client).first(View.Amount.class).isEmpty());
    }

    private static Answer checkNamespace(RecipeClient client) {
        long session = client.callLocked(client.session()::id);
        return client.views()
                .recent(new Query.NamespaceConflict(session, client.application()), Duration.ofMillis(100));
    }
}
