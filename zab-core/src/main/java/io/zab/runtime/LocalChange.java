package io.zab.runtime;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.control.Control;
import io.zab.protocol.control.Standing;
import io.zab.runtime.status.PeerErrors;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A voter change that this node's peer decides, for its own application or for another node.
 *
 * @param answer receives the outcome on the protocol thread
 */
record LocalChange(
        VoterChange change, long deadlineNanos, Control control, PeerErrors errors, Consumer<ChangeOutcome> answer)
        implements ChangeRequest {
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
        return control.obstacleToVoting(added);
    }

    @Override
    public boolean isOutOfService(PeerId peer) {
        Standing standing = control.standingOf(peer);
        return standing != null && standing.isOutOfService();
    }

    @Override
    public @Nullable String refusal(PeerId peer) {
        return errors.recentRefusal(peer);
    }

    @Override
    public @Nullable String lastError(PeerId peer) {
        return errors.likelyCause(peer);
    }
}
