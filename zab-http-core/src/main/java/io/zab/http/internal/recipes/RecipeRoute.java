package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A {@link Route} whose handler is split into validation and execution.
 *
 * @param needsQuorum whether the node confirms that it has a quorum first. Renewals and releases skip that, so that
 *     they work during a leader change
 * @param parser validates the request, and returns the action that executes it
 */
record RecipeRoute(String method, String path, Need need, boolean needsQuorum, Function<Call, Action> parser) {
    /** Executes a valid request. */
    @FunctionalInterface
    interface Action {
        CompletableFuture<Response> run();
    }

    static RecipeRoute of(String method, String path, Need need, Function<Call, Action> parser) {
        return new RecipeRoute(method, path, need, true, parser);
    }

    static RecipeRoute local(String method, String path, Need need, Function<Call, Action> parser) {
        return new RecipeRoute(method, path, need, false, parser);
    }
}
