package io.zab.runtime;

import io.zab.Members;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.Peer;
import io.zab.runtime.mount.VoterCandidates;
import io.zab.runtime.request.CallbackStages;
import io.zab.runtime.support.Input;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Combines the protocol's {@link ChangeRequest} with the application's future. */
final class PendingChange implements ChangeRequest, Input {
    private final VoterChange change;
    private final long deadlineNanos;
    private final VoterCandidates candidates;
    private final Runnable onAnswered;
    private final ZabFuture<Members> future;

    /** Whether the peer has seen this request, so that it may be in the log. Protocol thread. */
    private boolean delivered;

    /** Creates a request. The protocol thread runs {@code onAnswered} once, when the request has been answered. */
    PendingChange(
            VoterChange change,
            long deadlineNanos,
            VoterCandidates candidates,
            Runnable onAnswered,
            CallbackStages stages) {
        this.future = new ZabFuture<>(stages);
        this.candidates = candidates;
        this.change = change;
        this.deadlineNanos = deadlineNanos;
        this.onAnswered = onAnswered;
    }

    @Override
    public SortedSet<PeerId> added() {
        return change.added();
    }

    @Override
    public SortedSet<PeerId> removed() {
        return change.removed();
    }

    @Override
    public boolean settingsUpdated() {
        return change.isSettingsUpdated();
    }

    @Override
    public @Nullable String unreadyReason(PeerId added) {
        return candidates.unreadyReason(added);
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public void deliverTo(Peer peer) {
        delivered = true;
        peer.change(this);
    }

    boolean wasDelivered() {
        return delivered;
    }

    void markAnswered() {
        onAnswered.run();
    }

    ZabFuture<Members> future() {
        return future;
    }
}
