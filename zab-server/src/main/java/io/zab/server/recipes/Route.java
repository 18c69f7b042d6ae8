package io.zab.server.recipes;

import io.zab.server.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One method and path.
 *
 * @param method the HTTP method
 * @param path the path. A segment in braces is a variable, and a final <code>{key}</code> may contain slashes
 * @param needsQuorum whether the node confirms that it has a quorum first. Renewals and releases skip that, so that
 *     they work during a leader change
 * @param parser validates the request, and returns the action that executes it
 */
record Route(String method, String path, boolean needsQuorum, Function<Call, Action> parser) {
    /** Executes a valid request. */
    @FunctionalInterface
    interface Action {
        CompletableFuture<Response> run();
    }

    static Route of(String method, String path, Function<Call, Action> parser) {
        return new Route(method, path, true, parser);
    }

    static Route local(String method, String path, Function<Call, Action> parser) {
        return new Route(method, path, false, parser);
    }

    /** Returns the values of the variables, or null if the path does not match. */
    @Nullable
    List<String> match(String requested) {
        String[] expected = path.split("/", -1);
        String[] found = requested.split("/", path.endsWith("{key}") ? expected.length : -1);
        if (found.length != expected.length) {
            return null;
        }
        List<String> variables = new ArrayList<>();
        for (int i = 0; i < expected.length; i++) {
            if (expected[i].startsWith("{")) {
                variables.add(found[i]);
            } else if (!expected[i].equals(found[i])) {
                return null;
            }
        }
        return variables;
    }
}
