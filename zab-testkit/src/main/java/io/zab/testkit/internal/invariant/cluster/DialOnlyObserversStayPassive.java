package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * O2, O4: a dial-only observer never votes or leads, and accepts only established epochs, so it cannot cause a new one.
 * Other peers report nothing about it, so their messages do not grow as observers come and go.
 */
final class DialOnlyObserversStayPassive extends Predicate {
    /** All directories that dial-only observers have opened. */
    private final Set<StorageId> directories = new TreeSet<>();

    DialOnlyObserversStayPassive() {
        super("O2, O4");
    }

    @Override
    public void recovered(ModelPeer peer) {
        if (peer.dialOnly()) {
            directories.add(Objects.requireNonNull(peer.storage()));
        }
    }

    @Override
    public void role(ModelPeer peer, Role from, Role to) {
        check(!peer.dialOnly() || to != Role.LEADING, "%s leads although it is dial-only", peer);
    }

    @Override
    public void promise(ModelPeer peer, Promise promise) {
        if (peer.dialOnly()) {
            ModelEpoch epoch = model().epoch(promise.epoch());
            check(
                    epoch != null && epoch.committed() > 0,
                    "the dial-only %s accepts %s, which is not established",
                    peer,
                    promise);
        }
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        if (directories.isEmpty()) {
            return;
        }
        if (message instanceof Message.Notify notify) {
            check(
                    !from.dialOnly() || notify.vote() == null && !notify.candidate(),
                    "the dial-only %s votes: %s",
                    from,
                    notify);
            checkHeard(from, to, notify.heard());
        } else if (message instanceof Message.LinkPing ping) {
            checkHeard(from, to, ping.heard());
        } else if (message instanceof Message.TimedPing ping) {
            checkHeard(from, to, ping.heard());
        } else if (message instanceof Message.AckEpoch ack) {
            check(
                    ack.witnessed().stream().noneMatch(each -> directories.contains(each.storage())),
                    "%s reports an observation of a dial-only peer: %s",
                    from,
                    ack);
        }
    }

    private void checkHeard(ModelPeer from, PeerId to, Set<PeerId> heard) {
        for (PeerId other : heard) {
            if (!other.equals(to) && model().peer(other.value()).dialOnly()) {
                throw broken("%s reports to peer %s that it hears the dial-only peer %s", from, to, other);
            }
        }
    }
}
