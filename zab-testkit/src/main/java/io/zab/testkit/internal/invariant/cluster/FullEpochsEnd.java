package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.testkit.internal.model.Hearing;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * S2: the leader of a full epoch accepts no more client records, and starts a new epoch once all are applied. The zxid
 * counter therefore never overflows.
 */
final class FullEpochsEnd extends Predicate {
    /** For each leader of a full epoch, the end of its log in the previous round. */
    private final Map<Integer, ModelBatch> full = new TreeMap<>();
    /** For each such leader, the end of its log once it was fully applied. */
    private final Map<Integer, ModelBatch> done = new TreeMap<>();

    FullEpochsEnd() {
        super("S2");
    }

    @Override
    public void turned(ModelPeer peer, Role to, Reason reason, @Nullable PeerId leader) {
        check(
                reason != Reason.EPOCH_EXHAUSTED
                        || model().isCommitted(peer.submitted().tip()),
                "%s leaves its full epoch before all of it is committed",
                peer);
    }

    @Override
    public void leads(ModelPeer leader, Hearing hearing, long epochRecordsMax) {
        ModelBatch tip = leader.submitted().tip();
        if (tip.last().counter() <= epochRecordsMax) {
            return;
        }
        ModelBatch before = full.put(leader.id(), tip);
        if (before != null && before.epoch() == tip.epoch()) {
            for (ModelBatch at = tip; at != null && at.depth() > before.depth(); at = at.parent()) {
                check(
                        !at.ofClients(),
                        "%s accepts %s although its epoch already exceeds the limit of %d records",
                        leader,
                        at,
                        epochRecordsMax);
            }
        }
        if (leader.applied() == tip) {
            check(
                    done.put(leader.id(), tip) != tip,
                    "%s keeps leading although its epoch is full and fully applied",
                    leader);
        }
    }
}
