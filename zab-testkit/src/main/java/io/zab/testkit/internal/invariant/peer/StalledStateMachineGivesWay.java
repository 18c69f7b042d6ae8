package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * A peer whose state machine is stalled or out of service announces the lowest priority, and a low one for a while
 * afterwards. As a leader, it starts a transfer if a follower is healthy.
 */
final class StalledStateMachineGivesWay extends PeerInvariant {
    /** How long the priority stays low, as a multiple of the disk-stall limit. */
    private static final int COOL_DOWN = 30;

    private boolean isBlocked;
    private boolean mustGiveWay;
    private long coolsDownUntil;
    private long mayLeadAt;

    StalledStateMachineGivesWay(ProcessState state) {
        super(state, "lead");
    }

    /** Called before the peer processes the driver's report. */
    void onReport(long stalledNanos) {
        long limit = state.timings.diskStall().toNanos();
        isBlocked = stalledNanos >= limit;
        mustGiveWay = isBlocked && stalledNanos >= state.timings.applyStall().toNanos();
        if (isBlocked) {
            coolsDownUntil = state.now + COOL_DOWN * limit;
        }
    }

    @Override
    void onSend(Link to, Message message) {
        if (state.now < coolsDownUntil
                && message instanceof Message.Notify notify
                && notify.own().priority() > (isBlocked ? Priorities.BLOCKED : Priorities.RECOVERED)) {
            throw broken(
                    "announces priority %d although its state machine %s",
                    notify.own().priority(), isBlocked ? "is stalled" : "was stalled recently");
        }
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        mayLeadAt = state.now; // A transfer advances or is abandoned within its timeout, and reports either as a step.
    }

    @Override
    void afterRound() {
        if (!mustGiveWay || !state.hasHealthySuccessor()) {
            mayLeadAt = state.now;
        } else if (state.isPast(mayLeadAt, state.transferStepMax().multipliedBy(2))) {
            throw broken("keeps leading with a stalled state machine, although a follower is healthy");
        }
    }
}
