package io.zab.http.internal.admin;

import io.zab.NodeStatus;
import io.zab.OutcomeUnknownException;
import io.zab.PeerId;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import io.zab.recipes.internal.node.console.Audit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code POST /leader} transfers the leadership. */
public final class LeaderRoute implements RouteTable {
    public static final String PATH = "/leader";

    private final ZabNode node;

    public LeaderRoute(ZabNode node) {
        this.node = node;
    }

    /** An operator must be able to relieve an overloaded leader. */
    @Override
    public boolean needsQuorum(String path) {
        return !path.equals(PATH);
    }

    @Override
    public List<Route> table() {
        return List.of(Route.admin(PATH, List.of("to", "timeout"), (request, _) -> post(request)));
    }

    private CompletableFuture<Response> post(Request request) {
        try {
            return new ClusterOperations(node, request.actor())
                    .transfer(target(request), request.timeout())
                    .thenApply(leader -> transferred(leader.orElse(null)))
                    .exceptionally(this::failure);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Response.refusedWrite(400, String.valueOf(e.getMessage())));
        }
    }

    private static @Nullable PeerId target(Request request) {
        String to = request.query().get("to");
        return to == null ? null : parseTarget("to", to);
    }

    /**
     * Parses one node id.
     *
     * @param what the option or parameter, for the error message
     */
    public static PeerId parseTarget(String what, String text) {
        int id = text.strip().matches("[0-9]{1,9}") ? Integer.parseInt(text.strip()) : 0;
        if (id < 1 || id > PeerId.MAX) {
            throw new IllegalArgumentException(what + " is \"" + text + "\"; use one node id from 1 to " + PeerId.MAX);
        }
        return new PeerId(id);
    }

    private Response transferred(@Nullable PeerId leader) {
        NodeStatus status = node.status();
        return Response.json(
                200,
                Json.object(
                        "cluster", status.cluster(),
                        "previousLeader", status.id().value(),
                        "leader", StatusJson.number(leader)));
    }

    private Response failure(Throwable thrown) {
        Throwable cause = Audit.cause(thrown);
        if (cause instanceof ClusterOperations.NotLeadingException) {
            NodeStatus status = node.status();
            boolean known = status.leader() != null && !status.id().equals(status.leader());
            return MembersRoute.refusal(known ? 421 : 503, cause, status);
        }
        return cause instanceof ZabException && !(cause instanceof OutcomeUnknownException)
                ? Response.error(409, String.valueOf(cause.getMessage()))
                : Response.failure(cause, true);
    }
}
