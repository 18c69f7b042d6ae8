package io.zab.testkit.predicate;

import io.zab.message.Batch;
import io.zab.testkit.model.ModelBatch;
import io.zab.testkit.model.ModelPeer;
import org.jspecify.annotations.Nullable;

/** S1: what is appended has the bytes that its leader made it with. */
final class Integrity extends Predicate {
    Integrity() {
        super("S1");
    }

    @Override
    public void appending(ModelPeer peer, Batch bytes, @Nullable ModelBatch made) {
        check(made == null || made.holds(bytes), "%s appends %s with other bytes than it was made with", peer, bytes);
    }
}
