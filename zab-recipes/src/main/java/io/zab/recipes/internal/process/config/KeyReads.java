package io.zab.recipes.internal.process.config;

import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.process.RecipeHost;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How the configuration store's handles read keys. A node reads its own store, and a client asks its server. */
public interface KeyReads {
    /** What a watch delivers in one turn. */
    record Turn(ConfigView view, boolean reset, boolean isLatest) {}

    // ---- Reads; any thread

    /** Reads linearizably. The reader runs without the monitor, on a view that has at least what the query selects. */
    <T> CompletableFuture<T> read(Query query, Function<ConfigView, T> reader);

    <T> CompletableFuture<T> getLocal(String key, Function<ConfigView, T> reader);

    // ---- Settings; any thread

    /** Keeps {@link #versions} current for as long as the setting is reachable. */
    default void follow(String key, Object setting) {}

    /** Returns the versions of a followed key, newest first; none if it does not exist. */
    List<Version> versions(String key);

    /** Returns whether {@link #versions} is at least as new as anything that a watch has delivered. */
    boolean versionsLeadWatches();

    /** Returns whether a setting must wait for its first read even after an interrupt or an earlier failure. */
    default boolean mustAwaitFirstRead() {
        return false;
    }

    /** Returns false on a client that has had no answer for this followed key. */
    default boolean hasReceived(String key) {
        return true;
    }

    // ---- Watches; the caller holds the monitor

    /** Returns the process's whole store; null if it has none, and a server reports the changes for each watch. */
    @Nullable
    ConfigView store();

    /** Returns what the last record changed in {@link #store}; null if it changed no key. */
    ConfigView.@Nullable Revision lastRevision();

    /** Completes with a {@link Turn} or a refusal as the result, or with a failure. A node completes before it returns. */
    void fetchTurn(Query.Changes query, RecipeHost.Completion completion);
}
