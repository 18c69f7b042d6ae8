package io.zab.http.internal.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One method and path, with the rights that it needs.
 *
 * @param path a segment in braces is a variable, and a final <code>{key}</code> may contain slashes
 * @param handler answers like {@link Routes#handle}, but never returns null
 */
public record Route(
        String method, String path, Need need, BiFunction<Request, Executor, CompletableFuture<Response>> handler) {
    /** Returns a {@code POST} route for administrators, which rejects every input but these parameters. */
    public static Route admin(
            String path, List<String> parameters, BiFunction<Request, Executor, CompletableFuture<Response>> handler) {
        return new Route("POST", path, Need.ADMIN, (request, threads) -> {
            try {
                Inputs.requireOnly(request, parameters, "");
                Inputs.requireNoTags(request, ". Remove it");
                Inputs.requireNoBody(request);
            } catch (IllegalArgumentException e) {
                return CompletableFuture.completedFuture(Response.refusedWrite(400, String.valueOf(e.getMessage())));
            }
            return handler.apply(request, threads);
        });
    }

    public boolean matches(String requested) {
        return variables(path, requested) != null;
    }

    /** Returns the raw values of the variables in {@code path}, or null if the requested path does not match it. */
    public static @Nullable List<String> variables(String path, String requested) {
        int brace = path.indexOf('{');
        // Every request passes many routes, so most must fail before the split.
        if (brace < 0 ? !requested.equals(path) : !requested.regionMatches(0, path, 0, brace)) {
            return null;
        }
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
