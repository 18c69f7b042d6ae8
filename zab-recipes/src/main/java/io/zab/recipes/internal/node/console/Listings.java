package io.zab.recipes.internal.node.console;

import static io.zab.recipes.internal.node.console.Row.object;
import static io.zab.recipes.internal.node.console.Row.sortable;
import static io.zab.recipes.internal.node.console.Row.stream;
import static io.zab.recipes.internal.node.console.Row.text;
import static io.zab.recipes.internal.node.console.Row.withLarge;

import io.zab.PeerId;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Linger;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.lock.LingeringHolds;
import io.zab.recipes.internal.state.lock.LockState;
import io.zab.recipes.job.JobStatus;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The console's lists, as pages of JSON values. A list includes every write completed before the call. It is searched
 * outside the monitor, and only the rows of the page are built. Thread-safe.
 */
public final class Listings {
    public static final int PAGE_DEFAULT = 50;
    public static final int PAGE_MAX = 1_000;

    /**
     * A request for one page. Absent text is empty.
     *
     * @param name the queue of a list of messages or consumers, the key of {@code history}, a prefix for {@code usage},
     *     or the group of {@code work-items}
     * @param filter text that a row's name or error must contain, in any case
     * @param after the {@code cursor} of the previous page
     * @param id selects one message or revision, with its whole value; 0 for all
     * @param seen leaves out the dead letters that died after this zxid
     */
    public record Query(String name, String filter, String after, int max, long id, long seen) {
        public Query(String name, String filter, String after, int max, long id) {
            this(name, filter, after, max, id, Long.MAX_VALUE);
        }

        public Query {
            Checks.require(Checks.range("max", max, 1, PAGE_MAX));
        }
    }

    private final RecipeNode node;
    private final RecipeProcess process;
    private final boolean showsValues;
    private final QueueLists queues;

    public Listings(Coordination zab, boolean showsValues) {
        this(RecipeNode.of(zab), showsValues);
    }

    Listings(RecipeNode node, boolean showsValues) {
        this.node = node;
        this.process = node.process();
        this.showsValues = showsValues;
        this.queues = new QueueLists(node, showsValues);
    }

    /** Completes with the {@code entries}, the {@code total} that match, and a {@code cursor} if more follow. */
    public CompletableFuture<Map<String, @Nullable Object>> page(String list, Query query, Executor threads) {
        if (List.of("messages", "retries", "dead", "consumers").contains(list)) {
            Checks.require(Checks.name("name", query.name));
        }
        if (list.equals("dead")) {
            return deadLetters(query, threads);
        } else if (list.equals("budget")) {
            return process.read(() -> true, _ -> process.callLocked(() -> Budgets.describe(node)));
        }
        CompletableFuture<Supplier<Stream<Row>>> rows = switch (list) {
            case "jobs" -> afterRead(this::jobs);
            case "queues" -> afterRead(() -> queues.queues(false));
            case "backlogs" -> afterRead(() -> queues.queues(true));
            case "usage" -> afterRead(() -> usage(query.name));
            case "namespaces" -> afterRead(this::namespaces);
            case "instances" -> afterRead(() -> InstanceList.read(node));
            case "holds" -> afterRead(this::holds);
            case "consumers" -> afterRead(() -> queues.consumers(query.name));
            case "messages", "retries" -> afterRead(() -> queues.messages(list, query, 0));
            case "settings" -> afterRead(this::settings);
            case "deleted-settings" -> afterRead(this::deletedSettings);
            case "work-items" -> afterRead(() -> workItems(query.name));
            case "history" ->
                node.engine()
                        .config()
                        .get(query.name)
                        .thenApply(entry -> entry.map(Entry::revision).orElse(0L))
                        .thenCompose(current -> node.engine()
                                .config()
                                .history(query.name)
                                .thenApply(all -> () -> history(all, query.id, current)));
            default ->
                throw new RefusedException(
                        RefusedException.NOT_FOUND,
                        "There is no list " + Checks.quote(list)
                                + ". Use jobs, instances, queues, backlogs, messages, retries, dead, consumers, holds, settings, history"
                                + ", deleted-settings, work-items, usage, budget or namespaces");
        };
        return rows.thenApplyAsync(found -> select(found.get(), query), threads);
    }

    /** Completes with what a purge would delete, and with the position {@code seen} that the purge needs. */
    public CompletableFuture<Map<String, @Nullable Object>> preview(Purge purge, Executor threads) {
        return process.read(() -> true, _ -> node).thenApplyAsync(purge::preview, threads);
    }

    /** Adds the position {@code seen}, with which an action selects the same {@link DeadLetters}. */
    private CompletableFuture<Map<String, @Nullable Object>> deadLetters(Query query, Executor threads) {
        return process.read(node.state()::zxid, zxid -> Math.min((Long) zxid, query.seen))
                .thenApplyAsync(
                        seen -> withLarge(select(queues.messages("dead", query, seen), query), "seen", seen), threads);
    }

