package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.ClientCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The processes that use the recipes through a server. A part of mount version 4.
 *
 * <p>Each connection of a client has a higher generation than the last, and only the latest one has an effect. So
 * after an attach, the stored results show what became of every command that the client has sent.
 */
public final class Clients extends RecipeState<ClientCommand> {

    public static final Refusal DETACHED = Refusal.invalid("the client's connection has been replaced");
    public static final Refusal FEWER_NAMESPACES = Refusal.invalid("the client's token has lost a namespace");

    static final int SESSIONS_MAX = 64;
    static final int CLAIMS_BEYOND_BUDGET_MAX = 256;

    private static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The most clients with the same namespaces, including detached ones. */
    private static final int NAMESAKES_MAX = 20_000;

    /**
     * @param server 0 while it is detached
     * @param applied the number of its last applied command
     */
    public record Row(String key, List<String> namespaces, int server, long generation, long applied) {}

    private record Numbered(int client, long number) implements Comparable<Numbered> {
        @Override
        public int compareTo(Numbered other) {
            return client != other.client ? Integer.compare(client, other.client) : Long.compare(number, other.number);
        }
    }

    private final Table<Long, Row> rows = new Table<>(Codec.longs(), Codec.records(Row.class), (_, _) -> 0);
    private final Table<Numbered, Result> results =
            new Table<>(Codec.records(Numbered.class), Codec.records(Result.class), (_, _) -> 0);

