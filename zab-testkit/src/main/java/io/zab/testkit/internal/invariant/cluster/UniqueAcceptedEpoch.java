package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.LinkedHashMap;
import java.util.Map;

/** S9, S10: a directory never accepts one epoch for two leaders, and its accepted epoch never decreases. */
final class UniqueAcceptedEpoch extends Predicate {
    private final Map<StorageId, Map<Long, Integer>> promises = new LinkedHashMap<>();

    UniqueAcceptedEpoch() {
        super("S9, S10");
    }

    @Override
    public void promise(ModelPeer peer, Promise promise) {
        check(promise.epoch() >= peer.promised().epoch(), "%s accepts the older epoch %s", peer, promise);
    }

    @Override
    public void durable(ModelPeer peer) {
        remember(peer);
    }

    @Override
    public void recovered(ModelPeer peer) {
        remember(peer);
    }

    @Override
    public void rolledBack(ModelPeer peer) {
        StorageId storage = peer.storage();
        if (storage != null) {
            promises.remove(storage); // It has lost its accepted epochs, and no quorum may count it (B9).
        }
    }

    /** Only a durable accepted epoch can have been reported. */
    private void remember(ModelPeer peer) {
        Promise promise = peer.durablePromise();
        StorageId storage = peer.storage();
        if (promise.leader() == null || storage == null) {
            return;
        }
        int leader = promise.leader().value();
        Integer before =
                promises.computeIfAbsent(storage, _ -> new LinkedHashMap<>()).putIfAbsent(promise.epoch(), leader);
        check(
                before == null || before == leader,
                "%s already accepted epoch %d for peer %s",
                peer,
                promise.epoch(),
                before);
    }
}
