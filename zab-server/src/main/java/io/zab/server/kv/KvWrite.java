package io.zab.server.kv;

import io.zab.Applied;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.http.internal.http.Inputs;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes one {@code PUT} or {@code DELETE}.
 *
 * <p>A logged command can require only one version of a key. So for
 * {@code If-Match} with {@code *} or a list, the node reads the key's version and proposes a compare-and-set for it. If
 * another write came first, the result names the new version, and the node tries again if the header accepts that one.
 * A failed attempt changes nothing, so the request takes effect at most once, and only on an accepted version.
 */
final class KvWrite {
    private final ZabNode node;
    private final KvStore store;
    private final String key;
    private final Executor threads;
    private final boolean requiresAbsent;
    private final Preconditions.@Nullable Accepted accepted;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    /**
     * Parses the request.
     *
     * @throws IllegalArgumentException if it has an invalid or unsupported input
     */
    KvWrite(ZabNode node, KvStore store, String key, Request request, Executor threads) {
        Inputs.requireOnly(request, List.of("timeout"), ". Its conditions are the headers If-Match and If-None-Match");
        if (request.method().equals("DELETE")) {
            Inputs.requireNoBody(request);
        }
        this.node = node;
        this.store = store;
        this.key = key;
        this.threads = threads;
        this.requiresAbsent = Preconditions.requiresAbsent(request);
        this.accepted = Preconditions.accepted(request);
        this.timeout = request.timeout();
    }

    CompletableFuture<Response> put(byte[] value) {
        return run(condition -> new KvCommand.Put(key, value, condition));
    }

    CompletableFuture<Response> delete() {
        if (accepted != null && accepted.any()) {
            // Deleting a missing key changes nothing, so no condition is needed.
            return node.propose(new KvCommand.Delete(key, new Condition.Always()).encode(), timeout)
                    .thenApply(applied -> KvResult.decode(applied.result()).before() == null
                            ? Preconditions.failed(null)
                            : reply(applied, true));
        }
        return run(condition -> new KvCommand.Delete(key, condition));
    }

    private CompletableFuture<Response> run(Function<Condition, KvCommand> command) {
        if (accepted == null) {
            return once(command.apply(requiresAbsent ? new Condition.Absent() : new Condition.Always()));
        }
        Preconditions.Accepted versions = accepted;
        if (versions.zxids().size() == 1) {
            return once(command.apply(
                    new Condition.ChangedAt(versions.zxids().iterator().next())));
        }
        return node.read(store::state, timeout)
                .thenComposeAsync(
                        state -> {
                            KvEntry entry = state.get(key);
                            return compareAndSet(command, versions, entry == null ? null : entry.zxid());
                        },
                        threads);
    }

    private CompletableFuture<Response> once(KvCommand command) {
        boolean delete = command instanceof KvCommand.Delete;
        return node.propose(command.encode(), timeout).thenApply(applied -> reply(applied, delete));
    }

    private CompletableFuture<Response> compareAndSet(
            Function<Condition, KvCommand> command, Preconditions.Accepted versions, @Nullable Zxid current) {
        if (current == null || !versions.includes(current)) {
            return CompletableFuture.completedFuture(Preconditions.failed(current));
        }
        Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
        if (left.toMillis() < 1) {
            return CompletableFuture.completedFuture(Response.refusedWrite(
                    504, "The timeout passed before a compare-and-set succeeded. Retry, or use a longer timeout"));
        }
        KvCommand attempt = command.apply(new Condition.ChangedAt(current));
        return node.propose(attempt.encode(), left)
                .thenComposeAsync(
                        applied -> {
                            KvResult result = KvResult.decode(applied.result());
                            return result.done()
                                    ? CompletableFuture.completedFuture(
                                            reply(applied, attempt instanceof KvCommand.Delete))
                                    : compareAndSet(command, versions, result.before());
                        },
                        threads);
    }

    private static Response reply(Applied applied, boolean delete) {
        KvResult result = KvResult.decode(applied.result());
        if (!result.done()) {
            return Preconditions.failed(result.before());
        }
        return Response.json(
                200,
                delete
                        ? Json.object("zxid", applied.zxid(), "existed", result.before() != null)
                        : Json.object("zxid", applied.zxid()));
    }
}
