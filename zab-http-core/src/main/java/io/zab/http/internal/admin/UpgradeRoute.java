package io.zab.http.internal.admin;

import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@code POST /upgrade/finish}. */
public final class UpgradeRoute implements RouteTable {
    public static final String FINISH = "/upgrade/finish";

    private final ZabNode node;

    public UpgradeRoute(ZabNode node) {
        this.node = node;
    }

    @Override
    public List<Route> table() {
        return List.of(Route.admin(FINISH, List.of("timeout"), (request, _) -> finish(request)));
    }

    private CompletableFuture<Response> finish(Request request) {
        try {
            return new ClusterOperations(node, request.actor())
                    .finishUpgrade(request.timeout())
                    .thenApply(pending -> Response.json(
                            200, Json.object("summary", pending ? "the upgrade is finished" : "no upgrade is pending")))
                    .exceptionally(thrown -> Response.failure(thrown, true));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Response.refusedWrite(400, String.valueOf(e.getMessage())));
        }
    }
}
