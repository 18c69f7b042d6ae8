package io.zab.recipes.internal.node;

import io.zab.recipes.internal.format.OwnerChange;
import io.zab.recipes.internal.format.Session;
import io.zab.MountHost;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.Views;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Sessions;
import io.zab.recipes.internal.state.work.WorkState;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes views from a node's state on demand. */
public final class NodeViews implements Views {
    private final Engine node;
    private final ReplicatedState state;

    public NodeViews(Engine node, ReplicatedState state) {
        this.node = node;
        this.state = state;
    }

    @Override
    public long zxid() {
        return state.zxid();
    }

    @Override
    public List<Session> ownSessions() {
        return state.sessions().of(node.client().settings().self().value());
    }

    @Override
    public @Nullable Session session(long id) {
        return state.sessions().get(id);
    }

    @Override
    public boolean isAnnounced(long session, boolean withOrigin) {
        return withOrigin
                ? state.origins().of(session) != null
                : state.applications().of(session).isNamed();
    }

    @Override
    public boolean hasClaim(ClaimId claim) {
        return state.hasClaim(claim);
    }

    @Override
    public View.OfClaim claim(ClaimId claim) {
        RecipeState<?> part = state.partWith(claim);
        return part == null ? new View.Ended(claim) : part.viewOf(claim);
    }

    @Override
    public List<ClaimId> changedClaims() {
        return state.changedClaims();
    }

    @Override
    public View.@Nullable OwnedItem item(ClaimId worker, String name) {
        return node.workState().ownedItem(worker, name);
    }

    @Override
    public List<View.OwnedItem> items(ClaimId worker) {
        return node.workState().ownedItems(worker);
    }

    @Override
    public List<OwnerChange> ownerChanges() {
        return node.workState().ownerChanges();
    }

    @Override
    public void read(Query query, MountHost.Lane lane, Duration deadline, RecipeHost.Completion completion) {
        node.client()
                .host()
                .readBarrier(
                        lane,
                        deadline,
                        (reached, failure) ->
                                completion.complete(failure == null ? query.answer(node) : null, failure));
    }

    @Override
    public void fetch(Query query, RecipeHost.Completion completion) {
        completion.complete(query.answer(node), null);
    }

    @Override
    public Answer recent(Query query, Duration ageMax) {
        return node.client().callLocked(() -> query.answer(node));
    }

    @Override
    public Answer followed(Query.Named query) {
        return query.answer(node);
    }
}
