package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.node.console.ActionNames;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.OperatorAction;
import io.zab.recipes.internal.process.config.ViewWatcher;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /config}. */
final class ConfigRoutes {
    private static final long ABSENT = Operations.ABSENT;
    private static final long WAIT_MIN_MILLIS = 100;
    private static final long WAIT_DEFAULT_MILLIS = 30_000;

    private final Coordination zab;
    private final ConfigStore config;
    private final LongPolls polls;

    ConfigRoutes(Coordination zab, LongPolls polls) {
        this.zab = zab;
        this.config = zab.config();
        this.polls = polls;
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of("GET", "/config/keys/{key}", Need.READ, this::get),
                RecipeRoute.of("PUT", "/config/keys/{key}", Need.WRITE, this::put),
                RecipeRoute.of("DELETE", "/config/keys/{key}", Need.WRITE, this::delete),
                RecipeRoute.of("GET", "/config/keys", Need.READ, this::list),
                RecipeRoute.of("GET", "/config/history/{key}", Need.READ, this::history),
                RecipeRoute.of("POST", "/config/rollback/{key}", Need.WRITE, this::rollback),
                RecipeRoute.of("GET", "/config/watch", Need.READ, this::watch));
    }

    private Action get(Call call) {
        String key = call.name(0, "key");
        return () -> call.inTime(config.get(key))
                .thenApplyAsync(
                        entry -> Response.json(
                                200, json(entry.orElseThrow(() -> new Rejection(404, "There is no key " + key)))),
                        call.threads());
    }

    private Action put(Call call) {
        String key = call.name(0, "key");
        long seen = condition(call);
        byte[] value = call.body();
        String type = call.request().header("Content-Type");
        boolean exact = type != null && type.toLowerCase(Locale.ROOT).startsWith("application/octet-stream");
        call.intends(ActionNames.of(OperatorAction.SET, key, seen));
        return () -> call.inTime(call.operations(zab).put(key, seen, value, exact))
                .thenApply(written -> written.warning() == null
                        ? Call.ok("revision", Json.large(written.revision()))
                        : Call.ok("revision", Json.large(written.revision()), "warning", written.warning()));
    }

    private Action delete(Call call) {
        String key = call.name(0, "key");
        long seen = condition(call);
        call.intends(ActionNames.delete(key));
        return () -> call.inTime(call.operations(zab).delete(key, seen))
                .thenApply(revision -> Call.ok("existed", revision != 0));
    }

    private static long condition(Call call) {
        return call.number("ifRevision", ABSENT, 0, Long.MAX_VALUE);
    }

    private Action list(Call call) {
        String prefix = call.text("prefix");
        String after = call.text("after");
        int max = (int) call.number("max", Values.PAGE_ENTRIES_MAX, 1, Values.PAGE_ENTRIES_MAX);
        return () -> call.read(zab, state -> {
            Values.Page<Entry> page =
                    Values.page(state.settings().entries(prefix, after).iterator(), max, ConfigRoutes::size);
            return entries(Json.object("entries", List.of(), "more", page.more()), page.elements());
        });
    }

    private Action history(Call call) {
        String key = call.name(0, "key");
        return () -> call.inTime(config.history(key))
                .thenApplyAsync(versions -> entries(Json.object("entries", List.of()), versions), call.threads());
    }

    private Action rollback(Call call) {
        String key = call.name(0, "key");
        long to = call.number("to", ABSENT, 1, Long.MAX_VALUE);
        long seen = condition(call);
        call.intends(ActionNames.rollback(key, to));
        return () -> call.inTime(call.operations(zab).rollback(key, seen, to))
                .thenApply(revision -> Call.ok("revision", Json.large(revision)));
    }

    /** Responds with the first event after a revision. The client keeps the cursor, so nothing outlives the request. */
    private Action watch(Call call) {
        String prefix = call.text("prefix");
        long after = call.number("after", ABSENT, 0, Long.MAX_VALUE);
        Duration wait = call.millis("wait", WAIT_DEFAULT_MILLIS, WAIT_MIN_MILLIS, LongPolls.WAIT_MAX_MILLIS);
        return () -> polls.start(() -> {
            FirstEvent first = new FirstEvent(prefix);
            Watch watch = after == ABSENT ? config.watch(prefix, first) : config.watch(prefix, after, first);
            CompletableFuture<Supplier<Response>> event = after == ABSENT
                    ? call.inTime(first.reply)
                    : first.reply.completeOnTimeout(
                            () -> changes(after, List.of()), wait.toNanos(), TimeUnit.NANOSECONDS);
            return event.whenComplete((_, _) -> watch.close()).thenApplyAsync(Supplier::get, call.threads());
        });
    }

    /** Leaves the listing to the thread that builds the response. */
    private record FirstEvent(String prefix, CompletableFuture<Supplier<Response>> reply) implements ViewWatcher {
        FirstEvent(String prefix) {
            this(prefix, new CompletableFuture<>());
        }

        @Override
        public void onReset(ConfigView view) {
            reply.complete(() -> reset(view, prefix));
        }

        @Override
        public void onRevision(ConfigView.Revision revision) {
            reply.complete(() -> changes(revision.zxid(), revision.under(prefix)));
        }
    }

    private static Response reset(ConfigView view, String prefix) {
        Values.Page<Entry> page =
                Values.page(view.entries(prefix, "").iterator(), Integer.MAX_VALUE, ConfigRoutes::size);
        if (page.more()) {
            throw new Rejection(
                    413,
                    "The entries under the prefix exceed " + Values.PAGE_BYTES_MAX + " bytes. Watch a longer prefix");
        }
        return entries(event(view.revision(), true), page.elements());
    }

    private static Response changes(long revision, List<Change> changes) {
        return JsonList.of(
                event(revision, false),
                changes,
                change -> change.after()
                        .map(ConfigRoutes::size)
                        .orElse(change.key().length()),
                change -> change.after()
                        .map(ConfigRoutes::json)
                        .orElseGet(() ->
                                Json.object("key", change.key(), "revision", Json.large(revision), "deleted", true)));
    }

    private static Map<String, @Nullable Object> event(long revision, boolean reset) {
        return Json.object("revision", Json.large(revision), "reset", reset, "entries", List.of());
    }

    private static Response entries(Map<String, @Nullable Object> object, List<Entry> entries) {
        return JsonList.of(object, entries, ConfigRoutes::size, ConfigRoutes::json);
    }

    private static int size(Entry entry) {
        return entry.key().length() + entry.value().length;
    }

    private static Map<String, @Nullable Object> json(Entry entry) {
        return Values.with(
                Json.object(
                        "key", entry.key(),
                        "revision", Json.large(entry.revision()),
                        "author", entry.author().value(),
                        "time", entry.time()),
                entry.value());
    }
}