    private CompletableFuture<Supplier<Stream<Row>>> afterRead(Supplier<Stream<Row>> rows) {
        return process.read(() -> true, _ -> rows);
    }

    private static Map<String, @Nullable Object> select(Stream<Row> rows, Query query) {
        // Only one page is kept, because the list may be as large as the free heap.
        PriorityQueue<Row> first =
                new PriorityQueue<>(Comparator.comparing(Row::cursor).reversed());
        int total = 0;
        for (Iterator<Row> all = rows.iterator(); all.hasNext(); ) {
            Row row = all.next();
            if (Row.matches(row.searched(), query.filter)) {
                total++;
                if (row.cursor().compareTo(query.after) > 0) {
                    first.add(row);
                }
                if (first.size() > query.max + 1) {
                    first.remove();
                }
            }
        }
        List<Row> rest =
                first.stream().sorted(Comparator.comparing(Row::cursor)).toList();
        return object(
                "entries",
                rest.stream()
                        .limit(query.max)
                        .map(row -> row.json().get())
                        .filter(Objects::nonNull)
                        .toList(),
                "total",
                total,
                "cursor",
                rest.size() > query.max ? rest.get(query.max - 1).cursor() : null);
    }

    private Stream<Row> jobs() {
        return stream(process.callLocked(node.parts().jobs()::jobs))
                .map(job -> new Row(
                        job.key(),
                        job.key() + "\n" + job.value().past().failure(),
                        () -> process.callLocked(() ->
                                        Optional.ofNullable(node.parts().jobs().status(job.key())))
                                .map(this::jobWithOwner)
                                .orElse(null)));
    }

    private Map<String, @Nullable Object> jobWithOwner(JobStatus job) {
        Map<String, @Nullable Object> row = job(job);
        row.put(
                "application",
                process.callLocked(() -> node.parts().jobs().ownerOf(job.name()).name()));
        return row;
    }

    /** Returns a row of the list {@code jobs}, without its owner. */
    public static Map<String, @Nullable Object> job(JobStatus job) {
        Optional<JobStatus.Run> current = job.currentRun();
        Optional<JobStatus.Run> last = job.lastRun();
        Map<String, @Nullable Object> row = object(
                "job",
                job.name(),
                "schedule",
                job.schedule(),
                "scheduleText",
                ScheduleText.of(job.schedule()),
                "nodes",
                job.nodes().stream().map(PeerId::value).toList(),
                "paused",
                job.isPaused(),
                "triggered",
                job.isTriggered(),
                "runningOn",
                current.map(run -> run.node().value()).orElse(null),
                "since",
                text(current.map(JobStatus.Run::startTime)),
                "next",
                text(job.nextTime()),
                "last",
                text(last.map(JobStatus.Run::scheduledTime)),
                "outcome",
                text(last.flatMap(JobStatus.Run::outcome)),
                "failure",
                text(last.flatMap(JobStatus.Run::failure)));
        return withLarge(row, "token", current.map(JobStatus.Run::token).orElse(null));
    }

