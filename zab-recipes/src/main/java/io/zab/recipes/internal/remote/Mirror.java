package io.zab.recipes.internal.remote;

import io.zab.MountHost;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.OwnerChange;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.Views;
import io.zab.recipes.internal.process.config.KeyReads;
import io.zab.recipes.internal.process.job.VoterClock;
import io.zab.recipes.internal.process.queue.QueueReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A client's copy of its own views. It installs all changes of a record before any handle looks at them. */
final class Mirror implements Views {
    private static final View.OwnSessions NO_SESSIONS = new View.OwnSessions(List.of(), List.of());

    private final RemoteHost host;
    private final RecentAnswers recent;
    /** Handlers read it without the monitor. */
    private final Map<ClaimId, View.Trace> traces = new ConcurrentHashMap<>();

    private final QueueReads queues = new RemoteQueueReads(this, traces);
    private final Map<ClaimId, View.OfClaim> claims = new LinkedHashMap<>();
    private final Map<ClaimId, Map<String, View.OwnedItem>> items = new LinkedHashMap<>();
    private final List<ClaimId> changedClaims = new ArrayList<>();
    private final List<OwnerChange> ownerChanges = new ArrayList<>();
    private View.OwnSessions own = NO_SESSIONS;
    private long zxid;

    Mirror(RemoteHost host) {
        this.host = host;
        this.recent = new RecentAnswers(host);
    }

    // ---- Changes

    /** Replaces all views. Returns false if they contradict a grant, which only a diverged server can cause. */
    boolean replace(long at, List<View> all) {
        Map<ClaimId, View.OfClaim> before = new LinkedHashMap<>(claims);
        claims.clear();
        items.clear();
        zxid = at;
        boolean consistent = true;
        for (View view : all) {
            View.OfClaim next = view instanceof View.OfClaim claim ? claim : null;
            View.OfClaim old = next == null ? null : before.get(next.claim());
            boolean sameGrant = next == null || old == null || old.token() == 0 || old.token() == next.token();
            consistent &= sameGrant;
            if (old instanceof View.Taken && sameGrant) {
                claims.put(old.claim(), old); // Its value is here, or on its way.
            } else {
                install(view);
            }
        }
        traces.keySet().retainAll(claims.keySet());
        changedClaims.clear();
        ownerChanges.clear();
        return consistent;
    }

    void update(Frame.Update update, List<View> changed) {
        zxid = update.previous();
        update.prefixes().forEach(host.followed::notifyListeners);
        changed.forEach(this::install);
        zxid = update.zxid();
        publish();
    }

    /** No record up to this one has changed anything else for this client. */
    void advanceTo(long reached) {
        if (reached != zxid) {
            zxid = reached;
            publish();
        }
    }

    private void publish() {
        host.process().afterRecord();
        changedClaims.clear();
        ownerChanges.clear();
    }

    private void install(View view) {
        switch (view) {
            case View.OwnSessions sessions -> own = sessions;
            case View.Ended(ClaimId claim) -> {
                claims.remove(claim);
                traces.remove(claim);
                changedClaims.add(claim);
            }
            case View.OfClaim claim -> {
                claims.put(claim.claim(), claim);
                changedClaims.add(claim.claim());
                fetchMissingValue(claim.claim());
            }
            case View.Trace trace -> traces.put(trace.take(), trace);
            case View.OwnedItem item -> {
                items.computeIfAbsent(item.owner(), _ -> new TreeMap<>()).put(item.name(), item);
                ownerChanges.add(new OwnerChange(item.owner(), item.name()));
            }
            case View.LostItem(ClaimId owner, String name) -> {
                items.computeIfPresent(
                        owner, (_, owned) -> owned.remove(name) != null && owned.isEmpty() ? null : owned);
                ownerChanges.add(new OwnerChange(owner, name));
            }
            case View.OfAnswer _ -> {}
        }
    }

