package io.zab.server.kv;

import io.zab.ZabNode;
import io.zab.server.http.Request;
import io.zab.server.http.Response;
import io.zab.server.http.Routes;
import io.zab.server.json.Json;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /kv/{key}}, {@code /dump} and {@code /entries}. A write is a proposal, and a read is linearizable
 * unless {@code local=true}. Thread-safe.
 */
public final class KvRoutes implements Routes {
    private static final String KV = "/kv/";

    private final ZabNode node;
    private final KvStore store;

    public KvRoutes(ZabNode node, KvStore store) {
        this.node = node;
        this.store = store;
    }

    @Override
    public @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
        String path = request.path();
        if (!path.startsWith(KV) && !path.equals("/dump") && !path.equals("/entries")) {
            return null;
        }
        boolean write = request.method().equals("PUT") || request.method().equals("DELETE");
        try {
            return route(request, threads).exceptionally(thrown -> Response.failure(thrown, write));
        } catch (IllegalArgumentException e) {
            String error = String.valueOf(e.getMessage());
            return now(write ? Response.refusedWrite(400, error) : Response.error(400, error));
        }
    }

    @Override
    public int bodyBytesMax(String path) {
        return KvCommand.VALUE_BYTES_MAX;
    }

    private CompletableFuture<Response> route(Request request, Executor threads) {
        if (request.path().startsWith(KV)) {
            String key = Keys.decode(request.path().substring(KV.length()));
            return switch (request.method()) {
                case "GET" -> get(key, request);
                case "PUT" -> new KvWrite(node, store, key, request, threads).put(request.body());
                case "DELETE" -> new KvWrite(node, store, key, request, threads).delete();
                default -> now(Response.wrongMethod(request.method(), "GET, PUT, DELETE"));
            };
        }
        if (!request.method().equals("GET")) {
            return now(Response.wrongMethod(request.method(), "GET"));
        }
        return request.path().equals("/dump")
                ? state(request).thenApplyAsync(state -> Response.json(200, dump(state)), threads)
                : state(request).thenApply(KvRoutes::entries);
    }

    private static Response entries(KvState state) {
        return new Response(200, "application/x-ndjson", Map.of(), new EntryLines(state));
    }

    private CompletableFuture<Response> get(String key, Request request) {
        return state(request).thenApply(state -> {
            KvEntry entry = state.get(key);
            return entry == null ? Response.error(404, "There is no key " + key) : Preconditions.read(request, entry);
        });
    }

    /**
     * Returns the state to read from: the local state if requested, otherwise one that includes every write
     * acknowledged before this call. The state is immutable, so the apply thread only has to fetch a reference.
     */
    private CompletableFuture<KvState> state(Request request) {
        Duration timeout = request.timeout();
        return request.local() ? CompletableFuture.completedFuture(store.state()) : node.read(store::state, timeout);
    }

    private static Map<String, ?> dump(KvState state) {
        return Json.object("zxid", state.zxid(), "entries", state.entries(), "sha256", state.sha256());
    }

    private static CompletableFuture<Response> now(Response reply) {
        return CompletableFuture.completedFuture(reply);
    }
}
