package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.Overview;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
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
import io.zab.recipes.internal.state.Queries;
import io.zab.recipes.internal.state.ReplicatedState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Computes views from a node's state on demand. */
final class NodeViews implements Views {
    final RecipeNode node;
    private final Queries queries;
    private final QueueReads queues;
    private final ReplicatedState state;

    NodeViews(RecipeNode node) {
        this.node = node;
        this.state = node.state();
        this.queries = new Queries(node.parts());
        this.queues = new NodeQueueReads(node.parts(), this);
    }

    @Override
    public long zxid() {
        return state.zxid();
    }

    @Override
    public List<Session> ownSessions() {
        return state.sessions().of(node.process().settings().self().value());
    }

    @Override
    public @Nullable Session session(long id) {
        return state.sessions().get(id);
    }

    @Override
    public boolean isAnnounced(long session) {
        return state.origins().of(session) != null;
    }

    @Override
    public boolean hasClaim(ClaimId claim) {
        return state.hasClaim(claim);
    }

    @Override
    public View.OfClaim claim(ClaimId claim) {
        return state.viewOf(claim);
    }

    @Override
    public List<ClaimId> changedClaims() {
        return state.changedClaims();
    }

    @Override
    public View.@Nullable OwnedItem item(ClaimId worker, String name) {
        return node.parts().work().ownedItem(worker, name);
    }

    @Override
    public List<View.OwnedItem> items(ClaimId worker) {
        return node.parts().work().ownedItems(worker);
    }

    @Override
    public List<OwnerChange> ownerChanges() {
        return node.parts().work().ownerChanges();
    }

    @Override
    public void read(Query query, MountHost.Lane lane, Duration deadline, RecipeHost.Completion completion) {
        node.process()
                .host()
                .readBarrier(
                        lane,
                        deadline,
                        (_, failure) -> completion.complete(failure == null ? answer(query) : null, failure));
    }

    @Override
    public void fetch(Query query, RecipeHost.Completion completion) {
        completion.complete(answer(query), null);
    }

    @Override
    public Answer recent(Query query, Duration ageMax) {
        return node.process().callLocked(() -> answer(query));
    }

    @Override
    public @Nullable Answer known(Query query) {
        return node.process().host().hasCaughtUp() ? recent(query, Duration.ZERO) : null;
    }

    @Override
    public Answer followed(Query.Named query) {
        return answer(query);
    }

    Answer answer(Query query) {
        return switch (query) {
            case Query.Summary summary -> OverviewViews.answer(node, summary);
            case Query.Time _ -> node.engine().jobs().timeForClient();
            case Query.LimitBytes _ -> node.heap().describeLimit();
            case Query.Named _, Query.UsedBytes _, Query.NamespaceConflict _ -> queries.answer(query);
        };
    }

    @Override
    public Collection<String> changedLocks() {
        return node.parts().locks().changedNames();
    }

    @Override
    public @Nullable String openedLatch() {
        return node.parts().latches().justOpened();
    }

    @Override
    public boolean restoresAnswers() {
        return true;
    }

    @Override
    public boolean has(Feature feature) {
        return state.has(feature);
    }

    @Override
    public Overview overview(Namespace namespace, @Nullable Set<String> listed) {
        return OverviewReader.read(node, namespace, name -> listed == null || listed.contains(name));
    }

    @Override
    public QueueReads queues() {
        return queues;
    }

    @Override
    public KeyReads keys() {
        return new NodeKeyReads(node.process(), node.parts().config());
    }

    @Override
    public VoterClock newClock(Runnable onChange) {
        return new VoterPoll(node.process(), node.parts(), onChange);
    }

    @Override
    public void onNameUsed(Namespace namespace, String local) {
        node.names().watch(namespace, local);
    }
}