    private void fetchMissingValue(ClaimId claim) {
        if (claims.get(claim) instanceof View.Taken taken && !taken.complete()) {
            host.reads.ask(new Query.Value(taken.message().queue(), claim), false, RecipeHost.NEVER, (result, _) -> {
                if (result instanceof Answer answer && taken.equals(claims.get(claim))) {
                    answer.first(View.Taken.class).ifPresent(this::install);
                    publish();
                }
            });
        }
    }

    /** Returns all views, in the order of {@code Publisher.fullView}. */
    List<View> all() {
        List<View> all = new ArrayList<>(List.of(own));
        new TreeMap<>(claims).forEach((claim, view) -> {
            all.add(view);
            all.addAll(items(claim));
        });
        return all;
    }

    // ---- Views

    @Override
    public long zxid() {
        return zxid;
    }

    @Override
    public List<Session> ownSessions() {
        return own.sessions();
    }

    @Override
    public @Nullable Session session(long id) {
        for (Session session : own.sessions()) {
            if (session.id() == id) {
                return session;
            }
        }
        return null;
    }

    @Override
    public boolean isAnnounced(long session) {
        return own.announced().contains(session);
    }

    @Override
    public boolean hasClaim(ClaimId claim) {
        return claims.containsKey(claim);
    }

    /** A take seems to wait until its message's value has arrived. */
    @Override
    public View.OfClaim claim(ClaimId claim) {
        View.OfClaim view = claims.get(claim);
        if (view instanceof View.Taken taken && !taken.complete()) {
            return new View.Present(claim);
        }
        return view == null ? new View.Ended(claim) : view;
    }

    @Override
    public List<ClaimId> changedClaims() {
        return changedClaims;
    }

    @Override
    public View.@Nullable OwnedItem item(ClaimId worker, String name) {
        return items.getOrDefault(worker, Map.of()).get(name);
    }

    @Override
    public List<View.OwnedItem> items(ClaimId worker) {
        return items.getOrDefault(worker, Map.of()).values().stream()
                .sorted(Comparator.comparingLong(View.OwnedItem::id))
                .toList();
    }

    @Override
    public List<OwnerChange> ownerChanges() {
        return ownerChanges;
    }

    @Override
    public void read(Query query, MountHost.Lane lane, Duration deadline, RecipeHost.Completion completion) {
        host.process().runLocked(() -> host.reads.ask(query, true, deadline, completion));
    }

    @Override
    public void fetch(Query query, RecipeHost.Completion completion) {
        host.reads.ask(query, false, host.settings.proposeTimeout(), completion);
    }

    @Override
    public Answer recent(Query query, Duration ageMax) {
        return recent.get(query, ageMax);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A server's empty answer equals NONE, but is another instance.
    public @Nullable Answer known(Query query) {
        Answer answer = recent(query, Duration.ZERO);
        return answer == Answer.NONE ? null : answer;
    }

    @Override
    public Answer last(Query query, Duration ageMax) {
        return recent.last(query, ageMax);
    }

    @Override
    public void refresh(List<Query> queries, Duration ageMax, boolean awaitAll) {
        recent.refresh(queries, ageMax, awaitAll);
    }

    @Override
    public void follow(Query.Named query, Runnable listener) {
        host.followed.follow(query, listener);
    }

    @Override
    public void unfollow(Query.Named query, Runnable listener) {
        host.followed.unfollow(query, listener);
    }

    @Override
    public Answer followed(Query.Named query) {
        return host.followed.answerTo(query);
    }

    @Override
    public @Nullable String describeSuspendedSubscriptions() {
        return host.followed.describeSuspended();
    }

    @Override
    public boolean restoresAnswers() {
        return false;
    }

    @Override
    public boolean has(Feature feature) {
        return host.activeVersion() >= feature.version();
    }

    @Override
    public Overview overview(Namespace namespace, @Nullable Set<String> listed) {
        return RemoteOverview.read(this, namespace, listed);
    }

    @Override
    public QueueReads queues() {
        return queues;
    }

    @Override
    public KeyReads keys() {
        return new RemoteKeyReads(host);
    }

    @Override
    public VoterClock newClock(Runnable onChange) {
        return new ServerClock(host.process(), onChange);
    }
}
