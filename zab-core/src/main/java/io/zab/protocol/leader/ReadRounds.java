package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.ReadPace;
import java.util.ArrayDeque;
import java.util.TreeSet;

/**
 * Answers read index requests on an established leader. The leader notes its commit point, sends a heartbeat, and
 * replies once a quorum has answered that heartbeat or a later one.
 *
 * <p>A heartbeat reply confirms that its sender has accepted no later epoch. A quorum of replies sent after a request
 * arrived proves that no later leader was established before the request, so the commit point covers every acknowledged
 * write. Without the round, a leader that was deposed during a pause would return a stale index (ZOOKEEPER-1675). Until
 * the epoch record is committed, the commit point may trail what the previous leader acknowledged (etcd #7331).
 *
 * <p>A follower may commit a record before the leader does. The round then also waits until the leader has committed
 * it, or until the replies show that no follower had (rule E3). So slow disks alone delay no read.
 *
 * <p>All requests that arrive during a round share the next one. {@link ReadPace} decides when it starts.
 *
 * <p>A follower's request proves as much as its heartbeat reply, but only for its own reads. If that follower and the leader are a
 * quorum, the request needs no round (rule E6).
 *
 * <p>Invariant (S27): any other request is answered only by a round that began after it arrived. Each round has its own commit
 * point and heartbeat, and proves nothing about a later one.
 */
final class ReadRounds {
    /** The last zxid that any peer may have committed, noted before the heartbeat with this sequence number was sent. */
    private record Round(Zxid point, long heartbeat, long beganAt) {}

    /** A session's latest request when the round with this heartbeat began. */
    record Request(long id, long heartbeat) {}

    /** A request that needs no round, and the last zxid that any peer may have committed when it arrived. */
    record Confirmed(long id, Zxid point) {}

    /** A round can wait for a stalled disk while the leader stays, so the rounds need a bound. */
    static final int ROUNDS_MAX = 32;

    private final PeerContext context;
    private final Followers followers;
    private final LeaderReplication replication;
    private final Promise mine;
    private final ReadPace pace;
    /** The rounds in flight, oldest first. */
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();

    /** Whether a request has arrived since the last round began. */
    private boolean requested;

    ReadRounds(PeerContext context, Followers followers, LeaderReplication replication, long epoch) {
        this.context = context;
        this.followers = followers;
        this.replication = replication;
        this.mine = new Promise(epoch, context.self);
        this.pace = new ReadPace(context);
    }

    /** Records a request. The reply to {@code id} also answers the session's earlier requests. */
    void addRequest(FollowerProgress follower, long id) {
        follower.readRequested = Math.max(follower.readRequested, id);
        requested = true;
        if (isQuorumWithLeader(follower)) {
            if (follower.readsConfirmed.size() == ROUNDS_MAX) {
                follower.readsConfirmed.removeLast();
            }
            // Without a heartbeat, no follower has reported its early commits (rule E3).
            follower.readsConfirmed.add(new Confirmed(
                    id, Zxid.max(context.history.committed(), followers.earlyCommitBound(Long.MAX_VALUE))));
        }
    }

    /** A follower sends a request after its reads began, and only while it has accepted this epoch. */
    private boolean isQuorumWithLeader(FollowerProgress follower) {
        return follower != followers.own()
                && context.promise().equals(mine)
                && followers.isVoter(followers.own())
                && followers.isVoter(follower)
                && context.membership().commitTogether(context.self, follower.peer);
    }

