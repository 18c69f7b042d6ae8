package io.zab.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The state that a request's future shares with the futures derived from it: the completion that has not run yet, and
 * the other futures that their stages wait for. Thread-safe.
 */
final class Request {
    private static final AtomicReferenceFieldUpdater<Request, Runnable> COMPLETION =
            AtomicReferenceFieldUpdater.newUpdater(Request.class, Runnable.class, "completion");
    private static final int PRUNE_MIN = 8;

    final ZabFuture<?> future;

    /** Null if no thread of the application waits for the future. */
    final @Nullable StageExecutor executor;

    /** Whether an interrupted wait cancels the future. */
    final boolean withdrawable;

    /** Set when a timed wait for a withdrawable request has expired, so its caller may never return. */
    volatile boolean timedOut;

    private volatile @Nullable Runnable completion;
    private volatile boolean submitted;
    private volatile boolean decided;

    // Guarded by this.
    private @Nullable List<ZabFuture<?>> inputs;
    private int pruneAt = PRUNE_MIN;

    Request(ZabFuture<?> future, @Nullable StageExecutor executor, boolean withdrawable) {
        this.future = future;
        this.executor = executor;
        this.withdrawable = withdrawable;
    }

    void setCompletion(Runnable action) {
        if (isUnordered()) {
            submitted = false;
            decided = true;
        }
        completion = action;
    }

    /** Returns whether futures may complete in any order. Storing a completion then wakes the waiting threads. */
    boolean isUnordered() {
        return executor != null && !executor.isOrdered();
    }

    /** Returns whether the request's waiting threads have nothing to check until they are woken. */
    boolean wakesWaiters() {
        return isUnordered() && !decided;
    }

    boolean hasCompletion() {
        return completion != null;
    }

    /** Returns the completion to the first caller, and null to the others. */
    @Nullable
    @SuppressWarnings("NullAway") // The updater accepts null.
    Runnable claimCompletion() {
        return completion == null ? null : COMPLETION.getAndSet(this, null);
    }

    void runCompletion() {
        Runnable claimed = claimCompletion();
        if (claimed != null) {
            claimed.run();
        }
    }

    /** Makes sure that the executor runs the completion, if there is one. An ordered executor has it already. */
    void submitCompletion() {
        if (completion != null && !submitted && executor != null && isUnordered()) {
            submitted = true;
            executor.execute(this::runCompletion);
        }
    }

    synchronized void addInput(ZabFuture<?> input) {
        if (inputs == null) {
            inputs = new ArrayList<>(2);
        } else if (inputs.size() >= pruneAt) {
            inputs.removeIf(ZabFuture::isComplete);
            pruneAt = Math.max(PRUNE_MIN, 2 * inputs.size());
        }
        inputs.add(input);
    }

    synchronized List<ZabFuture<?>> incompleteInputs() {
        return inputs == null
                ? List.of()
                : inputs.stream().filter(input -> !input.isComplete()).toList();
    }
}
