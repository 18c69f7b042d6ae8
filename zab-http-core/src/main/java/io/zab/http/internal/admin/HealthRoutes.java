package io.zab.http.internal.admin;

import io.zab.NodeHealth;
import io.zab.NodeHealth.Check;
import io.zab.ZabNode;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.json.Json;
import java.util.function.Function;
import java.util.function.Supplier;

/** The routes under {@code /health}. They need no quorum. */
public final class HealthRoutes {
    private HealthRoutes() {}

    public static Routes of(ZabNode node) {
        return started(_ -> node.health());
    }

    /** Returns the routes of a node or a client that has started. The reasons may depend on who asks. */
    public static Routes started(Function<Request, NodeHealth> health) {
        return routes(health, () -> Check.passed("zab has started"));
    }

    /** Returns the routes for the time before that. A long start is live, and only a start-up probe limits it. */
    public static Routes starting(Supplier<String> reason) {
        Supplier<Check> pending = () -> Check.failed(reason.get());
        return routes(_ -> new NodeHealth(Check.passed(reason.get()), pending.get(), pending.get()), pending);
    }

    private static Routes routes(Function<Request, NodeHealth> health, Supplier<Check> started) {
        return route("/health/live", health.andThen(NodeHealth::live))
                .or(route("/health/ready", health.andThen(NodeHealth::ready)))
                .or(route("/health/safe-to-restart", health.andThen(NodeHealth::safeToRestart)))
                .or(route("/health/started", _ -> started.get()));
    }

    private static Routes route(String path, Function<Request, Check> select) {
        return Routes.get(path, Need.NOTHING, request -> {
            Check check = select.apply(request);
            return Response.json(check.ok() ? 200 : 503, Json.object("ok", check.ok(), "reason", check.reason()));
        });
    }
}
