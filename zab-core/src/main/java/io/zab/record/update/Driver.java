package io.zab.record.update;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The clock, the callers and the node of a {@link Proposer}. No method may call the proposer back. */
public interface Driver<S> {
    long nanoTime();

    int payloadBytesMax();

    /** Returns the record's version that this node knows to be active, and at least 1. */
    int activeVersion();

    /** Returns whether all nodes can apply a command of format 2. Once true, it stays so. */
    boolean isFormat2Active();

    /** Returns the longest time between two of its calls of {@link TurnRenewal#isDue}. */
    long renewalGapNanos();

    /** Returns what the next batch may add. */
    default Capacity capacity() {
        return Capacity.UNLIMITED;
    }

    /** Returns the next new update in the order of their calls, or null. */
    @Nullable
    Update<S> poll();

    /**
     * Proposes the command. If it wins, the driver {@linkplain #answer answers} its runs, and calls {@link Proposer#onWon}.
     * Otherwise it calls one of the proposer's other methods for an attempt.
     */
    void propose(Attempt<S> attempt);

    /** Starts a read barrier, and later calls {@link Proposer#onBarrier} with this token. */
    void readBarrier(Object token, long deadlineNanos);

    /** Gives the callers the outcomes of these runs, except those that are {@linkplain Outcome.Parked parked}. */
    void answer(List<Run<S>> runs);

    void fail(List<Update<S>> updates, Throwable failure);
}
