package io.zab.runtime;

import io.zab.Members;
import io.zab.VoterChange;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.support.Input;

/** A voter change that this node's application has requested, with its future. */
final class PendingChange implements Input {
    private final VoterChange change;
    private final long deadlineNanos;
    private final VoterChanges changes;
    private final ZabFuture<Members> future;

    /** Whether a peer has seen this request, so that it may be in the log. Protocol thread. */
    private boolean delivered;

    PendingChange(VoterChange change, long deadlineNanos, VoterChanges changes, ZabFuture<Members> future) {
        this.change = change;
        this.deadlineNanos = deadlineNanos;
        this.changes = changes;
        this.future = future;
    }

    @Override
    public void deliverTo(Peer peer) {
        delivered = true;
        changes.control().change(peer.status(), change, deadlineNanos, outcome -> changes.complete(this, outcome));
    }

    boolean wasDelivered() {
        return delivered;
    }

    ZabFuture<Members> future() {
        return future;
    }
}
