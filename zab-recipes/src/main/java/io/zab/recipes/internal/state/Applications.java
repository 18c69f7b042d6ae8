package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.Announce;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The application of each session that has announced one. A session gets no claims while its application has a session
 * that announced another namespace earlier. Otherwise a deploy that changes the namespace would grant each lock twice.
 */
public final class Applications extends RecipeState<Announce> {

    private record Row(Application application, long zxid) {}

    private final Table<Long, Row> rows = new Table<Long, Row>(
                    Codec.longs(),
                    Codec.records(Row.class),
                    (session, row) -> row.application().charge())
            .optional();
    /** Caches {@link #checkNamespace} by session. */
    private final Map<Long, Optional<Refusal>> checked = new TreeMap<>();

    Applications(ReplicatedState state) {
        super(state, Announce.class);
    }

    public Application of(long session) {
        Row row = rows.get(session);
        return row == null ? Application.UNNAMED : row.application();
    }

    public boolean hasSession(Application application) {
        for (var row : rows.rows()) {
            if (row.value().application().isSameAs(application)) {
                return true;
            }
        }
        return false;
    }

    @Override
    protected Object apply(Announce announce) {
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
            new TreeMap<>(state.claimsOf(session)).forEach((claim, part) -> part.onAnnounced(claim));
        }
        return true;
    }

    /** Checks that no earlier session of this session's application has another namespace. */
    public @Nullable Refusal checkNamespace(long session) {
        Row own = rows.get(session);
        return own == null
                ? null
                : checked.computeIfAbsent(session, any -> findConflict(own)).orElse(null);
    }

    /** Like {@link #checkNamespace(long)}, but also predicts the result for a session that has not announced itself. */
    public @Nullable Refusal checkNamespace(long session, Application application) {
        return rows.get(session) != null
                ? checkNamespace(session)
                : findConflict(new Row(application, Long.MAX_VALUE)).orElse(null);
    }

    private Optional<Refusal> findConflict(Row own) {
        Application mine = own.application();
        for (var row : rows.rows()) {
            Application other = row.value().application();
            if (row.value().zxid() < own.zxid()
                    && mine.isSameAs(other)
                    && !mine.namespace().equals(other.namespace())) {
                int peer =
                        Objects.requireNonNull(state.sessions().get(row.key())).peer();
                return Optional.of(new Refusal(
                        Refusal.Cause.IN_USE,
                        mine.describe() + " has the namespace " + Checks.quote(mine.namespace()) + " on this node, but "
                                + Checks.quote(other.namespace()) + " on peer " + Peers.label(peer)
                                + ", so their locks would not exclude each other. Stop the older instances, or give"
                                + " separate deployments different names with zab.application"));
            }
        }
        return Optional.empty();
    }

    @Override
    protected void onSessionEnded(long session) {
        rows.remove(session);
        checked.clear();
    }

    @Override
    protected void reindex() {
        checked.clear();
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(rows);
    }
}
