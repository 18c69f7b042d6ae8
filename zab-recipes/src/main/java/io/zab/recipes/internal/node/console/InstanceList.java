package io.zab.recipes.internal.node.console;

import io.zab.recipes.config.Entry;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.command.InstanceCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.queue.QueueState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the processes that have described themselves or have a session, with what each holds. */
final class InstanceList {
    private static final int LISTED_MAX = 20;
    private static final InstanceCommand.Describe UNKNOWN = new InstanceCommand.Describe(0, "", "", "", "", List.of());

    private static final class Member {
        InstanceCommand.Describe description = UNKNOWN;
        String application = "";
        long since;
        boolean suspected;
        /** For a client, its server, or 0 while it has none. */
        long server;

        int held;
        /** The first names that it holds, each with the number of holds, messages or items. */
        final Map<String, Integer> holds = new LinkedHashMap<>();

        void add(String what, int count) {
            held += count;
            if (holds.size() < LISTED_MAX || holds.containsKey(what)) {
                holds.merge(what, count, Integer::sum);
            }
        }

        Row row(long peer) {
            String searched = String.join(
                    "\n",
                    Peers.label((int) peer).toString(),
                    application,
                    description.namespace(),
                    description.host(),
                    description.version(),
                    String.join("\n", holds.keySet()));
            return new Row(
                    Row.sortable(peer),
                    searched,
                    () -> Row.object(
                            "node",
                            (long) Peers.label((int) peer).value(),
                            "application",
                            orNull(application),
                            "namespace",
                            orNull(description.namespace()),
                            "host",
                            orNull(description.host()),
                            "version",
                            orNull(description.version()),
                            "since",
                            Row.time(since),
                            "client",
                            Peers.isClient((int) peer),
                            "server",
                            Peers.isClient((int) peer) && server != 0 ? server : null,
                            "state",
                            suspected ? "suspected" : "connected",
                            "held",
                            held,
                            "holds",
                            holds.entrySet().stream()
                                    .map(hold ->
                                            hold.getKey() + (hold.getValue() > 1 ? " (" + hold.getValue() + ")" : ""))
                                    .toList()));
        }
    }

    private final Map<Long, Member> byPeer = new HashMap<>();
    private final Map<Long, Member> bySession = new HashMap<>();

    private InstanceList() {}

    static Stream<Row> read(RecipeNode node) {
        RecipeProcess process = node.process();
        InstanceList list = new InstanceList();
        process.runLocked(() -> list.addMembers(node.state()));
        for (var job : process.callLocked(node.parts().jobs()::jobs)) {
            Member runner = list.byPeer.get((long) job.value().current().peer());
            if (runner != null && job.value().current().exists()) {
                runner.add("job " + job.key(), 1);
            }
        }
        for (var request : process.callLocked(node.parts().locks()::requests)) {
            if (request.value().token() != 0) {
                String kind =
                        request.value().kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
                list.add(request.key().session(), kind + " " + request.value().name(), 1);
            }
        }
        QueueState queues = node.parts().queues();
        process.runLocked(() -> queues.forEachQueue((name, stats) -> {
            if (stats.leased() > 0) {
                queues.leases(name).forEach((session, count) -> list.add(session, "message of " + name, count));
            }
        }));
        for (var item : process.callLocked(node.parts().work()::items)) {
            list.add(item.value().owner().session(), "item of " + item.value().group(), 1);
        }
        return list.byPeer.entrySet().stream().map(member -> member.getValue().row(member.getKey()));
    }

    private void addMembers(ReplicatedState state) {
        for (Session session : state.sessions().matching(_ -> true)) {
            Member member = byPeer.computeIfAbsent((long) session.peer(), _ -> new Member());
            member.application = state.applications().of(session.id()).name();
            member.suspected = session.isSuspected();
            bySession.put(session.id(), member);
        }
        for (var row : state.instances().byPeer()) {
            Member member = byPeer.computeIfAbsent(row.key(), _ -> new Member());
            member.description = row.value().description();
            member.application = member.description.application();
            member.since = row.value().since();
        }
        byPeer.forEach((peer, member) -> member.server = state.clients().nodeOf(peer.intValue()));
        // The state remembers a client for a minute after it has gone.
        byPeer.values().removeIf(member -> member.server == 0 && !member.suspected);
    }

    private void add(long session, String what, int count) {
        Member member = bySession.get(session);
        if (member != null) {
            member.add(what, count);
        }
    }

    /** The caller holds the monitor. */
    static @Nullable String hostOf(ReplicatedState state, long session) {
        Session found = state.sessions().get(session);
        InstanceCommand.Describe description =
                found == null ? null : state.instances().of(found.peer());
        return description == null ? null : orNull(description.host());
    }

    /** Lists the first instances that could not decode this revision. An error may quote the value. */
    static List<Map<String, @Nullable Object>> rejections(RecipeNode node, Entry entry, boolean showsValues) {
        List<Map<String, @Nullable Object>> found = new ArrayList<>();
        for (var row : node.process().callLocked(node.state().instances()::byPeer)) {
            InstanceCommand.Describe instance = row.value().description();
            for (InstanceCommand.Rejection rejection : instance.rejections()) {
                if (rejection.revision() == entry.revision()
                        && rejection.key().equals(entry.key())
                        && found.size() < LISTED_MAX) {
                    found.add(Row.object(
                            "node",
                            (long) Peers.label(row.key().intValue()).value(),
                            "application",
                            orNull(instance.application()),
                            "host",
                            orNull(instance.host()),
                            "error",
                            showsValues ? rejection.error() : null));
                }
            }
        }
        return found;
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
