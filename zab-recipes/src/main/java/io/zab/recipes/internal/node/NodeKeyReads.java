package io.zab.recipes.internal.node;

import io.zab.concurrent.ZabFuture;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.KeyHistory;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.config.KeyReads;
import io.zab.recipes.internal.state.config.ConfigState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a node's own configuration store, without a copy. */
record NodeKeyReads(RecipeProcess process, ConfigState config) implements KeyReads {
    @Override
    public <T> CompletableFuture<T> read(Query query, Function<ConfigView, T> reader) {
        return process.read(config::view, view -> reader.apply((ConfigView) view));
    }

    @Override
    public <T> CompletableFuture<T> getLocal(String key, Function<ConfigView, T> reader) {
        if (process.host().isSuspended()) {
            return ZabFuture.failed(RecipeProcess.suspendedException());
        }
        return process.host().hasCaughtUp()
                ? ZabFuture.completed(reader.apply(process.callLocked(config::view)))
                : read(new Query.Versions(key, 1), reader);
    }

    @Override
    public List<Version> versions(String key) {
        KeyHistory history = process.callLocked(config::view).keys().get(key);
        return history == null ? List.of() : history.versions();
    }

    @Override
    public boolean versionsLeadWatches() {
        return true;
    }

    @Override
    public ConfigView store() {
        return config.view();
    }

    @Override
    public ConfigView.@Nullable Revision lastRevision() {
        return config.lastRevision();
    }

    @Override
    public void fetchTurn(Query.Changes query, RecipeHost.Completion completion) {
        completion.complete(new Turn(config.view(), query.reset(), true), null);
    }
}
