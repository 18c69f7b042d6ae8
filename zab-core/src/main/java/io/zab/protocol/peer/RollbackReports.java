package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Sighting;
import io.zab.protocol.Mark;
import io.zab.protocol.leader.LeaderRollbackCheck;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import io.zab.protocol.state.Transition;

/** Reports to a peer that connects that its data directory was rolled back, and handles such a report about this one (rule B9). */
final class RollbackReports {
    private final PeerContext context;

    /** The state of the data directory when this process started. */
    private final Opening stateAtStart;

    private boolean hasServed;

    RollbackReports(PeerContext context, Opening stateAtStart) {
        this.context = context;
        this.stateAtStart = stateAtStart;
    }

    /** Records that other peers rely on this peer's acknowledgements from now on. */
    void onServing() {
        hasServed = true;
    }

    void onLinkUp(PeerId peer, Opening theirs) {
        context.rollbackTracker.checkOnConnect(peer, theirs);
        Sighting forgotten = context.rollbackTracker.rollbackEvidence(peer, theirs);
        if (forgotten != null) {
            String reason =
                    LeaderRollbackCheck.describe(forgotten, theirs.promise().epoch(), theirs.last());
            context.send(peer, new Message.Forgotten(forgotten, reason));
        }
    }

    /**
     * Handles a report that this directory was rolled back. The peer stops only if it has not served yet, so
     * no client has been answered without the lost data. After that, others rely on its new acknowledgements. A report
     * over a link is then not enough, because it does not show whether the reporter could follow this history (see
     * {@code Discovery.onAckEpoch}).
     */
    Transition onForgotten(Message.Forgotten forgotten, PeerRole role) {
        Sighting seen = forgotten.seen();
        boolean older = seen.isOf(context.self, stateAtStart.storage())
                && seen.exceeds(stateAtStart.promise().epoch(), stateAtStart.last());
        if (!older || hasServed || role.role() == Role.STOPPED) {
            return Transition.STAY;
        }
        context.effects.mark(Mark.OWN_ROLLBACK_REPORTED);
        return Transition.rolledBack(context, forgotten.why());
    }
}