    /** One row at most, with key 0. */
    final Table<Long, Long> lastId = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);

    private final Map<String, Integer> ids = new TreeMap<>();
    private final Map<String, Integer> namesakes = new TreeMap<>();

    /** No set is empty. */
    private final Map<Integer, Set<Integer>> byServer = new TreeMap<>();

    Clients(ReplicatedState state) {
        super(state, ClientCommand.class);
    }

    public @Nullable Row get(int client) {
        return rows.get((long) client);
    }

    public boolean isAttached(int client, long generation) {
        Row row = get(client);
        return row != null && row.server() != 0 && row.generation() == generation;
    }

    /** Returns a node itself, or the server of a client; 0 if that is detached. */
    public int nodeOf(int peer) {
        if (!Peers.isClient(peer)) {
            return peer;
        }
        Row row = get(peer);
        return row == null ? 0 : row.server();
    }

    /** Returns the namespaces that a peer's token lists. A node lists none, and neither does a token that permits all. */
    List<String> namespacesOf(int peer) {
        Row row = get(peer);
        return row == null ? List.of() : row.namespaces();
    }

    /** Returns the nodes that have clients. */
    public Set<Integer> servers() {
        return byServer.keySet();
    }

    public List<Integer> attachedTo(int server) {
        return List.copyOf(byServer.getOrDefault(server, new TreeSet<>()));
    }

    /** Returns the unacknowledged results by number. A refusal has no text, because texts differ between releases. */
    public Map<Long, Result> resultsOf(int client) {
        Map<Long, Result> found = new TreeMap<>();
        for (var row : results.rows().from(new Numbered(client, 0))) {
            if (row.key().client() != client) {
                break;
            }
            found.put(row.key().number(), row.value());
        }
        return found;
    }

    @Override
    protected Result apply(ClientCommand command) {
        if (Peers.isClient(state.proposer())) {
            return ReplicatedState.MALFORMED;
        }
        return switch (command) {
            case ClientCommand.Forward forward -> forward(forward);
            case ClientCommand.Attach attach -> attach(attach);
            case ClientCommand.Detach(int client, long generation) -> {
                if (isAttached(client, generation)) {
                    detach(client);
                }
                yield Result.TRUE;
            }
            case ClientCommand.DetachAll(int server) -> {
                attachedTo(server).forEach(this::detach);
                yield Result.TRUE;
            }
        };
    }

    private Result attach(ClientCommand.Attach attach) {
        Integer known = ids.get(attach.key());
        Row old = known == null ? null : get(known);
        long id = known != null ? known : nextId();
        if (old == null) {
            if (id > Integer.MAX_VALUE
                    || namesakes.getOrDefault(attach.namespaces().toString(), 0) >= NAMESAKES_MAX) {
                return Refusal.limit("the cluster remembers " + NAMESAKES_MAX
                        + " clients with these namespaces. Try again in a minute");
            }
            lastId.put(0L, id);
        } else if (attach.generation() <= old.generation()) {
            return DETACHED;
        } else if (!covers(attach.namespaces(), old.namespaces())) {
            return FEWER_NAMESPACES;
        } else if (!attach.namespaces().equals(old.namespaces())) {
            state.applications().forgetChecks();
        }
        state.timers().cancel(this, id);
        replace(
                (int) id,
                new Row(
                        attach.key(),
                        attach.namespaces(),
                        state.proposer(),
                        attach.generation(),
                        old == null ? 0 : old.applied()));
        return Result.of(id);
    }

    /** From version 5 the ids wrap around, so that one token's clients cannot use them up. */
    private long nextId() {
        long id = Objects.requireNonNullElse(lastId.get(0L), (long) PeerId.MAX);
        do {
            id = id >= Integer.MAX_VALUE && state.has(Feature.SEPARATE_TOKENS) ? PeerId.MAX + 1 : id + 1;
        } while (rows.get(id) != null);
        return id;
    }

    private static boolean covers(List<String> granted, List<String> used) {
        return granted.isEmpty() || (!used.isEmpty() && granted.containsAll(used));
    }

    private Result forward(ClientCommand.Forward forward) {
        int client = forward.client();
        if (!isAttached(client, forward.generation())) {
            return DETACHED;
        }
        if (forward.number() == ClientCommand.UNORDERED) {
            return state.applyAs(client, forward.record());
        }
        Row row = rows.require((long) client);
        if (forward.number() <= row.applied()) {
            return DETACHED;
        }
        Result result = state.applyAs(client, forward.record());
        rows.put((long) client, new Row(row.key(), row.namespaces(), row.server(), row.generation(), forward.number()));
        forgetResults(client, Math.max(forward.acknowledged(), forward.number() - ClientCommand.WINDOW));
        Result stored = result instanceof Refusal refusal ? new Refusal(refusal.cause(), "") : result;
        results.put(new Numbered(client, forward.number()), stored);
        return result;
    }

    private void forgetResults(int client, long through) {
        Numbered start = new Numbered(client, ClientCommand.UNORDERED);
        var row = results.rows().higher(start);
        while (row != null && row.key().client() == client && row.key().number() <= through) {
            results.remove(row.key());
            row = results.rows().higher(start);
        }
    }

    private void detach(int client) {
        Row row = rows.require((long) client);
        replace(client, new Row(row.key(), row.namespaces(), 0, row.generation(), row.applied()));
        state.sessions().of(client).forEach(state.sessions()::suspect);
        if (state.sessions().of(client).isEmpty()) {
            state.instances().forget(client);
        }
        state.timers().start(this, client, RETENTION_NANOS);
    }

    @Override
    protected void onTimer(long id) {
        if (state.sessions().of((int) id).isEmpty()) {
            forgetResults((int) id, Long.MAX_VALUE);
            replace((int) id, null);
            state.instances().forget((int) id);
        } else {
            state.timers().start(this, id, RETENTION_NANOS);
        }
    }

    private void replace(int client, @Nullable Row next) {
        Row old = rows.remove((long) client);
        if (old != null) {
            ids.remove(old.key());
            namesakes.computeIfPresent(old.namespaces().toString(), (_, count) -> count == 1 ? null : count - 1);
            byServer.computeIfPresent(old.server(), (_, set) -> set.remove(client) && set.isEmpty() ? null : set);
        }
        if (next != null) {
            rows.put((long) client, next);
            index(client, next);
        }
        state.markChangedClient(client);
    }

    private void index(int client, Row row) {
        ids.put(row.key(), client);
        namesakes.merge(row.namespaces().toString(), 1, Integer::sum);
        if (row.server() != 0) {
            byServer.computeIfAbsent(row.server(), _ -> new TreeSet<>()).add(client);
        }
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(rows, results, lastId);
    }

    @Override
    protected void reindex() {
        ids.clear();
        namesakes.clear();
        byServer.clear();
        rows.rows().forEach(row -> index(row.key().intValue(), row.value()));
    }
}
