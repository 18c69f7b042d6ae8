package io.zab.testkit.predicate;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.model.Model;
import io.zab.testkit.model.ModelBatch;
import io.zab.testkit.model.ModelPeer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * S9: an epoch record is created only after a quorum has durably accepted that epoch and leader. During bootstrap, all
 * voters must have done so (B3).
 */
final class QuorumPromisedFirst extends Predicate {
    /**
     * For each accepted epoch, the directories that stored it, by peer. Wiping a directory does not revoke its
     * acceptance.
     */
    private final Map<Promise, TreeMap<Integer, Set<StorageId>>> holders = new LinkedHashMap<>();

    QuorumPromisedFirst() {
        super("S9");
    }

    @Override
    public void durable(ModelPeer peer) {
        remember(peer);
    }

    @Override
    public void recovered(ModelPeer peer) {
        remember(peer);
    }

    private void remember(ModelPeer peer) {
        StorageId storage = peer.storage();
        if (peer.durablePromise().leader() != null && storage != null && !peer.rolledBack()) {
            holders.computeIfAbsent(peer.durablePromise(), key -> new TreeMap<>())
                    .computeIfAbsent(peer.id(), key -> new LinkedHashSet<>())
                    .add(storage);
        }
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        if (!batch.isEpochRecord()) {
            return;
        }
        ModelBatch history = leader.asked().tip();
        Configuration configuration = history.configuration();
        TreeMap<Integer, Set<StorageId>> promised = holders.getOrDefault(leader.promised(), new TreeMap<>());
        long count = promised.entrySet().stream()
                .filter(one -> !history.sealed()
                        || configuration != null
                                && one.getValue().stream()
                                        .anyMatch(storage -> configuration.binds(PeerId.of(one.getKey()), storage)))
                .count();
        check(
                count >= Model.quorum(history, model().size()),
                "%s creates %s, but only %d voting members have durably accepted the epoch",
                leader,
                batch,
                count);
    }
}
