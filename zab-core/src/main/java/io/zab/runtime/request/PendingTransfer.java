package io.zab.runtime.request;

import io.zab.PeerId;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.TransferRequest;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.support.Input;
import org.jspecify.annotations.Nullable;

/** Combines the protocol's {@link TransferRequest} with the application's future. */
public final class PendingTransfer implements TransferRequest, Input {
    private final @Nullable PeerId target;
    private final Runnable onAnswered;
    private final ZabFuture<@Nullable Void> future;
    private boolean relayed;

    /** Creates a request. The protocol thread runs {@code onAnswered} once, when the request has been answered. */
    public PendingTransfer(@Nullable PeerId target, Runnable onAnswered, @Nullable CallbackStages stages) {
        this.future = new ZabFuture<>(stages);
        this.target = target;
        this.onAnswered = onAnswered;
    }

    @Override
    public @Nullable PeerId target() {
        return target;
    }

    @Override
    public void deliverTo(Peer peer) {
        peer.transfer(this);
    }

    /** Lets a follower pass this request to its leader. Call this before the request is queued. */
    public void markRelayed() {
        relayed = true;
    }

    public boolean isRelayed() {
        return relayed;
    }

    public void markAnswered() {
        onAnswered.run();
    }

    public ZabFuture<@Nullable Void> future() {
        return future;
    }
}
