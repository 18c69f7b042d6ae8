package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a follower's voter changes to the leader, and runs those of other nodes on the leader. A request travels at
 * most once and over one link, so it is never applied after a later one of the same caller.
 */
final class ChangeRelay {
    /** How long a reply may take after the deadline, and how long this node may take to see a completed change. */
    private static final long GRACE_NANOS = Duration.ofSeconds(2).toNanos();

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

    private final NoteLinks links;
    private final ControlEffects effects;
    private final Map<Long, Sent> sent = new TreeMap<>();
    private long lastId;

    ChangeRelay(NoteLinks links, ControlEffects effects) {
        this.links = links;
        this.effects = effects;
    }

    /** Runs a request of this node's application: at the leader if this node can pass it on, and otherwise here. */
    void submit(PeerStatus status, VoterChange change, long deadlineNanos, Consumer<ChangeOutcome> answer, long now) {
        PeerId leader = status.leader();
        long id = ++lastId;
        long timeout = Math.min(deadlineNanos - now, TIMEOUT_NANOS_MAX);
        if (leader != null
                && status.role() == Role.FOLLOWING
                && status.members().level() > 1
                && change.added().size() + change.removed().size() <= NoteCodec.IDS_MAX
                && links.send(leader, new Note.Change(id, change, timeout))) {
            sent.put(id, new Sent(leader, answer, now + timeout + GRACE_NANOS));
        } else {
            effects.decideChange(change, deadlineNanos, answer);
        }
    }

    void onRequest(PeerId from, long link, Note.Change request, long now) {
        effects.info("peer " + from + " requests " + request.change());
        long deadline = now + Math.clamp(request.timeoutNanos(), 0, TIMEOUT_NANOS_MAX);
        effects.decideChange(
                request.change(),
                deadline,
                outcome -> effects.send(from, link, new Note.Changed(request.id(), outcome)));
    }

    void onReply(PeerId from, Note.Changed reply, long now) {
        Sent request = sent.get(reply.id());
        if (request == null || !request.leader.equals(from)) {
            return;
        }
        if (reply.outcome() instanceof ChangeOutcome.Applied applied) {
            request.applied = applied;
            request.untilNanos = now + GRACE_NANOS;
        } else {
            sent.remove(reply.id());
            request.answer.accept(reply.outcome());
        }
    }

    void onLinkDown(PeerId peer) {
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
    void advance(PeerMembers members, long now) {
        sent.values().removeIf(request -> answerIfDue(request, members, now));
    }

    boolean isIdle() {
        return sent.isEmpty();
    }

    private static boolean answerIfDue(Sent request, PeerMembers members, long now) {
        boolean expired = now - request.untilNanos >= 0;
        ChangeOutcome.Applied applied = request.applied;
        if (applied != null
                && (expired || members.voters().equals(applied.members().voters()))) {
            request.answer.accept(applied);
            return true;
        }
        if (expired) {
            request.answer.accept(
                    new ChangeOutcome.Unknown("the leader, peer " + request.leader + ", did not reply in time"));
        }
        return expired;
    }
}
