package io.zab.http.internal.records;

import io.zab.NotAppliedException;
import io.zab.ZabNode;
import io.zab.codec.MapLayout;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.heap.SharedHeap;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Inputs;
import io.zab.http.internal.http.Keys;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import io.zab.recipes.internal.node.console.Audit;
import io.zab.runtime.record.EntryChange;
import io.zab.runtime.record.EntryChange.RefusedException;
import io.zab.runtime.record.RecordEntries;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The routes below {@code /records}.
 *
 * <p><b>Invariant:</b> only a token with a right for the record reaches a key or value, whatever the node's gate admits.
 */
public final class RecordRoutes implements RouteTable {
    public static final String PATH = "/records";

    /** JSON can be several times as long as the bytes of an update. */
    private static final int CHANGES_BYTES_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 64, 4 << 20, 64 << 20);

    private final ZabNode node;
    private final List<RecordEntries<?>> records;
    private final List<Route> table;

    /** @param map null if the request is about the whole record */
    private record Call(
            ZabNode node,
            Request request,
            RecordEntries<?> record,
            @Nullable EntryJson map,
            Executor threads) {}

    private interface Handler {
        CompletableFuture<Response> handle(Call call);
    }

    /** @param node a node that has started */
    public RecordRoutes(ZabNode node) {
        this.node = node;
        records = RecordEntries.of(node);
        table = List.of(
                new Route("GET", PATH, Need.RECORD_NAMES, (request, _) -> list(request)),
                route("GET", "/{record}", Need.RECORD_READ, RecordRoutes::export),
                route("POST", "/{record}", Need.RECORD_WRITE, RecordRoutes::write),
                route("GET", "/{record}/{map}", Need.RECORD_READ, RecordRoutes::read));
    }

    @Override
    public List<Route> table() {
        return table;
    }

    @Override
    public int bodyBytesMax(String path) {
        return path.startsWith(PATH + "/") ? CHANGES_BYTES_MAX : BODY_BYTES_MAX;
    }

    @Override
    public boolean needsQuorum(String path) {
        return !path.equals(PATH);
    }

    private CompletableFuture<Response> list(Request request) {
        long limitBytes = SharedHeap.of(node).map(SharedHeap::limitBytes).orElse(Long.MAX_VALUE);
        return CompletableFuture.completedFuture(
                Response.json(200, RecordList.of(records, limitBytes, request.token())));
    }

    private Route route(String method, String below, Need need, Handler handler) {
        return new Route(method, PATH + below, need, (request, threads) -> {
            List<String> names = Objects.requireNonNull(Route.variables(PATH + below, request.path()));
            CompletableFuture<Response> reply;
            try {
                reply = open(request, need, names, handler, threads);
            } catch (IllegalArgumentException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            return reply.exceptionally(thrown -> failure(request, Audit.cause(thrown)))
                    .thenApply(response -> response.withHeader("Cache-Control", "no-store"));
        });
    }

    private CompletableFuture<Response> open(
            Request request, Need need, List<String> names, Handler handler, Executor threads) {
        String name = names.getFirst();
        if (!(request.token() instanceof Gate.Token token && token.meets(need, name))) {
            return refuse(
                    request,
                    403,
                    "This request needs a token with " + need.describe(name) + ". Add one to the file of "
                            + request.settingName(Key.HTTP_TOKENS));
        }
        RecordEntries<?> record = records.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(null);
        if (record == null) {
            return refuse(request, 404, "This node has no record " + InvalidEntryException.quote(name));
        }
        String mapName = names.size() > 1
                ? Keys.decode("map name", names.getLast())
                : request.query().get("map");
        EntryJson map = mapName == null ? null : EntryJson.find(record.maps(), mapName);
        return mapName != null && map == null
                ? refuse(request, 404, EntryJson.describeUnknown(record.maps(), mapName))
                : handler.handle(new Call(node, request, record, map, threads));
    }

    private static CompletableFuture<Response> refuse(Request request, int status, String error) {
        return CompletableFuture.completedFuture(Response.refused(request, status, error));
    }

    private static Response failure(Request request, Throwable cause) {
        return switch (cause) {
            case RefusedException refused ->
                refusal(
                        refused.part() == RefusedException.Part.EXPECT ? 409 : 400,
                        new InvalidEntryException(
                                refused.index(),
                                refused.part().name().toLowerCase(Locale.ROOT),
                                String.valueOf(refused.getMessage())));
            case InvalidEntryException invalid
            when invalid.index() != InvalidEntryException.NO_INDEX -> refusal(400, invalid);
            case IllegalArgumentException invalid ->
                Response.refused(request, 400, String.valueOf(invalid.getMessage()));
            default -> Response.failure(cause, !request.method().equals("GET"));
        };
    }

    private static Response refusal(int status, InvalidEntryException why) {
        return Response.json(
                status,
                Json.object(
                        "error", why.getMessage(), "outcome", "not_applied", "index", why.index(), "path", why.path()));
    }

    // ---- Reads

    private static CompletableFuture<Response> read(Call call) {
        Request request = call.request;
        EntryJson json = Objects.requireNonNull(call.map);
        if (request.query().get("key") instanceof String text) {
            Inputs.requireOnly(request, List.of("key", "timeout"), " for one entry");
            byte[] key = json.parseKey("key", text);
            return call.record
                    .read(request.timeout())
                    .thenApplyAsync(image -> EntryPage.one(json, text, image.find(json.map(), key)), call.threads);
        }
        Inputs.requireOnly(request, List.of("key", "prefix", "after", "limit", "timeout"), "");
        MapLayout.Prefix prefix = json.parsePrefix(request.query().get("prefix"));
        byte[] after = request.query().get("after") instanceof String text ? json.parseKey("after", text) : null;
        int limit = limitOf(request);
        return call.record
                .read(request.timeout())
                .thenApplyAsync(
                        image -> EntryPage.several(json, image.entries(json.map(), prefix, after), limit),
                        call.threads);
    }

    private static int limitOf(Request request) {
        String text = request.query().getOrDefault("limit", String.valueOf(EntryPage.LIMIT_DEFAULT));
        if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > EntryPage.LIMIT_MAX) {
            throw new IllegalArgumentException("limit is " + InvalidEntryException.quote(text)
                    + "; use a number from 1 to " + EntryPage.LIMIT_MAX);
        }
        return Integer.parseInt(text);
    }

    private static CompletableFuture<Response> export(Call call) {
        Request request = call.request;
        Inputs.requireOnly(request, List.of("map", "prefix", "timeout"), "");
        String start = request.query().get("prefix");
        if (call.map == null && start != null) {
            throw new IllegalArgumentException("A prefix selects the keys of one map. Name that map");
        }
        MapLayout.Prefix prefix = call.map == null ? MapLayout.Prefix.NONE : call.map.parsePrefix(start);
        List<MapLayout> maps = call.map == null ? call.record.maps() : List.of(call.map.map());
        return call.record
                .read(request.timeout())
                .thenApply(image -> new Response(
                        200,
                        "application/x-ndjson",
                        Map.of(),
                        new ExportBody(
                                new ExportLines(image, maps, prefix),
                                System::nanoTime,
                                () -> call.node.status().appliedZxid())));
    }

    // ---- Writes

    private static CompletableFuture<Response> write(Call call) {
        Request request = call.request;
        Inputs.requireOnly(request, List.of("map", "timeout"), "");
        Inputs.requireNoTags(request, ". Give each condition as the member expect");
        MapLayout only = call.map == null ? null : call.map.map();
        return CompletableFuture.supplyAsync(
                        () -> ChangeReader.read(request.body(), call.record.maps(), only), call.threads)
                .whenComplete((_, invalid) -> {
                    if (invalid != null) {
                        audit(call, List.of(), "not applied");
                    }
                })
                .thenCompose(changes -> write(call, changes));
    }

    private static CompletableFuture<Response> write(Call call, List<EntryChange> changes) {
        String name = call.record.name();
        boolean mayRead = Objects.requireNonNull(call.request.token()).mayRead(name);
        // A condition reveals whether the key has a value.
        if (!mayRead && changes.stream().anyMatch(change -> change.expected() != null)) {
            audit(call, changes, "not applied");
            return refuse(call.request, 403, "A change with expect also needs " + Need.RECORD_READ.describe(name));
        }
        long endNanos = System.nanoTime() + call.request.timeout().toNanos();
        return awaitQuorum(call)
                .thenCompose(_ ->
                        call.record.write(changes, Duration.ofNanos(Math.max(1, endNanos - System.nanoTime()))))
                .whenComplete((_, thrown) -> audit(call, changes, outcomeOf(thrown)))
                .thenApply(deleted -> Response.json(
                        200, Json.object("changes", changes.size(), "deleted", mayRead ? deleted : null)));
    }

    /** A long timeout is meant for the work, and must not let a change happen long after its operator has given up. */
    private static CompletableFuture<?> awaitQuorum(Call call) {
        Duration timeout = call.request.timeout();
        return timeout.compareTo(Quorum.OUTAGE_WAIT) <= 0
                ? CompletableFuture.completedFuture(true)
                : Quorum.confirm(call.node, timeout, Quorum.OUTAGE_WAIT).thenApplyAsync(_ -> true, call.threads);
    }

    private static String outcomeOf(@Nullable Throwable thrown) {
        return switch (thrown == null ? null : Audit.cause(thrown)) {
            case null -> "done";
            case RefusedException _, NotAppliedException _ -> "not applied";
            default -> "outcome unknown";
        };
    }

    /** Names no key or value, because the log's readers have no right to them. */
    private static void audit(Call call, List<EntryChange> changes, String outcome) {
        Map<String, Long> counts = changes.stream()
                .filter(change -> change.written() != null)
                .collect(Collectors.groupingBy(
                        change -> change.map().name(), LinkedHashMap::new, Collectors.counting()));
        String entries = counts.entrySet().stream()
                .map(count -> count.getValue()
                        + (count.getValue() == 1 ? " entry of " : " entries of ")
                        + Json.write(call.record.name() + "." + count.getKey()))
                .collect(Collectors.joining(", "));
        new Audit(call.request.actor())
                .log("change " + (entries.isEmpty() ? "record " + Json.write(call.record.name()) : entries), outcome);
    }
}
