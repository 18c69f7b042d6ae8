package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.Announce;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The application of each session that has announced one. A session gets no claims while its application has a session
 * that announced another namespace earlier. Otherwise a deploy that changes the namespace would grant each lock twice.
 *
 * <p>Tokens share the names of applications, but must not lock each other out. So from version 5, the earlier session
 * counts only if its token permits the later one's namespace, or the later one's token lists its namespace.
 */
public final class Applications extends RecipeState<Announce> {

    private record Row(Application application, long zxid) {}

    private final Table<Long, Row> rows = new Table<Long, Row>(
                    Codec.longs(),
                    Codec.records(Row.class),
                    (_, row) -> row.application().charge())
            .optional();
    /** The sessions by application. No set is empty. */
    private final Map<Application, Set<Long>> sessions = new HashMap<>();
    /** Caches {@link #checkNamespace} by session. Queries fill it too, so it must never be out of date. */
    private final Map<Long, Optional<Refusal>> checked = new TreeMap<>();

    private int checkedVersion;

    Applications(ReplicatedState state) {
        super(state, Announce.class);
    }

    public Application of(long session) {
        Row row = rows.get(session);
        return row == null ? Application.UNNAMED : row.application();
    }

    /** Returns whether the application has a session that counts for the recipe with this full name. */
    public boolean hasSession(Application application, String name) {
        return sessionsOf(application::isSameAs).anyMatch(session -> mayAffect(session, Namespace.nameIn(name)));
    }

    @Override
    protected Result apply(Announce announce) {
        long session = announce.session();
        Application application = announce.application();
        Refusal refusal = Checks.first(
                Checks.name("application's name", application.name()),
                application.formerName().isEmpty() ? null : Checks.name("former name", application.formerName()),
                application.namespace().isEmpty() ? null : Checks.name("namespace", application.namespace()),
                state.sessions().belongsToProposer(session) ? null : Refusal.SESSION_ENDED);
        if (refusal != null) {
            return refusal;
        }
        state.markChangedClient(state.proposer());
        if (rows.get(session) == null) {
            rows.put(session, new Row(application, state.zxid()));
            index(session);
            new TreeMap<>(state.claimsOf(session)).forEach((claim, part) -> part.onAnnounced(claim));
        }
        return Result.TRUE;
    }

    /** Checks that no earlier session of this session's application has another namespace. */
    public @Nullable Refusal checkNamespace(long session) {
        Row own = rows.get(session);
        if (own == null) {
            return null;
        }
        if (checkedVersion != state.version()) {
            checkedVersion = state.version();
            forgetChecks();
        }
        return checked.computeIfAbsent(session, _ -> findConflict(own, namespacesOf(session)))
                .orElse(null);
    }

    /**
     * Like {@link #checkNamespace}, but also predicts the result for a session that has not announced itself.
     *
     * @param client the client that asks; 0 for a node
     */
    public Answer answer(Query.NamespaceConflict ask, int client) {
        Row own = rows.get(ask.session());
        List<String> listed = state.clients().namespacesOf(client);
        Refusal conflict = own != null && own.application().equals(ask.application())
                ? checkNamespace(ask.session())
                : findConflict(new Row(ask.application(), Long.MAX_VALUE), listed)
                        .orElse(null);
        return conflict == null ? Answer.of(0) : Answer.refused(conflict);
    }

    /** @param listed the namespaces that the session's token lists */
    private Optional<Refusal> findConflict(Row own, List<String> listed) {
        Application mine = own.application();
        return sessionsOf(other -> mine.isSameAs(other) && !mine.namespace().equals(other.namespace()))
                .filter(other -> rows.require(other).zxid() < own.zxid())
                .filter(other -> mayAffect(other, mine.namespace())
                        || listed.contains(of(other).namespace()))
                .min(Comparator.naturalOrder())
                .map(other -> new Refusal(
                        Refusal.Cause.IN_USE,
                        mine.describe() + " has the namespace " + Checks.quote(mine.namespace()) + " on this node, but "
                                + Checks.quote(of(other).namespace()) + " on peer " + Peers.label(peerOf(other))
                                + ", so their locks would not exclude each other. Stop the older instances, or give"
                                + " separate deployments different names with zab.application"));
    }

    private Stream<Long> sessionsOf(Predicate<Application> condition) {
        return sessions.entrySet().stream()
                .filter(each -> condition.test(each.getKey()))
                .flatMap(each -> each.getValue().stream());
    }

    /** Returns whether a session counts in a namespace. From version 5, a client counts only where its token has rights. */
    private boolean mayAffect(long session, String namespace) {
        List<String> listed = namespacesOf(session);
        return !state.has(Feature.SEPARATE_TOKENS) || listed.isEmpty() || listed.contains(namespace);
    }

    private List<String> namespacesOf(long session) {
        return state.clients().namespacesOf(peerOf(session));
    }

    private int peerOf(long session) {
        return Objects.requireNonNull(state.sessions().get(session)).peer();
    }

    void forgetChecks() {
        checked.clear();
    }

    private void index(long session) {
        sessions.computeIfAbsent(of(session), _ -> new TreeSet<>()).add(session);
    }

    @Override
    protected void onSessionEnded(long session) {
        sessions.computeIfPresent(of(session), (_, ids) -> ids.remove(session) && ids.isEmpty() ? null : ids);
        rows.remove(session);
        forgetChecks();
    }

    @Override
    protected void reindex() {
        sessions.clear();
        rows.rows().forEach(row -> index(row.key()));
        forgetChecks();
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(rows);
    }
}
