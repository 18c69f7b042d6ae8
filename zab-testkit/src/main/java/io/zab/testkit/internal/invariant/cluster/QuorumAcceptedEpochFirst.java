package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * S9: an epoch record is created only after a quorum has durably accepted that epoch and leader. During bootstrap, all
 * voters must have done so (B3).
 */
final class QuorumAcceptedEpochFirst extends Predicate {
    /**
     * For each accepted epoch, the directories that stored it, by peer. Wiping a directory does not revoke its
     * acceptance.
     */
    private final Map<Promise, TreeMap<Integer, Set<StorageId>>> holders = new LinkedHashMap<>();

    QuorumAcceptedEpochFirst() {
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
            holders.computeIfAbsent(peer.durablePromise(), _ -> new TreeMap<>())
                    .computeIfAbsent(peer.id(), _ -> new LinkedHashSet<>())
                    .add(storage);
        }
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        if (!batch.isEpochRecord()) {
            return;
        }
        ModelBatch history = leader.submitted().tip();

        TreeMap<Integer, Set<StorageId>> promised = holders.getOrDefault(leader.promised(), new TreeMap<>());
        Set<PeerId> members = new TreeSet<>();
        promised.forEach((id, directories) -> {
            if (directories.stream().anyMatch(storage -> model().counts(PeerId.of(id), storage, history))) {
                members.add(PeerId.of(id));
            }
        });
        check(
                model().isQuorum(members, history),
                "%s creates %s, but only the voting members %s have durably accepted the epoch",
                leader,
                batch,
                members);
    }
}
