package io.zab.http.internal.recipes;

import io.zab.ZabNode;
import io.zab.concurrent.RelayedLogger;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Periodic;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import io.zab.recipes.Coordination;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.node.console.Audit;
import io.zab.recipes.internal.node.console.LargestUser;
import io.zab.recipes.internal.node.console.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves the recipes of one node: maps failures to responses, and expires the handles (lock requests,
 * receipts and workers) that HTTP clients no longer renew. Thread-safe.
 */
public final class RecipeRoutes implements RouteTable {
    /** The longest queue message, in bytes. The codec puts a length before it. */
    public static final int MESSAGE_BYTES_MAX = Limits.VALUE_BYTES - Integer.BYTES;

    private static final Logger LOG = RelayedLogger.of(RecipeRoutes.class);

    private final ZabNode node;
    private final Coordination zab;
    private final List<Route> table;

    /** Creates the routes of a started node that has the mount of {@code zab}. The timer expires their handles. */
    public RecipeRoutes(ZabNode node, Coordination zab, OwnershipLog ownership, ScheduledExecutorService timer) {
        this.node = node;
        this.zab = zab;
        int id = node.status().id().value();
        LongPolls polls = new LongPolls();
        LockRoutes locks = new LockRoutes(id, zab, polls, ownership);
        QueueRoutes queues = new QueueRoutes(id, zab, polls);
        WorkRoutes work = new WorkRoutes(id, zab, ownership);
        this.table = Stream.of(
                        locks.routes(),
                        new HoldRoutes(zab).routes(),
                        new JobRoutes(zab).routes(),
                        queues.routes(),
                        new ConfigRoutes(zab, polls).routes(),
                        new ConsoleRoutes(zab).routes(),
                        work.routes())
                .flatMap(List::stream)
                .map(route -> new Route(
                        route.method(),
                        route.path(),
                        route.need(),
                        (request, threads) -> serve(route, request, threads)))
                .toList();
        List<Runnable> sweeps = List.of(locks::sweep, queues::sweep, work::sweep, ownership::sample);
        // A lock request or worker that begins during a long gap cannot expire before its end.
        Periodic.sweep(
                timer,
                Ttl.MIN_MILLIS,
                () -> locks.isIdle() && queues.isIdle() && work.isIdle() && !ownership.isEnabled(),
                sweeps,
                LOG,
                "could not expire a handle");
    }

    @Override
    public List<Route> table() {
        return table;
    }

    @Override
    public @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
        CompletableFuture<Response> reply = RouteTable.super.handle(request, threads);
        return reply != null ? reply : unknownPath(request);
    }

    /** Lists the paths of the recipe that the request names, or returns null if it names none. */
    private @Nullable CompletableFuture<Response> unknownPath(Request request) {
        String paths = table.stream()
                .map(Route::path)
                .filter(path -> (request.path() + "/").startsWith("/" + path.split("/", 3)[1] + "/"))
                .distinct()
                .collect(Collectors.joining(", "));
        return paths.isEmpty()
                ? null
                : CompletableFuture.completedFuture(
                        Response.refused(request, 404, "Unknown path " + request.path() + "; use " + paths));
    }

    @Override
    public int bodyBytesMax(String path) {
        if (path.startsWith("/queues/")) {
            return MESSAGE_BYTES_MAX;
        }
        return path.startsWith("/config/") || path.startsWith("/console/")
                ? Limits.VALUE_BYTES
                : RouteTable.super.bodyBytesMax(path);
    }

    private CompletableFuture<Response> serve(RecipeRoute route, Request request, Executor threads) {
        boolean write = !request.method().equals("GET");
        try {
            Call call =
                    new Call(request, Objects.requireNonNull(Route.variables(route.path(), request.path())), threads);
            RecipeRoute.Action action = route.parser().apply(call);
            call.requireKnownInputs();
            CompletableFuture<Response> reply =
                    route.needsQuorum() ? confirmQuorum(call).thenCompose(_ -> action.run()) : action.run();
            return reply.exceptionally(thrown -> failure(thrown, write, request.token()));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(failure(e, write, request.token()));
        }
    }

    /**
     * Without this read, a node that is cut off would report a busy lock, an empty queue or an unknown outcome. With
     * it, the client learns that nothing happened and can try another node.
     */
    private CompletableFuture<Void> confirmQuorum(Call call) {
        // The console's long timeouts are meant for its batches. A program may want to wait out an outage.
        Duration outageWait = call.request().path().startsWith("/console/") ? Quorum.OUTAGE_WAIT : call.timeout();
        return Quorum.confirm(node, call.timeout(), outageWait)
                .thenRun(() -> {
                    if (zab.mount().activeVersion() == 0) {
                        throw new Rejection(
                                503,
                                "The recipes are not active yet. They become active once every node has run with a version"
                                        + " that has them");
                    }
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        call.auditRefusal();
                    }
                });
    }

    private Response failure(Throwable thrown, boolean write, Gate.@Nullable Token token) {
        Throwable cause = Audit.cause(thrown);
        if (cause instanceof TimeoutException) {
            String shortage = Quorum.shortage(node);
            return error(
                    504,
                    shortage == null
                            ? "The cluster did not answer within the timeout"
                            : Quorum.MISSING + ": " + shortage,
                    write ? "unknown" : null);
        }
        int status = notAppliedStatus(cause);
        String message = String.valueOf(cause.getMessage());
        return status == 0
                ? Response.failure(cause, write)
                : error(
                        status,
                        token == null || token.reads() ? message : LargestUser.omit(message),
                        write ? "not_applied" : null);
    }

    /** Returns the HTTP status for a rejection by the recipes, or 0 to leave the mapping to {@link Response}. */
    private static int notAppliedStatus(Throwable cause) {
        return switch (cause) {
            case Rejection rejection -> rejection.status();
            case RefusedException refused -> refused.status();
            case IllegalArgumentException _ -> 400;
            case NameConflictException _ -> 409;
            case LimitExceededException _ -> 507;
            case SessionLostException _ -> 503;
            default -> 0;
        };
    }

    private static Response error(int status, String message, @Nullable String outcome) {
        return Response.json(
                status,
                outcome == null ? Json.object("error", message) : Json.object("error", message, "outcome", outcome));
    }
}
