package io.zab.runtime;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.resize.Resizer;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a follower's voter changes to the leader, and runs those of other nodes on the leader. A request travels at
 * most once and over one link, so it is never applied after a later one of the same caller. Confined to the protocol
 * thread.
 */
final class ChangeRelay {
    /** How long a reply may take after the deadline, and how long this node may take to see a completed change. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long TIMEOUT_NANOS_MAX = Duration.ofDays(365).toNanos();

    /** A request that this node has passed on. */
    private static final class Sent {
        final PeerId leader;
        final Consumer<ChangeOutcome> answer;
        long untilNanos;

        /** The leader's reply, while this node's own view does not show the change yet. */
        ChangeOutcome.@Nullable Applied applied;

        Sent(PeerId leader, Consumer<ChangeOutcome> answer, long untilNanos) {
            this.leader = leader;
            this.answer = answer;
            this.untilNanos = untilNanos;
        }
    }

    private final ChangeObstacles obstacles;
    private final Resizer resizer;
    private final NodeLog log;
    private final Map<PeerId, Long> links = new HashMap<>();
    private final Map<Long, Sent> sent = new HashMap<>();
    private @Nullable Endpoint endpoint;
    private long lastId;

    ChangeRelay(ChangeObstacles obstacles, Resizer resizer, NodeLog log) {
        this.resizer = resizer;
        this.obstacles = obstacles;
        this.log = log;
    }

    /** Call this before the protocol thread starts. */
    void attach(Endpoint opened) {
        endpoint = opened;
    }

    /** Runs a request of this node's application: at the leader if this node can pass it on, and otherwise here. */
    void submit(Peer peer, VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
        PeerStatus status = peer.status();
        PeerId leader = status.leader();
        long id = ++lastId;
        long timeout = Math.min(deadlineNanos - System.nanoTime(), TIMEOUT_NANOS_MAX);
        if (leader != null
                && status.role() == Role.FOLLOWING
                && status.members().level() > 1
                && change.added().size() + change.removed().size() <= ChangeNotes.IDS_MAX
                && send(leader, links.get(leader), new ChangeNotes.Request(id, change, timeout))) {
            sent.put(id, new Sent(leader, answer, System.nanoTime() + timeout + GRACE_NANOS));
        } else {
            peer.change(new LocalChange(change, deadlineNanos, obstacles, answer));
        }
    }

    void onNote(Peer peer, PeerId from, long link, byte[] bytes) {
        resizer.onNote(from, link, bytes);
        ChangeNotes.Note note;
        try {
            note = ChangeNotes.decode(bytes);
        } catch (IOException e) {
            log.debug("ignored an unreadable note of peer {}", from);
            return;
        }
        if (note instanceof ChangeNotes.Request request) {
            log.info("peer " + from + " requests " + request.change());
            long deadline = System.nanoTime() + Math.max(0, Math.min(request.timeoutNanos(), TIMEOUT_NANOS_MAX));
            peer.change(new LocalChange(
                    request.change(),
                    deadline,
                    obstacles,
                    outcome -> send(from, link, new ChangeNotes.Reply(request.id(), outcome))));
        } else if (note instanceof ChangeNotes.Reply reply) {
            onReply(from, reply);
        }
    }

    private void onReply(PeerId from, ChangeNotes.Reply reply) {
        Sent request = sent.get(reply.id());
        if (request == null || !request.leader.equals(from)) {
            return;
        }
        if (reply.outcome() instanceof ChangeOutcome.Applied applied) {
            request.applied = applied;
            request.untilNanos = System.nanoTime() + GRACE_NANOS;
        } else {
            sent.remove(reply.id());
            request.answer.accept(reply.outcome());
        }
    }

    void onLinkUp(Hello hello, long link) {
        links.put(hello.peer(), link);
        resizer.onLinkUp(hello.peer(), link, hello.voters());
    }

    void onLinkDown(PeerId peer) {
        links.remove(peer);
        resizer.onLinkDown(peer);
        if (sent.isEmpty()) {
            return;
        }
        sent.values().removeIf(request -> {
            boolean lost = request.leader.equals(peer) && request.applied == null;
            if (lost) {
                request.answer.accept(new ChangeOutcome.Unknown("the link to the leader, peer " + peer + ", broke"));
            }
            return lost;
        });
    }

    /** Answers the requests that this node's view shows as complete, and those that have expired. Once per round. */
    void advance(Peer peer, long now) {
        if (!sent.isEmpty()) {
            sent.values().removeIf(request -> answerIfDue(request, peer, now));
        }
    }

    boolean isIdle() {
        return sent.isEmpty();
    }

    /** Lets an edit of the peer list take effect. A request goes through the mailbox, because this round has ended. */
    void resize(PeerStatus status, Mailbox<Input> mailbox) {
        if (resizer.isSettled()) {
            return;
        }
        resizer.update(status.members(), status.ready(), System.nanoTime(), new Resizer.Cluster() {
            @Override
            public void sendNote(PeerId to, long link, byte[] note) {
                Objects.requireNonNull(endpoint).sendNote(to, link, note);
            }

            @Override
            public void change(VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer) {
                mailbox.put(peer -> submit(peer, change, deadlineNanos, answer));
            }
        });
    }

    private static boolean answerIfDue(Sent request, Peer peer, long now) {
        boolean expired = now - request.untilNanos >= 0;
        ChangeOutcome.Applied applied = request.applied;
        if (applied != null
                && (expired
                        || peer.status()
                                .members()
                                .voters()
                                .equals(applied.members().voters()))) {
            request.answer.accept(applied);
            return true;
        }
        if (expired) {
            request.answer.accept(
                    new ChangeOutcome.Unknown("the leader, peer " + request.leader + ", did not reply in time"));
        }
        return expired;
    }

    private boolean send(PeerId to, @Nullable Long link, ChangeNotes.Note note) {
        return endpoint != null && link != null && endpoint.sendNote(to, link, ChangeNotes.encode(note));
    }
}
