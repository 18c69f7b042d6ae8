package io.zab.examples.kv;

import org.jspecify.annotations.Nullable;
import io.zab.ZabNode;
import io.zab.examples.json.Json;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Serves {@code /kv/{key}}, {@code /dump} and {@code /entries}. A write is a proposal, and a read is linearizable unless
 * {@code local=true}. Thread-safe.
 */
public final class KvApi implements Routes {
    private static final String KV = "/kv/";

    private final ZabNode node;
    private final KvStore store;

    public KvApi(ZabNode node, KvStore store) {
        this.node = node;
        this.store = store;
    }

    @Override
    public @Nullable CompletableFuture<KvReply> handle(KvRequest request, Executor threads) {
        String path = request.path();
        if (!path.startsWith(KV) && !path.equals("/dump") && !path.equals("/entries")) {
            return null;
        }
        boolean write = request.method().equals("PUT") || request.method().equals("DELETE");
        try {
            return route(request, threads).exceptionally(thrown -> KvReply.failure(thrown, write));
        } catch (IllegalArgumentException e) {
            String error = String.valueOf(e.getMessage());
            return now(write ? KvReply.refusedWrite(400, error) : KvReply.error(400, error));
        }
    }

    @Override
    public int bodyBytesMax(String path) {
        return KvCommand.VALUE_BYTES_MAX;
    }

    private CompletableFuture<KvReply> route(KvRequest request, Executor threads) {
        if (request.path().startsWith(KV)) {
            String key = Keys.decode(request.path().substring(KV.length()));
            return switch (request.method()) {
                case "GET" -> get(key, request);
                case "PUT" -> new KvWrite(node, store, key, request, threads).put(request.body());
                case "DELETE" -> new KvWrite(node, store, key, request, threads).delete();
                default -> now(KvReply.wrongMethod(request.method(), "GET, PUT, DELETE"));
            };
        }
        if (!request.method().equals("GET")) {
            return now(KvReply.wrongMethod(request.method(), "GET"));
        }
        return request.path().equals("/dump")
                ? state(request).thenApplyAsync(state -> KvReply.json(200, dump(state)), threads)
                : state(request).thenApply(KvApi::entries);
    }

    private static KvReply entries(KvState state) {
        return new KvReply(200, "application/x-ndjson", Map.of(), new EntryLines(state));
    }

    private CompletableFuture<KvReply> get(String key, KvRequest request) {
        return state(request).thenApply(state -> {
            KvEntry entry = state.get(key);
            return entry == null ? KvReply.error(404, "There is no key " + key) : Preconditions.read(request, entry);
        });
    }

    /**
     * Returns the state to read from: the local state if requested, otherwise one that includes every write
     * acknowledged before this call. The state is immutable, so the apply thread only has to fetch a reference.
     */
    private CompletableFuture<KvState> state(KvRequest request) {
        Duration timeout = request.timeout();
        return request.local() ? CompletableFuture.completedFuture(store.state()) : node.read(store::state, timeout);
    }

    private static Map<String, ?> dump(KvState state) {
        return Json.object("zxid", state.zxid(), "entries", state.entries(), "sha256", state.sha256());
    }

    private static CompletableFuture<KvReply> now(KvReply reply) {
        return CompletableFuture.completedFuture(reply);
    }
}
