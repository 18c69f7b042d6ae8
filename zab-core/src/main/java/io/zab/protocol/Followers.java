package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.StorageId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's sessions, at most one per peer including itself, and the quorum checks over them. A session ends when
 * its link goes down, its follower opens a new one, or the leader steps down.
 */
final class Followers {
    private final PeerContext context;
    private final TreeMap<PeerId, FollowerProgress> byPeer = new TreeMap<>();
    /** The leader's own session. The leader votes like any other member. */
    private final FollowerProgress own;
    /**
     * Ended sessions, kept for the time they were last heard from, so that a quick reconnect is not taken as silence.
     */
    private final TreeMap<PeerId, FollowerProgress> former = new TreeMap<>();

    /** For each peer, the last directory whose history was rejected. */
    private final TreeMap<PeerId, StorageId> rejectedDirectories = new TreeMap<>();

    /** The highest {@link FollowerProgress#earlyCommitMax} of any ended session. */
    private Zxid formerEarlyCommitMax = Zxid.NONE;

    Followers(PeerContext context) {
        this.context = context;
        own = new FollowerProgress(
                context.self,
                context.storage,
                context.newSession(),
                false,
                context.promise(),
                context.history.durable(),
                context.clusterId(),
                context.replacesCorrupt,
                context.protocolNanos,
                context.settings.limits().forwardCreditBytes());
        byPeer.put(context.self, own);
    }

    FollowerProgress own() {
        return own;
    }

    @Nullable
    FollowerProgress of(PeerId peer) {
        return byPeer.get(peer);
    }

    /** Whether this exact session is still open. */
    boolean has(FollowerProgress session) {
        return byPeer.get(session.peer) == session;
    }

    /** A live view in peer id order. Use {@link #copy()} to end sessions while iterating. */
    Collection<FollowerProgress> all() {
        return byPeer.values();
    }

    /** A live view of the sessions of the peers with higher ids, in id order. */
    Collection<FollowerProgress> after(PeerId peer) {
        return byPeer.tailMap(peer, false).values();
    }

    List<FollowerProgress> copy() {
        return List.copyOf(byPeer.values());
    }

    Set<PeerId> peers() {
        return byPeer.keySet();
    }

    /** The most data that each voter may have in flight, given the voters and observers that exist. */
    long voterWindowBytes() {
        int observers = 0;
        for (FollowerProgress session : byPeer.values()) {
            observers += session != own && isObserver(session) ? 1 : 0;
        }
        int voters = context.membership().ids().size() - (isObserver(own) ? 0 : 1);
        return context.settings.limits().voterWindowBytes(voters, observers);
    }

    // ---- opening and closing

    FollowerProgress open(Links.Link link, Message.FollowerInfo info) {
        PeerSettings.Limits limits = context.settings.limits();
        FollowerProgress session = new FollowerProgress(
                link.peer,
                link.storage,
                info.session(),
                !link.listens,
                info.promise(),
                info.last(),
                info.formation(),
                info.replacesDamaged(),
                context.protocolNanos,
                context.membership().hasVoterId(link.peer)
                        ? limits.forwardCreditBytes()
                        : limits.observerCreditBytes());
        byPeer.put(link.peer, session);
        return session;
    }

    /** Sends a rejection with a reason. */
    void refuse(PeerId to, long session, Message.Rejection reason, String detail) {
        context.send(to, new Message.Reject(session, reason, detail, context.promise()));
        Links.Link link = context.links.to(to);
        if (link != null && link.listens && reason == Message.Rejection.FOREIGN_HISTORY) {
            rejectedDirectories.put(to, link.storage);
        }
    }

    /** Whether this leader has rejected the history of the directory at the other end of that link. */
    boolean isHistoryRejected(Links.Link link) {
        return link.storage.equals(rejectedDirectories.get(link.peer));
    }

    void end(FollowerProgress session, Message.Rejection reason, String detail) {
        refuse(session.peer, session.session, reason, detail);
        end(session.peer);
    }

    /** Rejects a follower with the code whose reason every version shows in its status. Its history is not foreign. */
    void endWithoutSnapshot(FollowerProgress session, String reason) {
        end(session, Message.Rejection.FOREIGN_HISTORY, reason);
        rejectedDirectories.remove(session.peer);
    }

    /** Ends a rolled-back follower's session and removes it from the peers that were recently heard from. */
    void expel(FollowerProgress session, String reason) {
        end(session, Message.Rejection.ROLLED_BACK, reason);
        former.remove(session.peer);
    }

    /** The rejection message for a follower whose history conflicts with this one. */
    String historyConflictReason(FollowerProgress session, String conflict) {
        return "the history of peer " + session.peer + " conflicts with that of its leader, peer " + context.self + ": "
                + conflict + ". One of the two has lost acknowledged writes and the other may hold the only copy, so "
                + "delete neither data directory. Back up the directory of peer " + session.peer
                + " before restarting it, because it may then truncate records that the leader lacks. To "
                + "keep the leader's history, stop peer " + session.peer
                + ", move its data directory away and start it with an empty one. Otherwise stop all peers,"
                + " back up their data directories and compare them";
    }

    void end(PeerId peer) {
        FollowerProgress session = peer.equals(context.self) ? null : byPeer.remove(peer);
        if (session != null) {
            session.end();
            formerEarlyCommitMax = Zxid.max(formerEarlyCommitMax, session.earlyCommitMax);
            if (!session.dialOnly) {
                former.put(peer, session);
            }
        }
    }

    /** Drops what is known about the ended sessions of an observer. */
    void forget(PeerId peer) {
        former.remove(peer);
        rejectedDirectories.remove(peer);
    }

