package io.zab.recipes.internal.console;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.Engine;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.state.Feature;
import io.zab.recipes.internal.state.Refusal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds, in the local state, the conflicts with other deployments that keep a node from working. Any thread. */
public final class Conflicts {
    private Conflicts() {}

    /**
     * Describes a conflict that should halt this node's rollout. A job that the node has lost while it ran does not count,
     * because all instances would leave service at once.
     */
    public static Optional<String> find(Coordination zab) {
        Engine engine = Engine.of(zab);
        return engine.client()
                .callLocked(() -> Optional.ofNullable(checkNamespace(engine.client()))
                        .or(engine.jobs()::conflictSinceStart)
                        .map(Refusal::message));
    }

    /** Returns whether the cluster checks this node's namespace, and has not accepted it in the current session. */
    public static boolean isNamespaceUnconfirmed(Coordination zab) {
        RecipeClient client = Engine.of(zab).client();
        return client.callLocked(() -> client.application().isNamed()
                && client.isActive(Feature.APPLICATIONS)
                && (!client.state().applications().of(client.session().id()).isNamed()
                        || checkNamespace(client) != null));
    }

    private static @Nullable Refusal checkNamespace(RecipeClient client) {
        return client.state().applications().checkNamespace(client.session().id(), client.application());
    }
}
