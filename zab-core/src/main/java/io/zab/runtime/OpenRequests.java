package io.zab.runtime;

import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import io.zab.runtime.request.InflightProposals;
import io.zab.runtime.request.OpenReads;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.PendingRead;
import io.zab.runtime.request.PendingTransfer;
import io.zab.runtime.support.Input;
import java.util.List;

/**
 * Registers each request before the peer sees it, and fails those that the protocol has not settled when the node
 * stops. Confined to the protocol thread.
 */
final class OpenRequests {
    private static final Outcome NOT_APPLIED = new Outcome.NotApplied(Outcome.Cause.CLOSED);
    private static final Outcome UNKNOWN = new Outcome.Unknown(Outcome.Cause.CLOSED);

    private final InflightProposals inflight;
    private final OpenReads reads;
    private final NodeEffects effects;

    OpenRequests(InflightProposals inflight, OpenReads reads, NodeEffects effects) {
        this.inflight = inflight;
        this.reads = reads;
        this.effects = effects;
    }

    /** Registers the input if it is a request. */
    void register(Input input) {
        if (input instanceof PendingProposal<?> request) {
            inflight.add(request);
        } else if (input instanceof PendingTransfer transfer) {
            effects.registerTransfer(transfer);
        } else if (input instanceof PendingChange change) {
            effects.changes().register(change);
        } else if (input instanceof PendingRead<?> read) {
            reads.add(read);
        }
    }

    /**
     * Settles the requests that never reached the peer, and any that a failed peer left behind. A request without a
     * sequence was never sent.
     *
     * @param late the inputs that were still in the mailbox
     */
    void settleAtShutdown(List<Input> late) {
        for (Input input : late) {
            if (input instanceof PendingProposal<?> request) {
                effects.settle(request, NOT_APPLIED);
            } else {
                register(input);
            }
        }
        List<PendingProposal<?>> rest = inflight.drain();
        for (PendingProposal<?> request : rest) {
            effects.settle(request, request.sequence == 0 ? NOT_APPLIED : UNKNOWN);
        }
        // No no-op record will consume their sequences now.
        effects.releaseAtShutdown(rest);
        List<PendingRead<?>> unread = reads.remaining();
        unread.forEach(read -> effects.barrierFailed(read, Outcome.Cause.CLOSED, ReadRequest.Phase.WAITING));
    }
}
