package io.zab.testkit.internal.invariant.cluster;

import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.NumberKey;
import java.util.LinkedHashMap;
import java.util.Map;

/** S23: at the same zxid, all peers have the same application state and the same peer table, however they got there. */
final class StateEquality extends Predicate {
    private final Map<NumberKey, Long> digests = new LinkedHashMap<>();

    private final Map<Zxid, SnapshotHeader> headers = new LinkedHashMap<>();

    StateEquality() {
        super("S23");
    }

    @Override
    public void applied(ModelPeer peer, ModelBatch batch, long digest) {
        compare(peer, batch, digest);
    }

    @Override
    public void restored(ModelPeer peer, ModelBatch at, long digest) {
        compare(peer, at, digest);
    }

    @Override
    public void snapshotTaken(ModelPeer peer, SnapshotHeader header) {
        SnapshotHeader before = headers.putIfAbsent(header.zxid(), header);
        check(
                before == null || before.equals(header),
                "%s takes a snapshot with %s, where others had %s",
                peer,
                header,
                before);
    }

    private void compare(ModelPeer peer, ModelBatch batch, long digest) {
        Long before = digests.putIfAbsent(new NumberKey(batch.last().value()), digest);
        check(before == null || before == digest, "%s has a different state at %s from other peers", peer, batch);
    }
}
