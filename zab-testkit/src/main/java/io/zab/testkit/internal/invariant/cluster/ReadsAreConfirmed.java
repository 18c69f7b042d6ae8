package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.ModelRead;
import io.zab.testkit.internal.model.Sender;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * B5, S27: a leader returns a read index only after a quorum of voting members has acknowledged a heartbeat sent after
 * the read arrived. The follower that sent the request counts without a heartbeat.
 */
final class ReadsAreConfirmed extends Predicate {
    /** The state of one term as leader. */
    private static final class Leadership {
        private long heartbeats;
        /** For each follower's read, the last heartbeat sent before it arrived. */
        private final Map<PeerId, Map<Long, Long>> asked = new LinkedHashMap<>();

        /** The same for the leader's own reads. */
        private final Map<Long, Long> askedByItself = new LinkedHashMap<>();

        private final Map<Sender, Long> answered = new LinkedHashMap<>();
        private final Map<PeerId, Sender> askers = new LinkedHashMap<>();
    }

    private final Map<Integer, Leadership> leaderships = new LinkedHashMap<>();

    ReadsAreConfirmed() {
        super("B5, S27");
    }

    @Override
    public void turned(ModelPeer peer, Role to, Reason reason, @Nullable PeerId leader) {
        leaderships.remove(peer.id());
        if (to == Role.LEADING) {
            leaderships.put(peer.id(), new Leadership());
        }
    }

    @Override
    public void crashed(ModelPeer peer) {
        leaderships.remove(peer.id());
    }

    @Override
    public void readAsked(ModelPeer peer, ModelRead read) {
        Leadership leads = leaderships.get(peer.id());
        if (leads != null && read.linearizable()) {
            leads.askedByItself.put(read.number(), leads.heartbeats);
        }
    }

    @Override
    public void readPointed(ModelPeer peer, ModelRead read, Zxid point) {
        Leadership leads = leaderships.get(peer.id());
        if (leads != null) {
            Long before = leads.askedByItself.remove(read.number());
            // Scenarios do not report deliveries to the model.
            if (before != null && !leads.answered.isEmpty()) {
                checkConfirmed(peer, leads, before, null, read);
            }
        }
    }

    @Override
    public void delivered(ModelPeer to, Sender from, Message message) {
        Leadership leads = leaderships.get(to.id());
        if (leads == null) {
            return;
        }
        if (message instanceof Message.ReadIndex asks) {
            leads.askers.put(from.peer().peerId(), from);
            leads.asked
                    .computeIfAbsent(from.peer().peerId(), _ -> new LinkedHashMap<>())
                    .put(asks.id(), leads.heartbeats);
        } else if (message instanceof Message.HeartbeatAck ack) {
            leads.answered.merge(from, ack.sequence(), Math::max);
        }
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        Leadership leads = leaderships.get(from.id());
        if (leads == null) {
            return;
        }
        if (message instanceof Message.Heartbeat beat) {
            leads.heartbeats = Math.max(leads.heartbeats, beat.sequence());
        } else if (message instanceof Message.ReadIndexReply reply) {
            Long before = leads.asked.getOrDefault(to, Collections.emptyMap()).get(reply.id());
            if (before != null) {
                checkConfirmed(from, leads, before, leads.askers.get(to), reply);
            }
        }
    }

    private void checkConfirmed(ModelPeer leader, Leadership leads, long before, @Nullable Sender asker, Object reply) {
        ModelBatch tip = leader.submitted().tip();
        Set<PeerId> confirmed = new TreeSet<>();
        confirmed.add(leader.peerId());
        if (asker != null && model().counts(asker, tip)) {
            confirmed.add(asker.peer().peerId());
        }
        leads.answered.forEach((sender, beat) -> {
            if (beat > before && model().counts(sender, tip)) {
                confirmed.add(sender.peer().peerId());
            }
        });

        check(model().isQuorum(confirmed, tip), "%s answers %s, confirmed only by peers %s", leader, reply, confirmed);
    }
}
