package io.zab.server.recipes;

import io.zab.recipes.Coordination;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.server.http.Need;
import io.zab.server.http.Response;
import io.zab.server.json.Json;
import io.zab.server.recipes.RecipeRoute.Action;
import java.time.Duration;
import java.util.List;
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
        return () -> call.inTime(call.operations(zab).put(key, seen, call.body()))
                .thenApply(written -> written.warning() == null
                        ? Call.ok("revision", Json.large(written.revision()))
                        : Call.ok("revision", Json.large(written.revision()), "warning", written.warning()));
    }

    private Action delete(Call call) {
        String key = call.name(0, "key");
        long seen = condition(call);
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
        return () -> call.inTime(config.list(prefix, after, max + 1))
                .thenApplyAsync(
                        found -> {
                            List<Entry> page = page(found, max);
                            return Call.ok("entries", json(page), "more", page.size() < found.size());
                        },
                        call.threads());
    }

    private Action history(Call call) {
        String key = call.name(0, "key");
        return () -> call.inTime(config.history(key))
                .thenApplyAsync(versions -> Call.ok("entries", json(versions)), call.threads());
    }

    private Action rollback(Call call) {
        String key = call.name(0, "key");
        long to = call.number("to", ABSENT, 1, Long.MAX_VALUE);
        long seen = condition(call);
        return () -> call.inTime(call.operations(zab).rollback(key, seen, to))
                .thenApply(revision -> Call.ok("revision", Json.large(revision)));
    }

    /** Responds with the first event after a revision. The client keeps the cursor, so nothing outlives the request. */
    private Action watch(Call call) {
        String prefix = call.text("prefix");
        long after = call.number("after", ABSENT, 0, Long.MAX_VALUE);
        Duration wait = call.millis("wait", WAIT_DEFAULT_MILLIS, WAIT_MIN_MILLIS, LongPolls.WAIT_MAX_MILLIS);
        return () -> polls.start(() -> {
            FirstEvent first = new FirstEvent();
            Watch watch = after == ABSENT ? config.watch(prefix, first) : config.watch(prefix, after, first);
            first.watch.complete(watch);
            CompletableFuture<Supplier<Response>> event = after == ABSENT
                    ? call.inTime(first.reply)
                    : first.reply.completeOnTimeout(
                            () -> changes(after, List.of()), wait.toNanos(), TimeUnit.NANOSECONDS);
            return event.whenComplete((reply, failure) -> watch.close()).thenApplyAsync(Supplier::get, call.threads());
        });
    }

    private static final class FirstEvent implements Watcher {
        final CompletableFuture<Watch> watch = new CompletableFuture<>();
        final CompletableFuture<Supplier<Response>> reply = new CompletableFuture<>();

        @Override
        public void onReset(List<Entry> entries) {
            // The revision is that of this reset only during this call. The join waits at most until watch() returns.
            long revision = watch.join().revision();
            reply.complete(() -> reset(revision, entries));
        }

        @Override
        public void onChanges(List<Change> changes) {
            reply.complete(() -> changes(changes.get(0).revision(), changes));
        }
    }

    private static Response reset(long revision, List<Entry> entries) {
        if (page(entries, entries.size()).size() < entries.size()) {
            throw new Rejection(
                    413,
                    "The entries under the prefix exceed " + Values.PAGE_BYTES_MAX + " bytes. Watch a longer prefix");
        }
        return Call.ok("revision", Json.large(revision), "reset", true, "entries", json(entries));
    }

    private static Response changes(long revision, List<Change> changes) {
        List<?> entries = changes.stream()
                .map(change -> change.after()
                        .map(ConfigRoutes::json)
                        .orElseGet(() ->
                                Json.object("key", change.key(), "revision", Json.large(revision), "deleted", true)))
                .toList();
        return Call.ok("revision", Json.large(revision), "reset", false, "entries", entries);
    }

    private static List<Entry> page(List<Entry> entries, int max) {
        return Values.page(entries, max, entry -> entry.key().length() + entry.value().length);
    }

    private static List<?> json(List<Entry> entries) {
        return entries.stream().map(ConfigRoutes::json).toList();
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
