package io.zab.http.internal.recipes;

import io.zab.embedded.internal.Key;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Keys;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.console.ActionNames;
import io.zab.recipes.internal.node.console.Listings;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.OperatorAction;
import io.zab.recipes.internal.node.console.Purge;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The routes under {@code /console}. Names are parameters, because a browser cannot send the name ".." in a path. */
final class ConsoleRoutes {
    private final Coordination zab;
    private final Listings listings;

    ConsoleRoutes(Coordination zab) {
        this.zab = zab;
        this.listings = new Listings(zab, true);
    }

    List<RecipeRoute> routes() {
        List<RecipeRoute> routes = new ArrayList<>();
        routes.add(RecipeRoute.of("GET", "/console/{list}", Need.READ, this::list));
        routes.add(RecipeRoute.of("POST", "/console/purge/{kind}", Need.ADMIN, this::purge));
        routes.add(RecipeRoute.of("GET", "/console/purge/{kind}", Need.READ, this::preview));
        routes.add(RecipeRoute.of("POST", "/console/delete", Need.WRITE, this::delete));
        for (OperatorAction action : OperatorAction.values()) {
            routes.add(RecipeRoute.of("POST", "/console/" + action, need(action), call -> perform(action, call)));
        }
        return routes;
    }

    private static Need need(OperatorAction action) {
        return switch (action) {
            case END, RELEASE, RELEASE_NOW, BUDGET, QUOTA -> Need.ADMIN;
            case TRIGGER, PAUSE, RESUME, REMOVE, REDRIVE, DISCARD, REDRIVE_ALL, DISCARD_ALL, RETRY, SET, ROLLBACK ->
                Need.WRITE;
        };
    }

    static Listings.Query query(Call call, int defaultMax) {
        return new Listings.Query(
                call.text("name"),
                call.text("filter"),
                call.text("after"),
                (int) call.number("max", defaultMax, 1, Listings.PAGE_MAX),
                call.number("id", 0, 1, Long.MAX_VALUE),
                call.number("seen", Long.MAX_VALUE, 0, Long.MAX_VALUE));
    }

    private Action list(Call call) {
        String list = call.name(0, "list");
        Listings.Query query = query(call, Listings.PAGE_DEFAULT);
        return () -> call.inTime(listings.page(list, query, call.threads())).thenApply(page -> {
            page.put("denied", denied(call.request()));
            return Response.json(200, page).withHeader("Cache-Control", "no-store");
        });
    }

    /** Returns the reason for each action that this client may not perform. */
    private static Map<String, String> denied(Request request) {
        Gate.Token token = request.token();
        String withoutTokens = "Without " + request.settingName(Key.HTTP_TOKENS);
        Map<String, String> reasons = new LinkedHashMap<>();
        for (OperatorAction action : OperatorAction.values()) {
            boolean allowed = need(action) == Need.ADMIN ? request.mayAdminister() : token == null || token.writes();
            // The page has no controls for the limits.
            if (!allowed && action != OperatorAction.BUDGET && action != OperatorAction.QUOTA) {
                reasons.put(
                        action.toString(),
                        token == null
                                ? withoutTokens + ", only the node's own machine may end a run or a hold."
                                : "The token lacks " + need(action).describe() + ".");
            }
        }
        if (!request.mayAdminister()) {
            reasons.put(
                    "purge",
                    token == null
                            ? withoutTokens + ", only the node's own machine may purge."
                            : "The token lacks " + Need.ADMIN.describe() + ".");
        }
        return reasons;
    }

    private Action perform(OperatorAction action, Call call) {
        String name = call.text("name");
        long seen = call.number("seen", Operations.ABSENT, 0, Long.MAX_VALUE);
        long to = call.number("to", Operations.ABSENT, 1, Long.MAX_VALUE);
        String filter = action.takes("filter") ? call.text("filter") : "";
        byte[] body = action.takes("value") ? call.body() : new byte[0];
        String value = new String(body, StandardCharsets.UTF_8);
        if (!Arrays.equals(value.getBytes(StandardCharsets.UTF_8), body)) {
            throw new Rejection(400, "The body is not UTF-8. Write a binary value with PUT /config/keys/{key}");
        }
        call.intends(ActionNames.of(action, name, seen, to, value, filter));
        return () -> call.inTime(call.operations(zab).perform(action, name, seen, to, value, filter))
                .thenApply(done -> Response.json(200, Operations.response(name, done)));
    }

    private Action delete(Call call) {
        String key = Keys.checked("name", call.text("name"));
        long seen = call.number("seen", Operations.ABSENT, 1, Long.MAX_VALUE);
        if (seen == Operations.ABSENT) {
            throw new Rejection(400, "The parameter \"seen\" is missing; use the key's revision");
        }
        call.intends(ActionNames.delete(key));
        return () -> call.inTime(call.operations(zab).delete(key, seen)).thenApply(_ -> Call.ok("name", key));
    }

    private static Purge selection(Call call) {
        return Purge.of(call.name(0, "kind"), call.text("name"), call.text("prefix"));
    }

    private Action preview(Call call) {
        Purge purge = selection(call);
        return () -> call.inTime(listings.preview(purge, call.threads()))
                .thenApply(preview -> Response.json(200, preview).withHeader("Cache-Control", "no-store"));
    }

    private Action purge(Call call) {
        Purge purge = selection(call);
        long seen = call.number("seen", Operations.ABSENT, 0, Long.MAX_VALUE);
        call.intends(ActionNames.of(purge));
        return () -> call.inTime(call.operations(zab).purge(purge, seen)).thenApply(count -> Call.ok("count", count));
    }
}
