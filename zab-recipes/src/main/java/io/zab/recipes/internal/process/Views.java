package io.zab.recipes.internal.process;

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
import io.zab.recipes.internal.process.config.KeyReads;
import io.zab.recipes.internal.process.job.VoterClock;
import io.zab.recipes.internal.process.queue.QueueReads;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the recipes' handles read the replicated state. A node computes the views from its own state, and a client gets
 * them from its server. Unless a method says otherwise, the caller holds the monitor.
 */
public interface Views {
    // ---- What belongs to this process. It is current when a read barrier or a command completes

    /** Returns the zxid of the record that the views are from. */
    long zxid();

    /** Returns the sessions of this node or client, oldest first. */
    List<Session> ownSessions();

    @Nullable
    Session session(long id);

    boolean isAnnounced(long session);

    boolean hasClaim(ClaimId claim);

    View.OfClaim claim(ClaimId claim);

    /** Returns the claims that the last record changed. */
    List<ClaimId> changedClaims();

    View.@Nullable OwnedItem item(ClaimId worker, String name);

    List<View.OwnedItem> items(ClaimId worker);

    /** Returns what the last record changed for the owners of items. */
    List<OwnerChange> ownerChanges();

    // ---- Queries. A completion gets an Answer

    /** Reads linearizably. The rules of {@link RecipeHost#readBarrier} apply. */
    void read(Query query, MountHost.Lane lane, Duration deadline, RecipeHost.Completion completion);

    /** Reads without a barrier. A node completes before it returns. */
    void fetch(Query query, RecipeHost.Completion completion);

    /**
     * Returns an answer that no guarantee may depend on. Any thread. If a client's last answer is older than {@code
     * ageMax}, it asks again, and waits briefly unless the caller holds the monitor. Its first may be {@link Answer#NONE}.
     */
    Answer recent(Query query, Duration ageMax);

    /** Like {@link #recent}, but null if a node has not caught up since its start, or a client has had no answer. */
    @Nullable
    Answer known(Query query);

    /** Like {@link #recent}, but never waits. */
    default Answer last(Query query, Duration ageMax) {
        return recent(query, ageMax);
    }

    /**
     * Asks and waits as {@link #recent} does, for all queries at once.
     *
     * @param awaitAll whether to keep waiting while answers arrive, at most for the propose timeout
     */
    default void refresh(List<Query> queries, Duration ageMax, boolean awaitAll) {}

    /**
     * Keeps a client's {@link #followed} answer up to date, and calls the listener after each change. The first answer
     * precedes that of any later query. On a node, the caller follows the records instead.
     *
     * @throws io.zab.recipes.LimitExceededException if the client has too many subscriptions
     */
    default void follow(Query.Named query, Runnable listener) {}

    default void unfollow(Query.Named query, Runnable listener) {}

    /** While a server has no memory for the subscription, the answer may be a refusal with the cause {@code LIMIT}. */
    Answer followed(Query.Named query);

    /** Returns why some of a client's subscriptions get no changes; null if all do. */
    default @Nullable String describeSuspendedSubscriptions() {
        return null;
    }

    /** Returns the locks and elections that the last record changed. A client's subscriptions report that instead. */
    default Collection<String> changedLocks() {
        return List.of();
    }

    /** Returns the latch that the last record opened, or null. A client's subscriptions report that instead. */
    default @Nullable String openedLatch() {
        return null;
    }

    /** Returns whether {@link #followed} is current right after a restore. A client's new server sends the answers later. */
    boolean restoresAnswers();

    /** Returns whether the state already applies the feature's rules. */
    boolean has(Feature feature);

    /** Returns the overview of the listed names, or of all if that is null. Any thread. */
    Overview overview(Namespace namespace, @Nullable Set<String> listed);

    // ---- The recipes that a node and a client read in different ways

    /** Any thread. */
    QueueReads queues();

    /** Any thread. */
    KeyReads keys();

    /** Creates the clock of the jobs. */
    VoterClock newClock(Runnable onChange);

    /** Reports a name that the application uses in a namespace, so that a node can warn of its use without one. Any thread. */
    default void onNameUsed(Namespace namespace, String local) {}
}
