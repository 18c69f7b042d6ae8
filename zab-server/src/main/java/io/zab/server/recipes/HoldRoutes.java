package io.zab.server.recipes;

import io.zab.recipes.Coordination;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.lock.Holder;
import io.zab.recipes.lock.Revocable;
import io.zab.server.http.Need;
import io.zab.server.json.Json;
import io.zab.server.recipes.RecipeRoute.Action;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /holds}, which list and end the holds of a lock, semaphore or election. */
final class HoldRoutes {
    private final Coordination zab;

    HoldRoutes(Coordination zab) {
        this.zab = zab;
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of("GET", "/holds/{name}", Need.READ_OR_ADMIN, this::list),
                RecipeRoute.of("DELETE", "/holds/{name}/{token}", Need.ADMIN, this::release));
    }

    private Action list(Call call) {
        String name = call.name(0, "name");
        return () -> call.inTime(onAnyKind(kinds(name), Revocable::holders))
                .thenApply(holders ->
                        Call.ok("holds", holders.stream().map(HoldRoutes::json).toList()));
    }

    private Action release(Call call) {
        String name = call.name(0, "name");
        long token = call.id(1);
        return () -> call.inTime(onAnyKind(kinds(name), recipe -> recipe.forceRelease(token)))
                .thenApply(released -> Call.ok("released", released));
    }

    private List<Revocable> kinds(String name) {
        return List.of(zab.lock(name), zab.election(name), zab.semaphore(name, 1), zab.readWriteLock(name));
    }

    /** An operator knows only the name. A call for the wrong kind is refused and changes nothing. */
    private static <T> CompletableFuture<T> onAnyKind(
            List<Revocable> kinds, Function<Revocable, CompletableFuture<T>> call) {
        return call.apply(kinds.get(0)).exceptionallyCompose(failure -> {
            boolean otherKind =
                    failure instanceof NameConflictException || failure.getCause() instanceof NameConflictException;
            return otherKind && kinds.size() > 1
                    ? onAnyKind(kinds.subList(1, kinds.size()), call)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private static Map<String, @Nullable Object> json(Holder holder) {
        return Json.object(
                "token", Json.large(holder.token()),
                "node", holder.peer().value(),
                "permits", holder.permits(),
                "exclusive", holder.exclusive(),
                "revoked", holder.revoked());
    }
}
