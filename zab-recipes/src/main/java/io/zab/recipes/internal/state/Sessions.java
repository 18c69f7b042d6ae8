package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.command.SessionCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The member sessions. A session is named by the zxid of the record that opened it.
 *
 * <p>A holder renews its lease if its session is open and not suspected after all committed {@code Threats}, so renewal
 * writes nothing. A suspicion starts a timer of 1.25 leases, and the session ends unless its holder refutes it first.
 * Every successful renewal began before the suspicion was applied anywhere, so the lease runs out before the timer
 * fires, as long as clock rates differ by at most a factor of 1.25.
 */
public final class Sessions extends RecipeState<SessionCommand> {

    private final Table<Long, Session> sessions =
            new Table<>(Codec.longs(), Codec.records(Session.class), (_, _) -> Charges.ROW_BYTES);

    /** No set is empty. */
    private final Map<Integer, Set<Long>> byPeer = new TreeMap<>();

    Sessions(ReplicatedState state) {
        super(state, SessionCommand.class);
    }

    /** Links the code of a suspicion on an empty state. A new leader's first writes would otherwise wait for that. */
    public static void warmUp() {
        new Sessions(new ReplicatedState()).apply(new SessionCommand.Suspect(SessionCommand.ALL_PEERS));
    }

    public @Nullable Session get(long id) {
        return sessions.get(id);
    }

    /** Returns the matching sessions, oldest first. */
    public List<Session> matching(Predicate<Session> condition) {
        List<Session> found = new ArrayList<>();
        for (PersistentMap.Node<Long, Session> row : sessions.rows()) {
            if (condition.test(row.value())) {
                found.add(row.value());
            }
        }
        return found;
    }

    /** Returns the sessions of a node or a client, oldest first. */
    public List<Session> of(int peer) {
        Set<Long> ids = byPeer.get(peer);
        return ids == null ? List.of() : ids.stream().map(sessions::require).toList();
    }

    /** Returns how many nodes and clients have a session. */
    public int peerCount() {
        return byPeer.size();
    }

    public boolean hasSession(int peer) {
        return byPeer.containsKey(peer);
    }

    /** Returns the {@link Peers#label} of the peer of a claim that exists. */
    public PeerId peerOf(ClaimId claim) {
        return Peers.label(sessions.require(claim.session()).peer());
    }

    /** Returns whether the claim may be granted something: its session is open and not suspected. */
    public boolean isEligible(ClaimId claim) {
        Session session = sessions.get(claim.session());
        return session != null && !session.isSuspected();
    }

    public boolean belongsToProposer(long id) {
        Session session = sessions.get(id);
        return session != null && session.peer() == state.proposer();
    }

    @Override
    protected Result apply(SessionCommand command) {
        switch (command) {
            case SessionCommand.Withdraw(ClaimId claim) -> {
                RecipeState<?> part = state.claimsOf(claim.session()).get(claim);
                if (part != null && belongsToProposer(claim.session())) {
                    part.endClaim(claim, false);
                }
            }
            case SessionCommand.Open open -> {
                return open(open);
            }
            case SessionCommand.Suspect(int peer) ->
                matching(session -> peer == SessionCommand.ALL_PEERS
                                || state.clients().nodeOf(session.peer()) == peer)
                        .forEach(this::suspect);
            case SessionCommand.Refute(long session, long suspicion) -> {
                if (belongsToProposer(session)) {
                    refute(sessions.require(session), suspicion);
                }
            }
            case SessionCommand.Close(long session) -> {
                if (belongsToProposer(session)) {
                    end(session);
                }
            }
            case SessionCommand.ReleaseGone gone -> releasedBy(gone).forEach(session -> end(session.id()));
        }
        return Result.TRUE;
    }

    /** Returns the sessions that this command would end. */
    public List<Session> releasedBy(SessionCommand.ReleaseGone gone) {
        return matching(session ->
                session.peer() == gone.peer() && session.fastRelease() && session.id() <= gone.openedThrough());
    }

    private Result open(SessionCommand.Open open) {
        Refusal refusal = Checks.lease(open.leaseNanos());
        if (refusal != null) {
            return refusal;
        }
        List<Session> older = of(state.proposer());
        if (older.stream().anyMatch(session -> session.nonce() == open.nonce())) {
            return Result.TRUE;
        }
        if (Peers.isClient(state.proposer()) && older.size() >= Clients.SESSIONS_MAX) {
            return Refusal.limit("this client has " + older.size() + " sessions. Wait until some have expired");
        }
        // The older sessions are not ended: code that still uses their holds gets the rest of the lease to stop.
        for (Session session : older) {
            suspect(session);
            new TreeMap<>(state.claimsOf(session.id())).forEach((claim, part) -> {
                if (part.isWaiting(claim)) {
                    part.endClaim(claim, true);
                }
            });
        }
        long id = state.zxid();
        sessions.put(id, new Session(id, state.proposer(), open.nonce(), open.leaseNanos(), open.fastRelease(), 0));
        index(sessions.require(id));
        state.markChangedClient(state.proposer());
        return Result.TRUE;
    }

    void suspect(Session session) {
        if (!session.isSuspected()) {
            state.timers().start(this, session.id(), session.leaseNanos() + session.leaseNanos() / 4);
            setSuspicion(session, state.zxid());
        }
    }

    private void refute(Session session, long suspicion) {
        if (session.isSuspected() && session.suspicion() == suspicion) {
            state.timers().cancel(this, session.id());
            setSuspicion(session, 0);
        }
    }

    private void setSuspicion(Session session, long zxid) {
        sessions.put(session.id(), session.withSuspicion(zxid));
        state.markChangedClient(session.peer());
        state.claimsOf(session.id()).forEach((claim, part) -> part.onSuspicionChanged(claim));
    }

    @Override
    protected void onTimer(long session) {
        end(session);
    }

    private void end(long session) {
        int peer = sessions.require(session).peer();
        sessions.remove(session);
        byPeer.computeIfPresent(peer, (_, ids) -> ids.remove(session) && ids.isEmpty() ? null : ids);
        state.markChangedClient(peer);
        state.timers().cancel(this, session);
        new TreeMap<>(state.claimsOf(session)).forEach((claim, part) -> part.endClaim(claim, true));
        state.parts().forEach(part -> part.onSessionEnded(session));
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(sessions);
    }

    private void index(Session session) {
        byPeer.computeIfAbsent(session.peer(), _ -> new TreeSet<>()).add(session.id());
    }

    @Override
    protected void reindex() {
        byPeer.clear();
        sessions.rows().forEach(row -> index(row.value()));
    }
}
