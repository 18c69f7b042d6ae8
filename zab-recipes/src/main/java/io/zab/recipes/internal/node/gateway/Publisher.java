package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.OwnerChange;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.config.PrefixIndex;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Views;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.config.ConfigViews;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends each attached client what a record has changed for it, before anything else can be sent. So a client that has
 * read a frame has the views that its server had when it sent that frame.
 */
public final class Publisher {
    /** The client fetches a larger message, so that it cannot delay a renewal. */
    private static final int INLINE_VALUE_BYTES = 4 << 10;

    private record Served(Connection connection, List<Long> sessions) {}

    private record Changes(List<View> views, List<Long> prefixes) {}

    private final RecipeNode node;
    private final ReplicatedState state;
    private final Views views;
    private final Map<Integer, Served> byClient = new LinkedHashMap<>();
    private final Map<Long, Connection> bySession = new LinkedHashMap<>();
    private final PrefixIndex<Question> byName = new PrefixIndex<>();
    private final PrefixIndex<Question> byPrefix = new PrefixIndex<>();
    private long published;

    public Publisher(RecipeNode node) {
        this.node = node;
        this.state = node.state();
        this.views = node.process().views();
    }

    boolean serves(int client) {
        return byClient.containsKey(client);
    }

    /** Returns null if this server does not serve the client. */
    @Nullable
    Connection connectionOf(int client) {
        Served served = byClient.get(client);
        return served == null ? null : served.connection();
    }

    /** Begins to serve a client, and returns all its views. */
    List<View> add(Connection connection) {
        published = state.zxid();
        indexSessions(connection);
        return fullView(connection.id());
    }

    public List<View> fullView(int client) {
        View.OwnSessions own = sessionsOf(client);
        List<View> all = new ArrayList<>(List.of(own));
        for (Session session : own.sessions()) {
            for (ClaimId claim : state.claimIdsOf(session.id())) {
                all.add(viewOf(claim));
                all.addAll(views.items(claim));
            }
        }
        return all;
    }

    void remove(Connection connection) {
        Served served = byClient.remove(connection.id());
        if (served != null) {
            served.sessions().forEach(bySession::remove);
        }
    }

    private void indexSessions(Connection connection) {
        remove(connection);
        List<Long> ids =
                state.sessions().of(connection.id()).stream().map(Session::id).toList();
        ids.forEach(session -> bySession.put(session, connection));
        byClient.put(connection.id(), new Served(connection, ids));
    }

    private View.OwnSessions sessionsOf(int client) {
        List<Session> own = state.sessions().of(client);
        return new View.OwnSessions(
                own,
                own.stream()
                        .map(Session::id)
                        .filter(id -> views.isAnnounced(id))
                        .toList());
    }

    private View viewOf(ClaimId claim) {
        View view = views.claim(claim);
        return view instanceof View.Taken taken && taken.message().value().length > INLINE_VALUE_BYTES
                ? taken.withoutValue()
                : view;
    }

    // ---- Subscriptions

    static boolean canFollow(Query query) {
        return query instanceof Query.Prefix
                || query instanceof Query.Versions
                || query instanceof Query.LeaderOf
                || query instanceof Query.Remaining;
    }

    void subscribe(Question question) {
        indexOf(question).add(nameOf(question), question);
    }

    void unsubscribe(Question question) {
        indexOf(question).remove(nameOf(question), question);
    }

    static String nameOf(Question subscription) {
        return ((Query.Named) subscription.query).name();
    }

    private PrefixIndex<Question> indexOf(Question question) {
        return question.query instanceof Query.Prefix ? byPrefix : byName;
    }

    // ---- Records

    void afterRecord() {
        if (byClient.isEmpty()) {
            return;
        }
        List<String> keys = ConfigViews.changedKeys(node.parts().config());
        if (!keys.isEmpty()
                || changesOwnClaims()
                || !views.ownerChanges().isEmpty()
                || !state.changedClients().isEmpty()) {
            sendChanges(keys);
        }
        published = state.zxid();
        for (String key : keys) {
            answerAgain(key, Query.Versions.class);
        }
        for (String name : node.parts().locks().changedNames()) {
            answerAgain(name, Query.LeaderOf.class);
        }
        String opened = node.parts().latches().justOpened();
        if (opened != null) {
            answerAgain(opened, Query.Remaining.class);
        }
    }

    private boolean changesOwnClaims() {
        for (ClaimId claim : views.changedClaims()) {
            if (bySession.containsKey(claim.session())) {
                return true;
            }
        }
        return false;
    }

    private void sendChanges(List<String> keys) {
        Map<Connection, Changes> changed = new LinkedHashMap<>();
        Function<Connection, Changes> changes = connection ->
                changed.computeIfAbsent(connection, _ -> new Changes(new ArrayList<>(), new ArrayList<>()));
        // The claims come first, while the sessions that the record has ended are still indexed.
        collectClaims(changes);
        collectSessions(changes);
        if (!keys.isEmpty()) {
            collectWatches(keys, changes);
        }
        changed.forEach((connection, its) -> connection.sendViews(
                its.views(), part -> new Frame.Update(published, state.zxid(), part, its.prefixes())));
    }

    private void collectWatches(List<String> keys, Function<Connection, Changes> changes) {
        Set<String> prefixes = new LinkedHashSet<>();
        keys.forEach(key -> byPrefix.collectPrefixesOf(key, prefixes));
        for (String prefix : prefixes) {
            for (Question watch : byPrefix.get(prefix)) {
                if (watch.connection.subscriptions().needsNotice(prefix)) {
                    changes.apply(watch.connection).prefixes().add(watch.number);
                }
            }
        }
    }

    /** Most records change one thing or none, which needs no set. */
    private static <T> Collection<T> distinct(Collection<T> changes) {
        return changes.isEmpty()
                ? Collections.emptyList()
                : changes.size() == 1 ? changes : new LinkedHashSet<>(changes);
    }

    private void collectClaims(Function<Connection, Changes> changes) {
        for (ClaimId claim : distinct(views.changedClaims())) {
            Connection owner = bySession.get(claim.session());
            if (owner != null) {
                changes.apply(owner).views().add(viewOf(claim));
            }
        }
        for (OwnerChange change : distinct(views.ownerChanges())) {
            Connection owner = bySession.get(change.owner().session());
            if (owner != null) {
                View item = views.item(change.owner(), change.item());
                changes.apply(owner)
                        .views()
                        .add(item != null ? item : new View.LostItem(change.owner(), change.item()));
            }
        }
    }

    private void collectSessions(Function<Connection, Changes> changes) {
        for (int client : distinct(state.changedClients())) {
            Served served = byClient.get(client);
            if (served != null) {
                served.connection().closeIfReplaced();
                if (served.connection().isAttached()) {
                    indexSessions(served.connection());
                    changes.apply(served.connection()).views().add(sessionsOf(client));
                }
            }
        }
    }

    private void answerAgain(String name, Class<? extends Query> type) {
        for (Question question : List.copyOf(byName.get(name))) {
            // An earlier answer may have made the server decline this subscription.
            if (type.isInstance(question.query) && byName.get(name).contains(question)) {
                question.connection.answers().answerSoon(question);
            }
        }
    }
}
