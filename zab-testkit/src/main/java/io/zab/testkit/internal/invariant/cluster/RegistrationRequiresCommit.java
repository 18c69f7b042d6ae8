package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.StorageId;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * B5, B7: a configuration is sealed only after it is committed, and a peer reports being a voting member only if a
 * committed configuration registers its directory. An added voter is one as soon as the change is in its log (M1).
 */
final class RegistrationRequiresCommit extends Predicate {
    RegistrationRequiresCommit() {
        super("B5, B7");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        if (batch.seals()) {
            ModelBatch sealed = batch.sealedConfigured();
            check(
                    sealed != null && model().isCommitted(sealed),
                    "%s creates seal %s for uncommitted configuration %s; the last commit is %s",
                    leader,
                    batch,
                    batch.sealedConfiguration(),
                    model().committed());
        }
    }

    @Override
    public void status(ModelPeer peer, PeerStatus status) {
        StorageId storage = peer.storage();
        if (storage == null || !status.bootstrapped() || !status.voter()) {
            return;
        }
        ModelBatch before = peer.submitted().tip().beforePendingChange();
        if (before != null
                && !before.voters().contains(peer.peerId())
                && peer.isVoterIn(peer.submitted().tip())) {
            return;
        }
        for (ModelBatch at = model().committed().configured(); at != null; ) {
            Configuration configuration = at.configuration();
            if (configuration != null && configuration.binds(PeerId.of(peer.id()), storage)) {
                return;
            }
            ModelBatch parent = at.parent();
            at = parent == null ? null : parent.configured();
        }
        check(false, "%s claims to be a voter, but no committed configuration has directory %s", peer, storage);
    }
}
