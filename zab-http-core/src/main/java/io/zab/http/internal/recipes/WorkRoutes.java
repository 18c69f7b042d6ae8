package io.zab.http.internal.recipes;

import io.zab.PeerId;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The routes under {@code /work}. */
final class WorkRoutes {
    private static final int WORKERS_MAX = 64;
    private static final int WEIGHT_MAX = 1_000_000;

    private final Coordination zab;
    private final OwnershipLog ownership;
    private final HandleTable<RemoteWorker> workers;

    WorkRoutes(int node, Coordination zab, OwnershipLog ownership) {
        this.zab = zab;
        this.ownership = ownership;
        this.workers = new HandleTable<>(node, "worker", WORKERS_MAX);
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of("GET", "/work/{group}", Need.READ, this::assignment),
                RecipeRoute.of("PUT", "/work/{group}/items/{item}", Need.WRITE, this::put),
                RecipeRoute.of("DELETE", "/work/{group}/items/{item}", Need.WRITE, this::remove),
                RecipeRoute.of("POST", "/work/{group}/workers", Need.READ_AND_WRITE, this::join),
                RecipeRoute.local("PUT", "/work/{group}/workers/{worker}", Need.READ_AND_WRITE, this::renew),
                RecipeRoute.local("DELETE", "/work/{group}/workers/{worker}", Need.WRITE, this::drain));
    }

    void sweep() {
        workers.sweep();
    }

    boolean isIdle() {
        return workers.isEmpty();
    }

    private static String name(Call call) {
        return call.name(0, "group name");
    }

    private Action assignment(Call call) {
        String group = name(call);
        return () -> call.read(zab, state -> list(state.assignment(group)));
    }

    private static Response list(List<Assignment> items) {
        return JsonList.of(
                Json.object("items", List.of()),
                items,
                item -> item.item().length(),
                item -> Json.object(
                        "item", item.item(),
                        "weight", item.weight(),
                        "owner", item.owner().map(PeerId::value).orElse(null),
                        "token", Json.large(item.token())));
    }

    private Action put(Call call) {
        WorkGroup group = zab.workGroup(name(call));
        String item = call.name(1, "work item");
        int weight = (int) call.number("weight", 1, 1, WEIGHT_MAX);
        return () -> call.inTime(group.put(item, weight)).thenApply(_ -> Call.ok("item", item, "weight", weight));
    }

    private Action remove(Call call) {
        WorkGroup group = zab.workGroup(name(call));
        String item = call.name(1, "work item");
        return () -> call.inTime(group.remove(item)).thenApply(_ -> Call.ok("item", item));
    }

    private Action join(Call call) {
        String name = name(call);
        int capacity = (int) call.number("capacity", 1, 1, WEIGHT_MAX);
        Duration ttl = call.millis("ttl", Ttl.DEFAULT_MILLIS, Ttl.MIN_MILLIS, Ttl.MAX_MILLIS);
        return () -> {
            RemoteWorker worker = new RemoteWorker(name, ttl, call.timeout(), ownership);
            String id = workers.add(worker);
            return call.inTime(worker.join(zab.workGroup(name), capacity))
                    .whenComplete((_, failure) -> {
                        if (failure != null && worker.end()) {
                            worker.expire();
                        }
                    })
                    .thenApply(_ -> renewed(id, worker));
        };
    }

    private Action renew(Call call) {
        String id = call.name(1, "worker");
        RemoteWorker worker = workers.get(name(call), id);
        return () -> CompletableFuture.completedFuture(renewed(id, worker));
    }

    private Response renewed(String id, RemoteWorker worker) {
        if (!worker.renew()) {
            throw workers.gone(id);
        }
        return Call.ok("worker", id, "items", worker.items());
    }

    private Action drain(Call call) {
        String id = call.name(1, "worker");
        RemoteWorker worker = workers.get(name(call), id);
        return () -> {
            worker.end();
            return call.inTime(worker.drain()).thenApply(_ -> Call.ok("worker", id));
        };
    }
}