    /** A request whose point is not committed yet also joins a round, so slow disks still delay no read. */
    private void answerConfirmed() {
        for (FollowerProgress follower : followers.active()) {
            ArrayDeque<Confirmed> confirmed = follower.readsConfirmed;
            if (!confirmed.isEmpty() && !isQuorumWithLeader(follower)) {
                confirmed.clear(); // The voters have begun to change, so the rounds decide.
            }
            Confirmed last = null;
            while (!confirmed.isEmpty() && !confirmed.getFirst().point.isAfter(context.history.committed())) {
                last = confirmed.removeFirst();
            }
            if (last != null) {
                long id = last.id;
                follower.readInRound = Math.max(follower.readInRound, id);
                follower.readsInRounds.removeIf(request -> request.id <= id);
                context.effects.mark(Mark.READ_CONFIRMED_BY_ITS_REQUEST);
                answer(follower, id, last.point);
            }
        }
    }

    /**
     * Starts a round for all waiting requests, unless a recent one is in flight. The next {@link LeaderReplication#replicate}
     * sends its heartbeat.
     */
    void begin() {
        if (!requested || rounds.size() == ROUNDS_MAX || !pace.mayStart(rounds.size())) {
            return;
        }
        requested = false;
        int askers = 0;
        long heartbeat = 0;
        for (FollowerProgress follower : followers.active()) {
            if (follower.readRequested > follower.readInRound) {
                heartbeat = replication.requestHeartbeat();
                follower.readInRound = follower.readRequested;
                follower.readsInRounds.add(new Request(follower.readRequested, heartbeat));
                askers++;
            }
        }
        if (askers == 0) {
            return;
        }
        if (askers > 1) {
            context.effects.mark(Mark.READS_SHARED_A_ROUND);
        }
        Zxid point = Zxid.max(context.history.committed(), followers.earlyCommitBound(heartbeat));
        pace.onStart();
        rounds.add(new Round(point, heartbeat, context.protocolNanos()));
        confirm(); // A single-node cluster confirms at once.
    }

    /**
     * Sends the replies of each round whose heartbeat a quorum has answered. Called when a round starts, on every heartbeat reply
     * of a voter, and after input that may have advanced the commit point.
     */
    void confirm() {
        answerConfirmed();
        while (!rounds.isEmpty() && tryAnswer(rounds.getFirst())) {
            pace.onReply(rounds.removeFirst().beganAt);
        }
    }

    private boolean tryAnswer(Round round) {
        if (!context.membership().isQuorum(confirmingVoters(round.heartbeat))) {
            return false;
        }
        Zxid point = Zxid.min(round.point, context.history.committed());
        if (point.isBefore(round.point) && point.isBefore(followers.earlyCommitBound(round.heartbeat))) {
            return false;
        }
        for (FollowerProgress follower : followers.active()) {
            Request request = follower.readsInRounds.peekFirst();
            if (request != null && request.heartbeat <= round.heartbeat) {
                follower.readsInRounds.removeFirst();
                if (follower.readRequested > request.id) {
                    context.effects.mark(Mark.READ_MISSED_A_ROUND);
                }
                answer(follower, request.id, point);
            }
        }
        return true;
    }

    /** The voting members that confirmed, after the heartbeat was sent, that they have accepted no later epoch. */
    private TreeSet<PeerId> confirmingVoters(long heartbeat) {
        TreeSet<PeerId> answered = new TreeSet<>();
        for (FollowerProgress follower : followers.active()) {
            boolean confirmed = follower == followers.own()
                    ? context.promise().equals(mine)
                    : follower.heartbeatAnswered >= heartbeat;
            if (confirmed && followers.isVoter(follower)) {
                answered.add(follower.peer);
            }
        }
        return answered;
    }

    private void answer(FollowerProgress follower, long id, Zxid point) {
        follower.readsConfirmed.removeIf(request -> request.id <= id);
        if (follower == followers.own()) {
            context.barriers.onAnswered(id, point);
        } else {
            context.send(follower.peer, new Message.ReadIndexReply(follower.session, mine.epoch(), id, point));
        }
    }

    /** Called when the leader steps down. Peers repeat unanswered requests with the next leader. */
    void end() {
        if (!rounds.isEmpty()) {
            context.effects.mark(Mark.READ_NOT_CONFIRMED);
        }
    }
}
