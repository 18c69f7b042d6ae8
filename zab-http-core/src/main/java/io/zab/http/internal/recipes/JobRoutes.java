package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.node.console.ActionNames;
import io.zab.recipes.internal.node.console.Listings;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.OperatorAction;
import java.util.List;

/** The routes under {@code /jobs}, which read and control the jobs that other nodes run. */
final class JobRoutes {
    private final Coordination zab;

    JobRoutes(Coordination zab) {
        this.zab = zab;
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of("GET", "/jobs", Need.READ, this::list),
                RecipeRoute.of("GET", "/jobs/{name}", Need.READ, this::status),
                RecipeRoute.of("DELETE", "/jobs/{name}", Need.WRITE, call -> control(call, OperatorAction.REMOVE)),
                RecipeRoute.of("DELETE", "/jobs/{name}/runs/{token}", Need.ADMIN, this::release),
                RecipeRoute.of(
                        "POST", "/jobs/{name}/trigger", Need.WRITE, call -> control(call, OperatorAction.TRIGGER)),
                RecipeRoute.of("POST", "/jobs/{name}/pause", Need.WRITE, call -> control(call, OperatorAction.PAUSE)),
                RecipeRoute.of(
                        "POST", "/jobs/{name}/resume", Need.WRITE, call -> control(call, OperatorAction.RESUME)));
    }

    private Action list(Call call) {
        Listings.Query query = ConsoleRoutes.query(call, Overview.ENTRIES_MAX);
        return () -> call.inTime(new Listings(zab, false).page("jobs", query, call.threads()))
                .thenApply(page -> Call.ok(
                        "jobs",
                        page.get("entries"),
                        "truncated",
                        page.get("cursor") != null,
                        "cursor",
                        page.get("cursor")));
    }

    private Action status(Call call) {
        String name = call.name(0, "job name");
        return () -> call.inTime(call.operations(zab).job(name))
                .thenApply(status -> Response.json(200, Listings.job(status)));
    }

    private Action control(Call call, OperatorAction action) {
        String name = call.name(0, "job name");
        call.intends(ActionNames.of(action, name, Operations.ABSENT));
        return () -> call.inTime(call.operations(zab).perform(action, name, Operations.ABSENT, Operations.ABSENT, null))
                .thenApply(_ -> Call.ok("job", name));
    }

    private Action release(Call call) {
        String name = call.name(0, "job name");
        long token = call.id(1);
        call.intends(ActionNames.of(OperatorAction.END, name, token));
        return () -> call.inTime(call.operations(zab).endRun(name, token))
                .thenApply(released -> Call.ok("released", released));
    }
}
