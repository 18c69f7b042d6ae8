package io.zab.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Who waits for what: the requests that the protocol has and that it is not yet done with.
 *
 * <pre>
 *   submitted ──▶ without a sequence (a list) ──numbered──▶ ring[sequence] ──its own apply──▶ completed
 *                            └──────────── settled ◀──────────────┘
 * </pre>
 *
 * The list belongs to the protocol thread. The ring is filled by the protocol thread and emptied by the apply thread, in the order of the sequences; it has a
 * place for every permit of a proposal, and a permit is given back only after its place is free, so that it cannot overtake itself.
 */
final class InflightProposals {
    private final AtomicReferenceArray<@Nullable PendingProposal> ring;
    private final int mask;

    // Protocol thread.
    private @Nullable PendingProposal first;
    private @Nullable PendingProposal last;

    // Apply thread: all up to here are done.
    private long doneUpTo;

    InflightProposals(int requestsMax) {
        int places = Integer.highestOneBit(Math.max(2, requestsMax) - 1) << 1;
        ring = new AtomicReferenceArray<>(places);
        mask = places - 1;
    }

    /** Protocol thread: the peer is given a request. */
    void add(PendingProposal request) {
        request.before = last;
        if (last == null) {
            first = request;
        } else {
            last.after = request;
        }
        last = request;
    }

    /** Protocol thread: the peer has given it a sequence. */
    void assignSequence(PendingProposal request, long sequence) {
        unlink(request);
        request.sequence = sequence;
        PendingProposal overtaken = ring.getAndSet((int) sequence & mask, request);
        if (overtaken != null && overtaken != request) {
            throw new IllegalStateException("Request " + sequence + " takes the place of request " + overtaken.sequence
                    + ", which is not done; there are " + (mask + 1) + " places");
        }
    }

    /** Protocol thread: it ends without its own apply. True if it never had a sequence: then the protocol is done with it, too. */
    boolean settle(PendingProposal request) {
        request.freePayload();
        if (request.sequence == 0) {
            unlink(request);
            return true;
        }
        return false;
    }

    /** Apply thread: the request with this sequence, whose record has been applied. */
    @Nullable
    PendingProposal applied(long sequence) {
        return ring.get((int) sequence & mask);
    }

    /** Apply thread: every sequence up to {@code lastSequence} is used up; adds those requests to {@code done}. */
    void releaseThrough(long lastSequence, List<PendingProposal> done) {
        while (doneUpTo < lastSequence) {
            PendingProposal request = ring.getAndSet((int) ++doneUpTo & mask, null);
            if (request != null) {
                done.add(request);
            }
        }
    }

    /** Protocol thread, at the end of all: whatever is left in list and ring. */
    List<PendingProposal> drain() {
        List<PendingProposal> rest = new ArrayList<>();
        for (PendingProposal request = first; request != null; request = request.after) {
            rest.add(request);
        }
        for (int i = 0; i <= mask; i++) {
            PendingProposal request = ring.get(i);
            if (request != null) {
                rest.add(request);
            }
        }
        return rest;
    }

    private void unlink(PendingProposal request) {
        PendingProposal before = request.before;
        PendingProposal after = request.after;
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
