package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Batch;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import org.jspecify.annotations.Nullable;

/** S16: a log has no gap. */
final class Contiguity extends Predicate {
    Contiguity() {
        super("S16");
    }

    @Override
    public void appending(ModelPeer peer, Batch batch, @Nullable ModelBatch original) {
        check(
                batch.previous().equals(peer.submitted().tip().last()),
                "%s appends %s, which must follow %s",
                peer,
                batch,
                batch.previous());
    }
}
