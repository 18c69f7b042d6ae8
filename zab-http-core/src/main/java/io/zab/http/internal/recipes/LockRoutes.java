package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The routes under {@code /locks}. */
final class LockRoutes {
    private static final int REQUESTS_MAX = 1_024;
    private static final int NAME_BYTES_MAX = Limits.NAME_BYTES - RemoteLock.MARKER_PREFIX.length();

    private final Coordination zab;
    private final LongPolls polls;
    private final OwnershipLog ownership;
    private final HandleTable<RemoteLock> requests;

    LockRoutes(int node, Coordination zab, LongPolls polls, OwnershipLog ownership) {
        this.zab = zab;
        this.polls = polls;
        this.ownership = ownership;
        this.requests = new HandleTable<>(node, "lock request", REQUESTS_MAX);
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of("POST", "/locks/{name}", Need.WRITE, this::acquire),
                RecipeRoute.local("PUT", "/locks/{name}/{request}", Need.WRITE, this::renew),
                RecipeRoute.local("DELETE", "/locks/{name}/{request}", Need.WRITE, this::release));
    }

    void sweep() {
        requests.sweep();
    }

    boolean isIdle() {
        return requests.isEmpty();
    }

    private Action acquire(Call call) {
        String name = call.name(0, "lock name");
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > NAME_BYTES_MAX) {
            throw new Rejection(
                    400, "A lock name may have " + NAME_BYTES_MAX + " bytes of UTF-8; this one has " + bytes);
        }
        Duration ttl = call.millis("ttl", Ttl.DEFAULT_MILLIS, Ttl.MIN_MILLIS, Ttl.MAX_MILLIS);
        Duration wait = call.millis("wait", -1, 0, Limits.DELAY.toMillis());
        return () -> polls.start(() -> {
            RemoteLock lock = new RemoteLock(zab, ownership, name, ttl);
            String id = requests.add(lock);
            lock.start(wait.isNegative() ? null : wait);
            return poll(call, id, lock);
        });
    }

    private Action renew(Call call) {
        String id = call.name(1, "lock request");
        RemoteLock lock = requests.get(call.name(0, "lock name"), id);
        // A holder's renewal needs no permit, so waiting clients cannot make it fail.
        return () -> lock.isDecided() ? poll(call, id, lock) : polls.start(() -> poll(call, id, lock));
    }

    private static CompletableFuture<Response> poll(Call call, String id, RemoteLock lock) {
        long nanos = Math.min(call.leftNanos(), TimeUnit.MILLISECONDS.toNanos(LongPolls.WAIT_MAX_MILLIS));
        return lock.awaitDecision(nanos).thenApply(_ -> {
            Optional<Hold> hold = lock.renew();
            return Response.json(
                    hold.isPresent() ? 200 : 202,
                    Json.object(
                            "request", id,
                            "held", hold.isPresent(),
                            "token", Json.large(hold.map(Hold::token).orElse(null)),
                            "ttl", lock.ttl().toMillis()));
        });
    }

    private Action release(Call call) {
        String id = call.name(1, "lock request");
        RemoteLock lock = requests.get(call.name(0, "lock name"), id);
        return () -> {
            if (!lock.end()) {
                throw requests.gone(id);
            }
            return call.inTime(lock.release()).thenApply(_ -> Call.ok("request", id));
        };
    }
}
