package io.zab.examples.tools.demo;

import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.json.Json;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The routes behind the demo's buttons: {@code POST /nodes/ID/ACTION}. */
final class ControlRoutes implements Routes {
    private static final Pattern CONTROL =
            Pattern.compile("/nodes/([1-9])/(kill|pause|resume|restart|start|stop|promote|demote)");

    /** Carries out the actions. */
    interface Controls {
        /** Returns whether the node is on the page or, for "start", could be. */
        boolean exists(int node, String action);

        /**
         * Begins an action on a node, without blocking.
         *
         * @throws IllegalStateException if the action does not apply to the node now
         */
        CompletableFuture<?> begin(int node, String action);
    }

    private final Controls controls;

    ControlRoutes(Controls controls) {
        this.controls = controls;
    }

    @Override
    public @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
        Matcher control = CONTROL.matcher(request.path());
        if (!control.matches() || !controls.exists(Integer.parseInt(control.group(1)), control.group(2))) {
            return null;
        }
        if (!request.method().equals("POST")) {
            return CompletableFuture.completedFuture(Response.wrongMethod(request.method(), "POST"));
        }
        int node = Integer.parseInt(control.group(1));
        String action = control.group(2);
        try {
            return controls.begin(node, action)
                    .handle((_, thrown) -> thrown == null
                            ? Response.json(200, Json.object("node", node, "action", action))
                            : thrown.getCause() instanceof IllegalStateException refusal
                                    ? Response.error(409, String.valueOf(refusal.getMessage()))
                                    : Response.failure(thrown, false));
        } catch (IllegalStateException e) {
            return CompletableFuture.completedFuture(Response.error(409, String.valueOf(e.getMessage())));
        }
    }
}
