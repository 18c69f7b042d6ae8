package io.zab.server.admin;

import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.server.http.Need;
import io.zab.server.http.Request;
import io.zab.server.http.Response;
import io.zab.server.http.Route;
import io.zab.server.http.RouteTable;
import io.zab.server.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
        return List.of(new Route("POST", PATH, Need.ADMIN, (request, threads) -> post(request)));
    }

    private CompletableFuture<Response> post(Request request) {
        try {
            return transfer(target(request), request.timeout());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(Response.refusedWrite(400, String.valueOf(e.getMessage())));
        }
    }

    private static @Nullable PeerId target(Request request) {
        if (!List.of("", "to", "timeout").containsAll(request.query().keySet())
                || request.repeatsParameter()
                || request.body().length > 0) {
            throw new IllegalArgumentException("This route takes to and timeout, once each, as in ?to=2, and no body");
        }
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

    private CompletableFuture<Response> transfer(@Nullable PeerId target, Duration timeout) {
        NodeStatus before = node.status();
        if (before.role() != Role.LEADING || !before.ready()) {
            return CompletableFuture.completedFuture(notLeading(before));
        }
        return (target == null ? node.transferLeadership() : node.transferLeadership(target))
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((done, thrown) -> thrown != null
                        ? failure(thrown)
                        : Response.json(
                                200,
                                Json.object(
                                        "cluster", before.cluster(),
                                        "previousLeader", before.id().value(),
                                        "leader",
                                                StatusJson.number(
                                                        target != null
                                                                ? target
                                                                : node.status().leader()))));
    }

    private static Response notLeading(NodeStatus status) {
        PeerId leader = status.leader();
        boolean known = leader != null && !leader.equals(status.id());
        return Response.json(
                known ? 421 : 503,
                Json.object(
                        "error",
                        known
                                ? "Only the leader can transfer the leadership. Send this to node " + leader
                                : "This node knows no established leader. Retry, or check its status",
                        "outcome",
                        "not_applied",
                        "id",
                        status.id().value(),
                        "leader",
                        StatusJson.number(leader)));
    }

    private static Response failure(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof TimeoutException) {
            return Response.json(
                    504, Json.object("error", "The transfer did not end within the timeout", "outcome", "unknown"));
        }
        return cause instanceof ZabException
                ? Response.error(409, String.valueOf(cause.getMessage()))
                : Response.failure(cause, true);
    }
}
