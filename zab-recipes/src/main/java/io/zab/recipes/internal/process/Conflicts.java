package io.zab.recipes.internal.process;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import java.time.Duration;
import java.util.Optional;

/** Finds the conflicts with other deployments that keep a process from working. Any thread. */
public final class Conflicts {
    private Conflicts() {}

    /**
     * Describes a conflict or a refused job, consumer or watch, which should halt this node's rollout. A job that the node has lost while it ran does not count,
     * because all instances would leave service at once.
     */
    public static Optional<String> find(Coordination zab) {
        Engine engine = Engine.of(zab);
        return Optional.ofNullable(checkNamespace(engine.process()).refusal())
                .or(() -> engine.process().callLocked(engine.jobs()::conflictSinceStart))
                .map(Refusal::message)
                .or(() -> engine.process()
                        .callLocked(() ->
                                Optional.ofNullable(engine.process().views().describeSuspendedSubscriptions())))
                .or(() -> engine.process()
                        .callLocked(() -> engine.backgroundWork()
                                .flatMap(work -> Optional.ofNullable(work.refusal()).stream())
                                .findFirst()));
    }

    /** Returns whether the cluster checks this node's namespace, and has not accepted it in the current session. */
    public static boolean isNamespaceUnconfirmed(Coordination zab) {
        RecipeProcess process = Engine.of(zab).process();
        return process.application().isNamed()
                && process.isActive(Feature.LAPSING_OWNERS)
                && (!process.callLocked(() ->
                                process.views().isAnnounced(process.session().id()))
                        || checkNamespace(process).first(View.Amount.class).isEmpty());
    }

    private static Answer checkNamespace(RecipeProcess process) {
        long session = process.callLocked(process.session()::id);
        return process.views()
                .recent(new Query.NamespaceConflict(session, process.application()), Duration.ofMillis(100));
    }
}