    /** Returns a cursor that is no longer than a name may be. */
    static String descending(long size, String name) {
        return sortable(Long.MAX_VALUE - size) + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    private Stream<Row> namespaces() {
        return process.callLocked(() -> new HashMap<>(node.state().usage().all())).entrySet().stream()
                .map(used -> new Row(
                        descending(used.getValue(), used.getKey()),
                        used.getKey(),
                        () -> object("namespace", used.getKey(), "bytes", used.getValue())));
    }

    private Stream<Row> usage(String prefix) {
        Stream<Usage> store = prefix.isEmpty() ? Usage.ofStore(node).stream() : Stream.empty();
        Stream<Usage> others = Stream.concat(store, Usage.ofRecords(node, prefix));
        return Stream.concat(others, Usage.under(node, prefix).stream()).map(user -> {
            String label = user.kind() + " " + user.name();
            return new Row(
                    descending(user.bytes(), label),
                    label,
                    () -> object(
                            "kind", user.kind(),
                            "name", user.name(),
                            "prefix", user.isPrefix(),
                            "count", user.entries(),
                            "bytes", user.bytes(),
                            "deletable", user.canBePurged()));
        });
    }

    /** The oldest holds come first, because a stuck one is old. */
    private Stream<Row> holds() {
        Map<String, Integer> waiters = new HashMap<>();
        var requests = process.callLocked(node.parts().locks()::requests);
        stream(requests)
                .filter(row -> row.value().token() == 0)
                .forEach(row -> waiters.merge(row.value().name(), 1, Integer::sum));
        Stream<Row> lingering = stream(process.callLocked(node.parts().locks().lingering()::rows))
                .map(row -> new Row(
                        sortable(row.value().token()) + row.key(),
                        row.key(),
                        () -> lingeringHold(row.key(), row.value(), waiters.getOrDefault(row.key(), 0))));
        Stream<Row> held = stream(requests)
                .filter(row -> row.value().token() != 0)
                .map(row -> new Row(
                        sortable(row.value().token()) + sortable(row.value().order()),
                        row.value().name(),
                        () -> hold(row.key(), waiters.getOrDefault(row.value().name(), 0))));
        return Stream.concat(lingering, held);
    }

    /** The session of such a hold may have ended, so its application and host are unknown. */
    private Map<String, @Nullable Object> lingeringHold(String name, LingeringHolds.Row hold, int waiters) {
        Map<String, @Nullable Object> row = object(
                "name",
                name,
                "kind",
                "LOCK",
                "node",
                Peers.label(hold.peer()).value(),
                "application",
                "",
                "host",
                null,
                "since",
                Row.time(hold.grantedAt()),
                "waiters",
                waiters,
                "revoked",
                false);
        return withToken(row, name, hold.token());
    }

    private Map<String, @Nullable Object> withToken(Map<String, @Nullable Object> row, String name, long token) {
        Linger linger = process.callLocked(() -> node.parts().locks().lingerOf(name, token));
        row.put("lingering", linger.begun());
        row.put("lingerMillis", linger.millis());
        return withLarge(row, "token", token);
    }

    private @Nullable Map<String, @Nullable Object> hold(ClaimId claim, int waiters) {
        return process.callLocked(() -> Optional.ofNullable(readHold(claim, waiters)))
                .orElse(null);
    }

    private @Nullable Map<String, @Nullable Object> readHold(ClaimId claim, int waiters) {

        LockState.Request request = node.parts().locks().request(claim);
        if (request == null) {
            return null;
        }
        Map<String, @Nullable Object> row = object(
                "name",
                request.name(),
                "kind",
                request.kind().name(),
                "node",
                node.state().sessions().peerOf(claim).value(),
                "application",
                node.state().applications().of(claim.session()).name(),
                "host",
                InstanceList.hostOf(node.state(), claim.session()),
                "since",
                Row.time(request.grantedAt()),
                "waiters",
                waiters,
                "revoked",
                node.parts().locks().isRevoked(claim));
        return withToken(row, request.name(), request.token());
    }

    private Stream<Row> settings() {
        return process.callLocked(node.parts().config()::view)
                .entries("", "")
                .filter(entry -> !entry.key().startsWith(Operations.LOCK_MARKERS))
                .map(entry -> new Row(entry.key(), entry.key(), () -> setting(entry, false)));
    }

    /** Lists the last value of each deleted key whose history is still kept. An ephemeral one cannot be rolled back. */
    private Stream<Row> deletedSettings() {
        ConfigView view = process.callLocked(node.parts().config()::view);
        return stream(view.keys())
                .filter(row -> !row.value().current().present() && !row.key().startsWith(Operations.LOCK_MARKERS))
                .flatMap(row -> view.history(row.key()).stream().limit(1))
                .filter(entry -> !entry.isEphemeral())
                .map(entry -> new Row(entry.key(), entry.key(), () -> setting(entry, false)));
    }

    /** Lists a group's items by name, or all items by age, because two names may be too long for a cursor. */
    private Stream<Row> workItems(String group) {
        return stream(process.callLocked(node.parts().work()::items))
                .filter(row -> !row.value().removed()
                        && (group.isEmpty() || group.equals(row.value().group())))
                .map(row -> new Row(
                        group.isEmpty() ? sortable(row.key()) : row.value().name(),
                        row.value().group() + "\n" + row.value().name(),
                        () -> process.callLocked(() -> workItem(row.key())).orElse(null)));
    }

    private Optional<Map<String, @Nullable Object>> workItem(long id) {
        return Optional.ofNullable(node.parts().work().items().get(id))
                .map(item -> object(
                        "group", item.group(),
                        "item", item.name(),
                        "weight", item.weight(),
                        "owner",
                                item.owner().isNone()
                                        ? null
                                        : node.state()
                                                .sessions()
                                                .peerOf(item.owner())
                                                .value()));
    }

    /** @param current the key's revision, read before the versions; 0 if it is deleted */
    private Stream<Row> history(List<Entry> versions, long revision, long current) {
        return versions.stream()
                .filter(entry -> revision == 0 || revision == entry.revision())
                .map(entry -> new Row(
                        sortable(Long.MAX_VALUE - entry.revision()),
                        entry.key(),
                        () -> withLarge(setting(entry, revision != 0), "current", current)));
    }

    private Map<String, @Nullable Object> setting(Entry entry, boolean whole) {
        Map<String, @Nullable Object> row = object(
                "key",
                entry.key(),
                "author",
                entry.author().value(),
                "time",
                entry.time().toString(),
                "ephemeral",
                entry.isEphemeral(),
                "rejections",
                InstanceList.rejections(node, entry, showsValues));
        return withValue(withLarge(row, "revision", entry.revision()), entry.value(), whole);
    }

    private Map<String, @Nullable Object> withValue(Map<String, @Nullable Object> row, byte[] value, boolean whole) {
        row.put("bytes", value.length);
        if (showsValues) {
            Payload.describe(row, value, whole);
        }
        return row;
    }
}
