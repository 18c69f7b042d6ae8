package io.zab.examples.kv;

import io.zab.Applied;
import io.zab.ZabNode;
import io.zab.examples.json.Json;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Maps HTTP requests to node calls. A write is a proposal, and a read is linearizable unless {@code local=true}.
 *
 * <p>Thread-safe and non-blocking, so {@code /status} responds while writes wait for a quorum.
 */
final class KvApi {
    private static final String KV = "/kv/";

    private final ZabNode node;
    private final KvStore store;
    private final Routes further;
    private final Executor threads;

    /**
     * Creates the API of one node.
     *
     * @param threads runs slow work, which must not block the node's thread that completes futures
     */
    KvApi(ZabNode node, KvStore store, Routes further, Executor threads) {
        this.node = node;
        this.store = store;
        this.further = further;
        this.threads = threads;
    }

    /** Handles a request. The future never completes exceptionally. */
    CompletableFuture<KvReply> handle(KvRequest request) {
        CompletableFuture<KvReply> elsewhere = further.handle(request, threads);
        if (elsewhere != null) {
            return elsewhere;
        }
        boolean write = request.method().equals("PUT") || request.method().equals("DELETE");
        try {
            return route(request).exceptionally(thrown -> KvReply.failure(thrown, write));
        } catch (IllegalArgumentException e) {
            String error = String.valueOf(e.getMessage());
            return now(write ? KvReply.refusedWrite(400, error) : KvReply.error(400, error));
        }
    }

    private CompletableFuture<KvReply> route(KvRequest request) {
        if (request.path().startsWith(KV)) {
            String key = Keys.decode(request.path().substring(KV.length()));
            return switch (request.method()) {
                case "GET" -> get(key, request);
                case "PUT" -> put(key, request);
                case "DELETE" -> delete(key, request);
                default -> now(KvReply.wrongMethod(request.method(), "GET, PUT, DELETE"));
            };
        }
        if (!request.path().equals("/status")
                && !request.path().equals("/dump")
                && !request.path().equals("/entries")) {
            return now(KvReply.error(
                    404,
                    "Unknown path " + request.path()
                            + "; use /kv/{key}, /status, /dump, /entries, /locks, /queues, /config or /work"));
        }
        if (!request.method().equals("GET")) {
            return now(KvReply.wrongMethod(request.method(), "GET"));
        }
        return switch (request.path()) {
            case "/status" -> now(KvReply.json(200, StatusJson.of(node.status())));
            case "/dump" -> state(request).thenApplyAsync(state -> KvReply.json(200, dump(state)), threads);
            default -> state(request).thenApply(KvReply::entries);
        };
    }

    private CompletableFuture<KvReply> get(String key, KvRequest request) {
        return state(request).thenApply(state -> {
            KvEntry entry = state.get(key);
            return entry == null ? KvReply.error(404, "There is no key " + key) : KvReply.value(entry);
        });
    }

    private CompletableFuture<KvReply> put(String key, KvRequest request) {
        Condition condition = Preconditions.of(request);
        Duration timeout = request.timeout();
        if (request.body().length > KvCommand.VALUE_BYTES_MAX) {
            return now(KvReply.refusedWrite(413, "A value may have at most " + KvCommand.VALUE_BYTES_MAX + " bytes"));
        }
        return propose(new KvCommand.Put(key, request.body(), condition), timeout)
                .thenApply(applied -> {
                    KvResult result = KvResult.decode(applied.result());
                    return result.done()
                            ? KvReply.json(200, Json.object("zxid", applied.zxid()))
                            : KvReply.conditionFailed(result.before());
                });
    }

    private CompletableFuture<KvReply> delete(String key, KvRequest request) {
        KvCommand command = new KvCommand.Delete(key, Preconditions.of(request));
        return propose(command, request.timeout()).thenApply(applied -> {
            KvResult result = KvResult.decode(applied.result());
            return result.done()
                    ? KvReply.json(200, Json.object("zxid", applied.zxid(), "existed", result.before() != null))
                    : KvReply.conditionFailed(result.before());
        });
    }

    private CompletableFuture<Applied> propose(KvCommand command, Duration timeout) {
        return node.propose(command.encode(), timeout);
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
