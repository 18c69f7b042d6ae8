package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Promise;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Sender;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A leader chooses an epoch above every accepted epoch that voting members reported in their current sessions;
 * otherwise they would refuse it. A session ends with its link, with a rejection, or when the follower reports that it
 * is looking.
 */
final class EpochAboveAllReported extends Predicate {
    private record Reported(Sender by, Promise promise) {}

    private final Map<Integer, Map<PeerId, Reported>> reported = new LinkedHashMap<>();

    EpochAboveAllReported() {
        super("epoch");
    }

    @Override
    public void turned(ModelPeer peer, Role to, Reason reason, @Nullable PeerId leader) {
        reported.remove(peer.id());
    }

    @Override
    public void crashed(ModelPeer peer) {
        reported.remove(peer.id());
    }

    @Override
    public void linked(ModelPeer peer, PeerId other, boolean up) {
        forget(peer, other);
    }

    @Override
    public void delivered(ModelPeer to, Sender from, Message message) {
        if (to.role() == Role.LEADING && message instanceof Message.FollowerInfo info) {
            reported.computeIfAbsent(to.id(), _ -> new LinkedHashMap<>())
                    .put(from.peer().peerId(), new Reported(from, info.promise()));
        } else if (message instanceof Message.Notify notify && notify.state() == PeerState.LOOKING) {
            forget(to, from.peer().peerId());
        }
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        if (message instanceof Message.Reject) {
            forget(from, to);
        }
    }

    private void forget(ModelPeer peer, PeerId other) {
        Map<PeerId, Reported> known = reported.get(peer.id());
        if (known != null) {
            known.remove(other);
        }
    }

    @Override
    public void promise(ModelPeer peer, Promise promise) {
        if (peer.role() == Role.LEADING && PeerId.of(peer.id()).equals(promise.leader())) {
            reported.getOrDefault(peer.id(), Collections.emptyMap())
                    .forEach((other, one) -> check(
                            promise.epoch() > one.promise.epoch()
                                    || !peer.submitted().tip().countsForAll(one.by),
                            "%s chooses epoch %d, but peer %s reported accepted epoch %d",
                            peer,
                            promise.epoch(),
                            other,
                            one.promise.epoch()));
        }
    }
}
