package io.zab.runtime.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's proposals until the protocol is done with them.
 *
 * <pre>
 *   submitted ──▶ list (no sequence yet) ──numbered──▶ ring[sequence] ──applied──▶ completed
 *                            └──────────── settled ◀──────────────┘
 * </pre>
 *
 * <p>The protocol thread owns the list and fills the ring; the apply thread empties the ring in sequence order. The
 * ring has a slot for every permit, and a permit is released only after its slot is free, so the ring cannot overflow.
 */
public final class InflightProposals {
    private final AtomicReferenceArray<@Nullable PendingProposal<?>> ring;
    private final int mask;

    // Protocol thread.
    private @Nullable PendingProposal<?> first;
    private @Nullable PendingProposal<?> last;

    // Apply thread: all sequences up to this one are released.
    private long doneUpTo;

    public InflightProposals(int requestsMax) {
        int slots = Integer.highestOneBit(Math.max(2, requestsMax) - 1) << 1;
        ring = new AtomicReferenceArray<>(slots);
        mask = slots - 1;
    }

    /** Adds a newly submitted proposal. Protocol thread. */
    public void add(PendingProposal<?> request) {
        request.before = last;
        if (last == null) {
            first = request;
        } else {
            last.after = request;
        }
        last = request;
    }

    /** Moves a proposal from the list to the ring. Protocol thread. */
    public void assignSequence(PendingProposal<?> request, long sequence) {
        unlink(request);
        request.sequence = sequence;
        PendingProposal<?> overtaken = ring.getAndSet((int) sequence & mask, request);
        if (overtaken != null && overtaken != request) {
            throw new IllegalStateException("Request " + sequence + " would overwrite unfinished request "
                    + overtaken.sequence + " in a ring of " + (mask + 1) + " slots");
        }
    }

    /**
     * Ends a proposal that was not applied here. Returns true if it never had a sequence, in which case the protocol is
     * done with it. Protocol thread.
     */
    public boolean settle(PendingProposal<?> request) {
        request.freePayload();
        if (request.sequence == 0) {
            unlink(request);
            return true;
        }
        return false;
    }

    /** Returns the proposal with this sequence. Apply thread. */
    public @Nullable PendingProposal<?> bySequence(long sequence) {
        return ring.get((int) sequence & mask);
    }

    /** Frees the slots up to {@code lastSequence} and adds their proposals to {@code done}. Apply thread. */
    public void releaseThrough(long lastSequence, List<PendingProposal<?>> done) {
        while (doneUpTo < lastSequence) {
            PendingProposal<?> request = ring.getAndSet((int) ++doneUpTo & mask, null);
            if (request != null) {
                done.add(request);
            }
        }
    }

    /** Returns all remaining proposals at shutdown. Protocol thread. */
    public List<PendingProposal<?>> drain() {
        List<PendingProposal<?>> rest = new ArrayList<>();
        for (PendingProposal<?> request = first; request != null; request = request.after) {
            rest.add(request);
        }
        for (int i = 0; i <= mask; i++) {
            PendingProposal<?> request = ring.get(i);
            if (request != null) {
                rest.add(request);
            }
        }
        return rest;
    }

    private void unlink(PendingProposal<?> request) {
        PendingProposal<?> before = request.before;
        PendingProposal<?> after = request.after;
        if (before != null) {
            before.after = after;
        } else if (first == request) {
            first = after;
        } else {
            return;
        }
        if (after != null) {
            after.before = before;
        } else {
            last = before;
        }
        request.before = null;
        request.after = null;
    }
}
