package io.zab.recipes.internal.node;

import static io.zab.heap.HeapEstimate.MIB;

import io.zab.heap.HeapEstimate;
import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.Budget;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.queue.QueueState;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Knows how much state this node's heap holds: an estimate, plus a credit if the heap shows that the state takes less
 * than it is charged.
 *
 * <p>An application may need its free heap later. So an embedded node takes a credit only if the user has set the budget, or
 * if its state exceeded the estimate at its start. The garbage of a restore can hide the free heap for long, so
 * it starts with the credit that it last reported. It asks for a collection only if it started above the estimate and is
 * about to refuse data.
 *
 * <p>The credit is at most the {@linkplain ReplicatedState#allowances allowances}, because values can share memory that they
 * do not share after a restart. It loses the whole allowance of each removed row, so other data cannot inherit it.
 */
final class HeapCapacity {
    /**
     * The part of the estimate's base that a measurement already includes. The credit stops where the whole process would use this
     * much more than the estimate, or two thirds of the heap. It also leaves free what messages gain when they fail.
     */
    private static final long PROGRAM_BYTES = 20 * MIB;
    /** A serving node asks for no collection of a larger heap, because the pause could end its session. */
    private static final long QUICK_HEAP_BYTES = 512 * MIB;

    /**
     * The gap between two requested collections doubles from this to the maximum while they show no more room. A server
     * requests them above 80% of its capacity, and an embedded node that started above the estimate above 15/16.
     */
    private static final long COLLECTION_GAP_MIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long COLLECTION_GAP_MAX_NANOS = TimeUnit.MINUTES.toNanos(30);
    /** The credit changes in steps of this part of the estimate, because a voter reports each change. */
    private static final int CREDIT_STEPS = 64;

    private final RecipeProcess process;
    private final ReplicatedState state;
    private final QueueState queues;
    private volatile long credit;
    private volatile boolean ownsProcess;
    private volatile boolean compacts;
    private boolean startedAboveEstimate;
    private long measuredCredit;
    private long[] measuredAllowances = {};
    private boolean collecting;
    private long collectAt;
    private long collectionGap = COLLECTION_GAP_MIN_NANOS;

    HeapCapacity(RecipeNode node) {
        this.process = node.process();
        this.state = node.state();
        this.queues = node.parts().queues();
    }

    /** See {@link HeapMonitor#ownProcess}. */
    void ownProcess(boolean compactsArrays) {
        ownsProcess = true;
        compacts = compactsArrays;
    }

    /** Notes the state that the node starts with. */
    void noteInitialState() {
        Heap estimated = new Heap(estimate(), 0);
        // Claims and small namespaces may exceed any limit, so a cluster that kept to the estimate can be a little
        // above it.
        long tolerance = state.budget().smallestHeap().capacity() < estimate() + step()
                ? state.budget().allowedAbove(estimated) + step()
                : 0;
        startedAboveEstimate = state.footprint() - state.evictableBytes() > estimate() + tolerance;
        long[] allowances = state.allowances();
        long kept = Math.min(reportedCredit(), Arrays.stream(allowances).sum());
        if (kept > measuredCredit) {
            measuredCredit = kept;
            measuredAllowances = allowances;
        }
    }

    /**
     * Returns the credit in an embedded node's replicated report; 0 if the heap has changed since. A report does not name
     * its heap, but it is the estimate plus whole steps, and the reports of other heaps fall between this heap's steps.
     */
    private long reportedCredit() {
        Heap report =
                state.budget().heaps().get((long) process.settings().self().value());
        if (ownsProcess
                || process.host().heapCapacity().isPresent()
                || report == null
                || report.equals(Heap.TOO_SMALL)) {
            return 0;
        }
        long reported = report.capacity() - estimate();
        return reported > 0 && reported % step() == 0 ? reported : 0;
    }

    /** Release 0.6.0 has the same steps and the same estimate, which {@link #reportedCredit} relies on. */
    private long step() {
        return estimate() / CREDIT_STEPS + 1;
    }

    /** Any thread. */
    long bytes() {
        return Math.min(process.host().heapCapacity().orElse(estimate() + credit), Budget.BYTES_MAX - 1);
    }

    /** Returns a capacity that an earlier process with the same heap may have reported. */
    long generousBytes() {
        return bytes() + Math.max(bytes() / 32 + credit / 2, reportedCredit() - credit);
    }

    boolean hasCredit() {
        return credit > 0;
    }

    private long heap() {
        return Math.min(process.host().heapBytes(), Budget.BYTES_MAX);
    }

    long estimate() {
        return HeapEstimate.capacityOf(heap());
    }

    /** Updates the credit. Garbage counts as used, so a measurement at any time is safe, and the best one stands. */
    void measure(long storeBytes) {
        if (process.host().heapCapacity().isPresent()) {
            return;
        }
        if (!ownsProcess && !startedAboveEstimate && !state.budget().isSet()) {
            measuredCredit = 0;
            credit = 0;
            return;
        }
        long[] allowances = state.allowances();
        for (int i = 0; i < measuredAllowances.length; i++) {
            long removed = Math.max(0, measuredAllowances[i] - allowances[i]);
            measuredAllowances[i] -= removed;
            measuredCredit -= removed;
        }
        // The serial and the parallel collector keep only two thirds of the heap for old objects.
        long room = Math.min(estimate() + PROGRAM_BYTES, heap() / 3 * 2)
                - process.host().usedHeapBytes()
                - queues.growthBytes();
        // An overwrite can use up the padding and half of the charge for the store and the records without growth, so
        // neither shows room.
        long charged = state.footprint() - state.usage().padding() + storeBytes / 2;
        long shown =
                Math.min(charged + room - estimate(), Arrays.stream(allowances).sum());
        if (shown > measuredCredit) {
            measuredCredit = shown;
            measuredAllowances = allowances;
        }
        long before = credit;
        // All nodes count the padding that G1 needs, because they must refuse the same records.
        long unusedPadding = compacts ? state.usage().padding() : 0;
        credit = (Math.max(0, measuredCredit) + unusedPadding) / step() * step();
        if (credit > before) {
            collectionGap = COLLECTION_GAP_MIN_NANOS;
            collectAt = Math.min(collectAt, process.scheduler().now() + collectionGap);
        }
    }

    /**
     * Asks for a garbage collection if one is due and may show more room. The gaps double while the credit does not rise.
     *
     * @param mayPause whether the node serves nothing that a long pause would harm
     */
    void collectIfDue(long storeBytes, boolean mayPause, Runnable then) {
        long now = process.scheduler().now();
        boolean full = state.footprint() - state.evictableBytes() > bytes() - bytes() / 16;
        if (!(ownsProcess || (startedAboveEstimate && full))
                || collecting
                || now < collectAt
                || process.host().heapCapacity().isPresent()
                || (heap() > QUICK_HEAP_BYTES && !mayPause)
                || Arrays.stream(state.allowances()).sum() - Math.max(0, measuredCredit) < estimate() / 16) {
            return;
        }
        collecting = true;
        collectAt = now + collectionGap;
        collectionGap = Math.min(2 * collectionGap, COLLECTION_GAP_MAX_NANOS);
        process.host().collectGarbage(() -> {
            collecting = false;
            measure(storeBytes);
            then.run();
        });
    }

    boolean isCollecting() {
        return collecting;
    }

    long heapMibFor(long stateBytes) {
        return HeapEstimate.largerHeapMib(heap(), stateBytes);
    }
}
