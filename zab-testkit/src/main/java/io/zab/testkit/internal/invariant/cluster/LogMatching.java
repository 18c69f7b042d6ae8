package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Batch;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import org.jspecify.annotations.Nullable;

/** S15: two logs that share a zxid are equal up to it. */
final class LogMatching extends Predicate {
    LogMatching() {
        super("S15");
    }

    @Override
    public void appending(ModelPeer peer, Batch bytes, @Nullable ModelBatch made) {
        check(
                made == null || made.parent() == peer.submitted().tip(),
                "%s appends %s after a different history from its leader's",
                peer,
                bytes);
    }
}
