package io.zab.recipes.internal.node.console;

import static io.zab.recipes.internal.node.console.Row.object;
import static io.zab.recipes.internal.node.console.Row.sortable;
import static io.zab.recipes.internal.node.console.Row.stream;

import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.queue.MessageTables;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of the console's lists of queues, messages and consumers. */
record QueueLists(RecipeNode node, boolean showsValues) {
    Stream<Row> queues(boolean longestFirst) {
        Map<String, Set<Long>> sessions = new HashMap<>();
        for (var take : node.process().callLocked(node.parts().queues()::takers)) {
            sessions.computeIfAbsent(take.value().queue(), _ -> new HashSet<>())
                    .add(take.key().session());
        }
        return Backlog.read(node).stream()
                .map(each -> new Row(
                        longestFirst ? Listings.descending(each.messages(), each.queue()) : each.queue(),
                        each.queue(),
                        () -> object(
                                "queue", each.queue(),
                                "ready", each.stats().ready(),
                                "delayed", each.stats().delayed(),
                                "leased", each.stats().leased(),
                                "dead", each.stats().dead(),
                                "bytes", each.stats().bytes(),
                                "oldest", Row.time(each.oldest()),
                                "full", each.full(),
                                "consumers",
                                        sessions.getOrDefault(each.queue(), Set.of())
                                                .size())));
    }

    /** Lists the instances that hold a message of the queue, or wait for one. */
    Stream<Row> consumers(String queue) {
        Map<Long, Integer> leased =
                node.process().callLocked(() -> node.parts().queues().leases(queue));
        Map<Long, Integer> waiting = new HashMap<>();
        for (var take : node.process().callLocked(node.parts().queues()::takers)) {
            if (take.value().queue().equals(queue)) {
                waiting.merge(take.key().session(), take.value().message() == 0 ? 1 : 0, Integer::sum);
            }
        }
        return waiting.entrySet().stream()
                .map(each -> node.process()
                        .callLocked(
                                () -> consumer(each.getKey(), leased.getOrDefault(each.getKey(), 0), each.getValue())))
                .flatMap(row -> row);
    }

    private Stream<Row> consumer(long id, int leased, int waiting) {
        ReplicatedState state = node.state();
        Session session = state.sessions().get(id);
        if (session == null) {
            return Stream.empty();
        }
        String application = state.applications().of(id).name();
        String host = InstanceList.hostOf(state, id);
        return Stream.of(new Row(
                sortable(id),
                application + "\n" + Objects.toString(host, ""),
                () -> object(
                        "node",
                        (long) Peers.label(session.peer()).value(),
                        "application",
                        application.isEmpty() ? null : application,
                        "host",
                        host,
                        "state",
                        session.isSuspected() ? "suspected" : "connected",
                        "leased",
                        leased,
                        "waiting",
                        waiting)));
    }

    /** Lists {@code messages}, {@code retries} or {@code dead}. An id selects a message in any state of the first. */
    Stream<Row> messages(String list, Listings.Query query, long seen) {
        MessageTables tables =
                node.process().callLocked(() -> MessageTables.of(node.parts().queues()));
        return stream(tables.messages())
                .filter(row -> row.value().queue().equals(query.name()) && (query.id() == 0 || query.id() == row.key()))
                .filter(row -> switch (list) {
                    case "dead" -> tables.wasDeadAt(row.key(), seen);
                    case "retries" -> row.value().awaitsRetry();
                    default -> row.value().status() != Message.Status.DEAD || query.id() != 0;
                })
                .map(row -> message(tables, row.key(), tables.reported(row.value()), query.id() != 0));
    }

    private Row message(MessageTables tables, long id, Message message, boolean whole) {
        String cause = tables.cause(id);
        String state = message.status().name().toLowerCase(Locale.ROOT);
        boolean dead = message.status() == Message.Status.DEAD;
        return new Row(sortable(id), dead ? cause : state + "\n" + cause, () -> {
            String changed = Row.time(tables.changeTime(id));
            Map<String, @Nullable Object> row = object(
                    "attempts", message.attempts(),
                    "crashes", Objects.requireNonNullElse(tables.crashes().get(id), 0L),
                    "cause", cause,
                    "state", state,
                    "priority", message.priority(),
                    "offered", Row.time(tables.offerTime(id)),
                    "died", dead ? changed : null,
                    "due", message.awaitsRetry() ? changed : null,
                    "frames", tables.frames(id).lines().toList());
            row.put("bytes", message.value().length);
            if (showsValues) {
                Payload.describe(row, message.value(), whole);
            }
            return Row.withLarge(row, "id", id);
        });
    }
}
