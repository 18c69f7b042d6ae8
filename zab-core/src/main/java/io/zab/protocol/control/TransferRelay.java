package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes a follower's leadership transfers to the leader, at most once each, and runs those of other nodes on the leader. */
final class TransferRelay {
    /** How long a reply may take after the leader's own deadline. */
    private static final long GRACE_NANOS = Duration.ofSeconds(3).toNanos();

    private static final int RECEIVED_MAX = 64;

    /** A request of this node. It is confirmed once the leader has reported success. */
    private record Sent(
            PeerId leader, PeerId target, long untilNanos, Consumer<@Nullable String> answer, boolean confirmed) {}

    private final NoteLinks links;
    private final ControlEffects effects;

    /** The driver limits how many requests its application has pending. */
    private final Map<Long, Sent> sent = new TreeMap<>();

    private long lastId;
    private int received;

    TransferRelay(NoteLinks links, ControlEffects effects) {
        this.links = links;
        this.effects = effects;
    }

    void submit(PeerStatus status, PeerId target, long deadlineNanos, Consumer<@Nullable String> answer) {
        PeerId leader = status.leader();
        long id = ++lastId;
        if (leader != null && status.role() == Role.LEADING && status.established()) {
            effects.decideTransfer(target, failure -> {
                if (failure == null) {
                    sent.put(id, new Sent(leader, target, deadlineNanos + GRACE_NANOS, answer, true));
                } else {
                    answer.accept(failure);
                }
            });
        } else if (leader == null || status.role() != Role.FOLLOWING) {
            answer.accept("this node has no leader. Repeat the request when it is ready");
        } else if (links.send(leader, new Note.Move(id, target))) {
            sent.put(id, new Sent(leader, target, deadlineNanos + GRACE_NANOS, answer, false));
        } else {
            answer.accept("the request cannot be sent to the leader. Call transferLeadership on peer " + leader);
        }
    }

    void onRequest(PeerId from, long link, Note.Move request) {
        Consumer<@Nullable String> reply = failure -> {
            received--;
            effects.send(from, link, new Note.Moved(request.id(), failure));
        };
        if (++received > RECEIVED_MAX) {
            reply.accept(RECEIVED_MAX + " transfer requests are already pending");
        } else {
            effects.info("peer " + from + " requests a leadership transfer to peer " + request.target());
            effects.decideTransfer(request.target(), reply);
        }
    }

    void onReply(PeerId from, Note.Moved reply) {
        Sent request = sent.get(reply.id());
        if (request == null || !request.leader.equals(from)) {
            return;
        }
        if (reply.failure() == null) {
            sent.put(reply.id(), new Sent(from, request.target, request.untilNanos, request.answer, true));
        } else {
            sent.remove(reply.id());
            request.answer.accept("peer " + from + " replied: " + reply.failure());
        }
    }

    void onLinkDown(PeerId peer) {
        if (sent.isEmpty()) {
            return;
        }
        sent.values().removeIf(request -> {
            boolean lost = request.leader.equals(peer) && !request.confirmed;
            if (lost) {
                request.answer.accept(
                        "the link to the leader, peer " + peer + ", broke. The transfer may still happen");
            }
            return lost;
        });
    }

    /** Answers the confirmed requests that this node's status shows as complete, and those that have expired. */
    void advance(PeerStatus status, long now) {
        if (!sent.isEmpty()) {
            sent.values().removeIf(request -> answerIfDue(request, status, now));
        }
    }

    boolean isIdle() {
        return sent.isEmpty();
    }

    private static boolean answerIfDue(Sent request, PeerStatus status, long now) {
        boolean expired = now - request.untilNanos >= 0;
        if (request.confirmed && (expired || request.target.equals(status.leader()))) {
            request.answer.accept(null);
            return true;
        }
        if (expired) {
            request.answer.accept(
                    "the leader, peer " + request.leader + ", did not reply in time. The transfer may still happen");
        }
        return expired;
    }
}
