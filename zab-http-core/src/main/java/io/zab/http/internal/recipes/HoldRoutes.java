package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Need;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Linger;
import io.zab.recipes.internal.node.console.ActionNames;
import io.zab.recipes.internal.node.console.OperatorAction;
import io.zab.recipes.lock.Holder;
import java.util.List;
import java.util.Map;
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
        return () -> call.read(
                zab,
                state -> JsonList.of(
                        Json.object("holds", List.of()),
                        state.holders(name),
                        _ -> 0,
                        holder -> json(holder, state.lingerOf(name, holder.token()))));
    }

    private Action release(Call call) {
        String name = call.name(0, "name");
        long token = call.id(1);
        OperatorAction action = call.flag("now") ? OperatorAction.RELEASE_NOW : OperatorAction.RELEASE;
        call.intends(ActionNames.of(action, name, token));
        return () -> call.inTime(call.operations(zab).release(action, name, token))
                .thenApply(release -> Call.ok("released", release.ended(), "lingerMillis", release.lingerMillis()));
    }

    private static Map<String, @Nullable Object> json(Holder holder, Linger linger) {
        return Json.object(
                "token", Json.large(holder.token()),
                "node", holder.peer().value(),
                "permits", holder.permits(),
                "exclusive", holder.exclusive(),
                "revoked", holder.revoked(),
                "lingering", linger.begun(),
                "lingerMillis", linger.millis());
    }
}
