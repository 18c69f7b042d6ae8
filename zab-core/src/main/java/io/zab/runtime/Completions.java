package io.zab.runtime;

import io.zab.Applied;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.PeerEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Completes this peer's own requests from the apply thread: collects the outcomes of a run of batches and hands them to the callback executor together. Confined to
 * the apply thread.
 */
final class Completions {
    /** So many outcomes are not held back until the end of a batch, nor any for so long. */
    static final int TOGETHER_MAX = 256;

    static final long TOGETHER_NANOS = 500_000;

    private final BootId boot;
    private final InflightProposals inflight;
    private final Callbacks callbacks;
    private final StatusBoard board;
    private List<PendingProposal> decided = new ArrayList<>();
    private long decidedThrough;
    private long decidedNanos;

    Completions(BootId boot, InflightProposals inflight, Callbacks callbacks, StatusBoard board) {
        this.boot = boot;
        this.inflight = inflight;
        this.callbacks = callbacks;
        this.board = board;
    }

    /** Before each transaction, whoever proposed it: an outcome does not wait for those of others. */
    void flushOverdue(long nowNanos) {
        if (!decided.isEmpty() && nowNanos - decidedNanos >= TOGETHER_NANOS) {
            flush();
        }
    }

    /** The record of an own request, which the state machine was given at {@code sinceNanos}, has been applied, with this result. */
    void completed(long sequence, Zxid zxid, byte[] result, @Nullable Object mountResult, long sinceNanos) {
        // Whoever is told that a request is applied finds it so in the status.
        board.applied(zxid);
        PendingProposal request = inflight.applied(sequence);
        if (request != null) {
            request.mountResult = mountResult;
        }
        if (request != null && request.decide(new Applied(zxid, result))) {
            if (decided.isEmpty()) {
                decidedNanos = sinceNanos;
            }
            decidedThrough = sequence;
            decided.add(request);
            if (decided.size() >= TOGETHER_MAX) {
                flush();
            }
        } else {
            RuntimeMark.APPLIED_AFTER_ITS_OUTCOME.hit();
        }
    }

    /** The replicated table shows how far this process has come: whatever is up to there is done, applied or void. */
    void done(@Nullable PeerEntry own) {
        if (own != null && own.boot().equals(boot)) {
            doneThrough(own.lastSequence());
        }
    }

    private void doneThrough(long sequence) {
        List<PendingProposal> done = new ArrayList<>();
        inflight.releaseThrough(sequence, done);
        if (!done.isEmpty()) {
            callbacks.done(done);
        }
    }

    /** Hands over what is decided. */
    void flush() {
        if (!decided.isEmpty()) {
            // The room first: whoever is told of one may propose the next at once.
            doneThrough(decidedThrough);
            callbacks.deliver(decided);
            decided = new ArrayList<>();
        }
    }
}
