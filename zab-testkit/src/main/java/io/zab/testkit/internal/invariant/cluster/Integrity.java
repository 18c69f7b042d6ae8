package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Batch;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import org.jspecify.annotations.Nullable;

/** S1: an appended batch has exactly the bytes that its leader created. */
final class Integrity extends Predicate {
    Integrity() {
        super("S1");
    }

    @Override
    public void appending(ModelPeer peer, Batch bytes, @Nullable ModelBatch made) {
        check(made == null || made.holds(bytes), "%s appends %s with bytes that differ from the original", peer, bytes);
    }
}