    /**
     * Rejects followers with a different cluster identity, even if the cluster name matches (rule B2). Runs again when
     * the history is fixed, because an adoption can change the leader's cluster identity.
     */
    void endForeign() {
        for (FollowerProgress session : copy()) {
            String foreign = session == own ? null : foreignClusterReason(session.peer, session.clusterId);
            if (foreign != null) {
                end(session, Message.Rejection.FOREIGN_HISTORY, foreign);
            }
        }
    }

    @Nullable
    String foreignClusterReason(PeerId peer, @Nullable FormationId theirs) {
        FormationId mine = context.clusterId();
        return mine == null || theirs == null || mine.equals(theirs)
                ? null
                : "peer " + peer + " has the cluster id " + theirs + ", but this cluster has " + mine
                        + ". If its data is not wanted, delete its data directory";
    }

    void endAll() {
        byPeer.values().forEach(FollowerProgress::end);
        byPeer.clear();
    }

    // ---- fitness

    /** Records a heartbeat's reply, which is late if a quorum replies or writes much faster. */
    void timeReply(FollowerProgress session, long heartbeat) {
        if (session.roundTrips.onReply(heartbeat, session.diskWaitNanos, context.protocolNanos)) {
            session.roundTrips.classify(
                    areQuorum(other -> session.roundTrips.isMuchSlowerThan(other.roundTrips)
                            || session.roundTrips.hasMuchSlowerDiskThan(
                                    other.roundTrips,
                                    other == own ? context.diskWaitNanos() : other.diskWaitPeakNanos)),
                    context.protocolNanos,
                    context.settings.timings().leaderTimeout().toNanos());
        }
    }

    /** Why this follower is not fit to take over or to support a voter change, or null if it is. */
    @Nullable
    String unfitReason(FollowerProgress session) {
        if (!session.upToDate) {
            return "peer " + session.peer + " is still being synchronised";
        }
        String slow = slowDiskReason(session.peer, session.diskWaitNanos);
        long silent = context.protocolNanos - session.lastHeard;
        return slow == null && silent > context.settings.timings().linkTimeout().toNanos()
                ? "peer " + session.peer + " has been silent for " + silent / 1_000_000 + " ms"
                : slow;
    }

    /** Whether every voting member with a session is fit and has no backlog of records. */
    boolean allVotersKeepUp() {
        for (FollowerProgress session : byPeer.values()) {
            if (session != own
                    && isVoter(session)
                    && (unfitReason(session) != null || session.sender == null || session.sender.isBehind())) {
                return false;
            }
        }
        return true;
    }

    @Nullable
    String slowDiskReason(PeerId peer, long diskWaitNanos) {
        return diskWaitNanos > context.settings.timings().diskStall().toNanos() / 2
                ? "the disk of peer " + peer + " is slow: a write has been waiting for " + diskWaitNanos / 1_000_000
                        + " ms"
                : null;
    }

    // ---- quorums

    /** Whether no active configuration lists this peer's id. Unlike a learner, it is not promoted automatically. */
    boolean isObserver(FollowerProgress session) {
        return !context.membership().hasVoterId(session.peer);
    }

    boolean countsInDiscovery(FollowerProgress session) {
        return context.membership().countsInDiscovery(session.peer, session.storage);
    }

    boolean isVoter(FollowerProgress session) {
        return context.membership().isVoter(session.peer, session.storage);
    }

    /** Whether the peers with sessions are a quorum for choosing and accepting an epoch. */
    boolean areQuorumInDiscovery() {
        return areQuorum(session -> true);
    }

    /**
     * Whether the peers that accepted this epoch are a quorum for the next one. Only they act on a {@code HandOver} of
     * this epoch.
     */
    boolean acceptorsAreQuorum() {
        return areQuorum(session -> session.ackEpoch != null);
    }

    private boolean areQuorum(Predicate<FollowerProgress> which) {
        TreeSet<PeerId> here = new TreeSet<>();
        for (FollowerProgress session : byPeer.values()) {
            if (countsInDiscovery(session) && which.test(session)) {
                here.add(session.peer);
            }
        }
        return context.membership().isQuorum(here);
    }

    /**
     * The last zxid that a quorum holds. During bootstrap, the quorum is all directories in the leader's epoch record
     * (rule B3).
     */
    Zxid heldByQuorum() {
        TreeMap<PeerId, Zxid> held = new TreeMap<>();
        for (FollowerProgress session : byPeer.values()) {
            if (isVoter(session)) {
                held.put(session.peer, session.match);
            }
        }
        return context.membership().heldByQuorum(held);
    }

    /**
     * Bounds what followers had committed early when that heartbeat was sent, as far as it exceeds the leader's present
     * commit point (rule E3). A follower that has not answered may have committed all that it was allowed to.
     */
    Zxid earlyCommitBound(long heartbeat) {
        Zxid bound = formerEarlyCommitMax;
        for (FollowerProgress session : byPeer.values()) {
            bound = Zxid.max(
                    bound, session.heartbeatAnswered >= heartbeat ? session.earlyCommit : session.earlyCommitMax);
        }
        return bound;
    }

    /** The voting members heard from within {@code nanos}, including this peer if it is one. */
    Set<PeerId> heardWithin(long nanos) {
        TreeSet<PeerId> heard = new TreeSet<>();
        if (isVoter(own)) {
            heard.add(own.peer);
        }
        for (FollowerProgress session : byPeer.values()) {
            addIfHeard(session, nanos, heard);
        }
        for (FollowerProgress session : former.values()) {
            addIfHeard(session, nanos, heard);
        }
        return heard;
    }

    private void addIfHeard(FollowerProgress session, long nanos, Set<PeerId> heard) {
        if (session != own && context.protocolNanos - session.lastHeard <= nanos && isVoter(session)) {
            heard.add(session.peer);
        }
    }
}
