package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.ModelPeer;

/**
 * Flow control: the backlog for a slow disk, link, peer or state machine stays within the protocol's windows and
 * credits.
 */
final class QueuesStayBounded extends Predicate {
    QueuesStayBounded() {
        super("flow");
    }

    @Override
    public void queued(ModelPeer peer, String queue, long size, long bound) {
        if (size > bound) {
            throw broken("%s has a backlog of %d in %s, but the limit is %d", peer, size, queue, bound);
        }
    }
}
