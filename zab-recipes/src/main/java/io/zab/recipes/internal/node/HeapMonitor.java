package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.process.RecipeClient;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.Budget;
import io.zab.recipes.internal.state.Budget.Heap;
import io.zab.recipes.internal.state.ReplicatedState;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the state with this node's heap. It warns when the state nears a limit, and on a voter reports the heap to the
 * {@link Budget}. A heap that is far larger than the budget is not reported. An observer's heap never limits the cluster.
 */
public final class HeapMonitor implements StateListener {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final long MIB = 1 << 20;
    /** This much and a quarter of the rest are left for the program, the buffers, the change log, the reserve and the margin. */
    private static final long BASE_BYTES = 40 * MIB;

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_GAP_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final double WARNING_SHARE = 0.8;
    /** A state that has fallen below this share causes a warning as soon as it fills up again. */
    private static final double RECOVERED_SHARE = 0.6;
    /** The store's size is reported in steps of this part of the capacity, and the store may always take one step. */
    private static final int STORE_STEPS = 32;

    private final RecipeClient client;
    private final ReplicatedState state;
    private volatile LongSupplier storeBytes = () -> 0;
    private volatile long footprint;
    private volatile long votersCapacity = Budget.BYTES_MAX;
    private boolean polling;
    private boolean active;
    private boolean proposing;
    private long warnAt;
    private long warnedBytes;

    public HeapMonitor(RecipeClient client, ReplicatedState state) {
        this.client = client;
        this.state = state;
    }

    private long capacity() {
        long heap = Math.min(client.host().heapBytes(), Budget.BYTES_MAX);
        long estimate = Math.max(heap / 8, (heap - BASE_BYTES) / 4 * 3);
        return Math.min(client.host().heapCapacity().orElse(estimate), Budget.BYTES_MAX);
    }

    private Heap own() {
        return new Heap(capacity(), storeBytes.getAsLong());
    }

    /** Returns the lower of the cluster's limit and what this node's heap holds. */
    public long limit() {
        return Math.min(state.budget().limit(), state.budget().limitWith(own()));
    }

    /** Counts the server's key-value store against the heap. The supplier must not block. Any thread. */
    public void shareWithStore(LongSupplier bytes) {
        storeBytes = bytes;
    }

    /** Returns the size of the store that this node and every voter can hold beside the recipes. Any thread. */
    public long storeLimit() {
        long capacity = Math.min(capacity(), votersCapacity);
        return Math.max(capacity / STORE_STEPS, capacity - footprint);
    }

    /** Returns whether the heap can hold a full snapshot beside the current state. */
    public boolean holdsTwoStates() {
        return footprint < capacity() / 8
                || footprint + Math.max(footprint, state.budget().configured()) <= own().free();
    }

    @Override
    public void afterRecord() {
        if (client.host().heapBytes() == Long.MAX_VALUE) {
            return;
        }
        footprint = state.footprint();
        votersCapacity = state.budget().smallestHeap().capacity();
        warnIfNearlyFull(footprint, footprint - state.overhead());
        if (!polling) {
            polling = true;
            client.scheduler().after(CHECK_NANOS, this::poll);
        }
        if (!active && state.has(Feature.BUDGET)) {
            active = true;
            client.scheduler().after(0, this::report);
        }
    }

    @Override
    public void afterRestore() {
        afterRecord();
    }

    /** Warns before a snapshot is read, because the node may not survive that. The caller need not hold the monitor. */
    public void beforeRestore(long incomingBytes) {
        synchronized (client) {
            warnIfNearlyFull(incomingBytes, 0);
        }
    }

    /** The voters and the store change without a record of the recipes. */
    private void poll() {
        if (!client.isClosed()) {
            polling = false;
            afterRecord();
            if (footprint + storeBytes.getAsLong() < RECOVERED_SHARE * capacity()
                    && state.usedBytes() < RECOVERED_SHARE * state.budget().limit()) {
                warnedBytes = 0;
            }
            report();
        }
    }

    private void report() {
        if (proposing || !state.has(Feature.BUDGET) || client.isClosed()) {
            return;
        }
        Budget budget = state.budget();
        int self = client.settings().self().value();
        Heap own = own();
        Heap reported = budget.heaps().get((long) self);
        boolean outdated = reported == null
                ? own.free() < 2 * budget.configured()
                : reported.capacity() != own.capacity()
                        || Math.abs(reported.storeBytes() - own.storeBytes()) > own.capacity() / STORE_STEPS;
        if (outdated && client.host().voters().contains(self)) {
            propose(new Budget.Command.ReportHeap(own));
        } else if (client.isLeading() && budget.heaps().size() > 0) {
            Set<Integer> voters = client.host().voters();
            for (var row : budget.heaps()) {
                if (!voters.contains(row.key().intValue())) {
                    propose(new Budget.Command.ForgetHeap(row.key().intValue()));
                }
            }
        }
    }

    private void propose(Budget.Command command) {
        proposing = true;
        client.host()
                .propose(
                        state.budget().encode(command),
                        MountHost.Lane.CONTROL,
                        client.settings().proposeTimeout(),
                        (result, failure) -> proposing = false);
    }

    private void warnIfNearlyFull(long recipeBytes, long usedBytes) {
        long bytes = recipeBytes + storeBytes.getAsLong();
        boolean heapIsFull = bytes > WARNING_SHARE * capacity();
        if ((!heapIsFull && usedBytes <= WARNING_SHARE * state.budget().limit())
                || (client.scheduler().now() < warnAt && bytes < warnedBytes + warnedBytes / 5)) {
            return;
        }
        warnAt = client.scheduler().now() + WARNING_GAP_NANOS;
        warnedBytes = bytes;
        if (heapIsFull && client.host().heapCapacity().isPresent()) {
            LOG.warn(
                    "The cluster's state takes {} MiB, and this node's zab.recipes.heap-capacity is {} MiB."
                            + " Remove data, or raise that setting and, if needed, the heap",
                    bytes / MIB,
                    capacity() / MIB);
        } else if (heapIsFull) {
            LOG.warn(
                    "The cluster's state takes {} MiB, and this node's heap of {} MiB holds {} MiB safely. Remove data,"
                            + " or start the node with at least -Xmx{}m. For the whole budget of {} MiB it needs -Xmx{}m",
                    bytes / MIB,
                    client.host().heapBytes() / MIB,
                    capacity() / MIB,
                    heapMibFor(bytes),
                    state.budget().configured() / MIB,
                    heapMibFor(state.budget().configured() + storeBytes.getAsLong()));
        } else {
            Long voter = state.budget().limitingVoter();
            LOG.warn(
                    "The recipes use {} MiB, and refuse new data at {} MiB. Remove data, or raise {}",
                    usedBytes / MIB,
                    state.budget().limit() / MIB,
                    voter == null ? "the budget" : "the heap of voter " + voter);
        }
    }

    /** Returns a larger heap than this one, at which a state of this size causes no warning, rounded up generously. */
    private long heapMibFor(long stateBytes) {
        // Some collectors report up to a ninth less than -Xmx.
        long larger = client.host().heapBytes() / 7 * 8;
        return (Math.max(larger, stateBytes * 7 / 4 + BASE_BYTES) / (64 * MIB) + 1) * 64;
    }
}
