package io.zab.protocol;

import io.zab.PeerId;
import org.jspecify.annotations.Nullable;

/** A leadership transfer request from the application. {@link Effects#transferred} completes it exactly once. */
public interface TransferRequest {
    /** Returns the peer that should lead, or null to let the leader choose the best target. */
    @Nullable
    PeerId target();
}
