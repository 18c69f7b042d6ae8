package io.zab.http.internal.admin;

import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.embedded.internal.admin.ClusterOperations.Compared;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import io.zab.recipes.internal.node.console.Audit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The actions on all replicas: a comparison, a repair and a snapshot. */
public final class ReplicasRoute implements RouteTable {
    public static final String COMPARE = "/replicas/compare";
    public static final String REPAIR = "/replicas/repair";
    public static final String SNAPSHOT = "/replicas/snapshot";

    private final ZabNode node;

    public ReplicasRoute(ZabNode node) {
        this.node = node;
    }

    @Override
    public List<Route> table() {
        return List.of(
                Route.admin(
                        COMPARE,
                        List.of("timeout"),
                        (request, _) ->
                                respond(() -> new ClusterOperations(node, request.actor()).compare(request.timeout()))),
                Route.admin(SNAPSHOT, List.of("timeout"), (request, _) -> snapshot(request)),
                Route.admin(
                        REPAIR,
                        List.of("node", "from", "force", "timeout"),
                        (request, _) -> respond(() -> repair(request))));
    }

    private CompletableFuture<Response> snapshot(Request request) {
        return respond(
                () -> new ClusterOperations(node, request.actor()).snapshot(request.timeout()),
                zxid -> Json.object("zxid", zxid));
    }

    private static Response failure(Throwable thrown) {
        return Audit.cause(thrown) instanceof NotAppliedException refusal
                ? Response.refusedWrite(409, String.valueOf(refusal.getMessage()))
                : Response.failure(thrown, true);
    }

    private CompletableFuture<Compared> repair(Request request) {
        return new ClusterOperations(node, request.actor())
                .repair(id(request, "node"), id(request, "from"), request.flag("force"), request.timeout());
    }

    private static PeerId id(Request request, String name) {
        return LeaderRoute.parseTarget(name, request.query().getOrDefault(name, ""));
    }

    private static CompletableFuture<Response> respond(Supplier<CompletableFuture<Compared>> operation) {
        return respond(operation, compared -> json(compared.result(), compared.summary()));
    }

    private static <T> CompletableFuture<Response> respond(
            Supplier<CompletableFuture<T>> operation, Function<T, Map<String, @Nullable Object>> body) {
        try {
            return operation
                    .get()
                    .thenApply(result -> Response.json(200, body.apply(result)))
                    .exceptionally(ReplicasRoute::failure);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Response.refusedWrite(400, String.valueOf(e.getMessage())));
        }
    }

    static @Nullable Map<String, @Nullable Object> json(@Nullable ReplicaComparison result) {
        return result == null ? null : json(result, result.toString());
    }

    private static Map<String, @Nullable Object> json(ReplicaComparison result, String summary) {
        return Json.object(
                "summary",
                summary,
                "position",
                result.position(),
                "checked",
                ids(result.checked()),
                "unchecked",
                ids(result.unchecked()),
                "differences",
                result.differences().stream().map(ReplicasRoute::describe).toList());
    }

    private static Map<String, @Nullable Object> describe(ReplicaComparison.Difference difference) {
        return Json.object(
                "mount",
                difference.mount(),
                "sides",
                difference.sides().stream().map(ReplicasRoute::ids).toList(),
                "lastAgreed",
                difference.lastAgreed(),
                "ownDigest",
                difference.ownDigest());
    }

    private static List<Integer> ids(List<PeerId> nodes) {
        return nodes.stream().map(PeerId::value).toList();
    }
}
