package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Growth;
import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.BudgetCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far the state may grow. A part of mount version 4; until then the limit is {@link Limits#TOTAL_BYTES}.
 *
 * <p>The voters report their heaps through the log, so all nodes refuse the same records. Lowering a limit removes
 * nothing. Small namespaces share a margin above the limit, and none of them takes more than it leaves free. No decision
 * counts the {@linkplain ReplicatedState#evictable evictable} rows.
 */
public final class Budget extends RecipeState<BudgetCommand> {
    /** Restores the default budget, or removes a quota. */
    public static final long UNSET = -1;

    public static final long BYTES_MAX = Heap.BYTES_MAX;

    static final Growth NO_GROWTH = new Growth();

    private static final int NAMESPACES_MAX = 1024;
    private static final int MARGIN_DIVISOR = 8;
    private static final long RESERVE_MIN_BYTES = 1 << 20;

    /** One row at most, under key 0. */
    private final Table<Long, Long> setting = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);

    private final Table<String, Long> quotas = new Table<>(Codec.strings(), Codec.longs(), (_, _) -> 0);
    private final Table<Long, Heap> heaps = new Table<>(Codec.longs(), Codec.records(Heap.class), (_, _) -> 0);
    private Heap smallest = new Heap(BYTES_MAX, 0);
    private long smallestPeer;

    Budget(ReplicatedState state) {
        super(state, BudgetCommand.class);
    }

    /** Returns whether the user has set the budget. */
    public boolean isSet() {
        return setting.size() > 0;
    }

    public long configured() {
        Long bytes = setting.get(0L);
        return bytes == null ? Limits.TOTAL_BYTES : bytes;
    }

    /** Returns the lower of the budget and what the smallest voter's heap holds. */
    public long limit() {
        return limitWith(smallest);
    }

    public long limitWith(Heap heap) {
        return Math.max(0, Math.min(configured(), heap.free() - state.overhead()));
    }

    /** Returns what is free below the limit. It may be negative. */
    public long freeBytes() {
        return limit() - state.usedBytes() + state.evictableBytes();
    }

    /** Returns how far the overhead can grow before a heap lowers the limit. */
    public long spareOverhead() {
        return Math.max(0, smallest.free() - state.overhead() - configured());
    }

    /** Returns whether a heap holds the state, apart from what the reserve and the margin admit above its limit. */
    public boolean holds(Heap heap) {
        return namedBytes() - allowedAbove(heap) + state.overhead() <= heap.free();
    }

    /** Returns the part of the state that the reserve and the margin admit above a heap's limit. */
    public long allowedAbove(Heap heap) {
        long margin = heap.capacity() / MARGIN_DIVISOR;
        return state.reservedBytes() + Math.min(margin, smallNamespaces(margin));
    }

    private long namedBytes() {
        return state.usage().total() - state.evictableBytes();
    }

    /** Returns what counts against a namespace's quota. */
    public long bytesOf(String namespace) {
        return state.usage().of(namespace) - state.evictable().of(namespace);
    }

    private long smallNamespaces(long margin) {
        return state.usage().all().keySet().stream()
                .mapToLong(this::bytesOf)
                .filter(bytes -> bytes < margin)
                .sum();
    }

    public Heap smallestHeap() {
        return smallest;
    }

    /** Returns the voter whose heap keeps the limit below the budget, or null. */
    public @Nullable Long limitingVoter() {
        return limit() < configured() ? smallestPeer : null;
    }

    public @Nullable Long quotaOf(String namespace) {
        return quotas.get(namespace);
    }

    public PersistentMap<String, Long> quotas() {
        return quotas.rows();
    }

    public PersistentMap<Long, Heap> heaps() {
        return heaps.rows();
    }

    /** Returns the memory that claims may use above the limit. Deliveries and failures get shares of the same size. */
    public long reserve() {
        return Math.clamp(smallest.capacity() / MARGIN_DIVISOR, RESERVE_MIN_BYTES, Limits.RESERVED_BYTES);
    }

    /** Checks a record that adds {@code ownBytes} to a namespace, and {@code totalBytes} to the whole state. */
    public @Nullable Refusal check(String namespace, long ownBytes, long totalBytes) {
        return check(namespace, ownBytes, totalBytes, NO_GROWTH);
    }

    /** Predicts that check for the state after other records. */
    public @Nullable Refusal check(String namespace, long ownBytes, long totalBytes, Growth ahead) {
        if (ownBytes <= 0) {
            return null;
        }
        Long quota = quotas.get(namespace);
        long used = bytesOf(namespace) + ahead.of(namespace);
        if (quota != null && used + ownBytes > quota) {
            return new Refusal(
                    Refusal.Cause.MEMORY,
                    "namespace " + Checks.quote(namespace) + " uses " + used + " bytes, this needs " + ownBytes
                            + " more, and its quota is " + quota
                            + ". Consume messages, delete keys or raise the quota");
        }
        Refusal full = checkTotal(totalBytes, ahead);
        return full != null && state.has(Feature.BUDGET) && fitsMargin(used, totalBytes, ahead) ? null : full;
    }

    @Nullable
    Refusal checkTotal(long moreBytes, Growth ahead) {
        if (moreBytes <= 0) {
            return null;
        }
        long used = state.usedBytes() - state.evictableBytes() + ahead.charges();
        long limit = limitAfter(ahead);
        if (used + moreBytes <= limit) {
            return null;
        }
        return new Refusal(
                Refusal.Cause.MEMORY,
                "the recipes use " + used + " bytes, this needs " + moreBytes + " more, and the limit is " + limit
                        + (limit == configured()
                                ? ". Consume messages, delete keys or raise the budget"
                                : ", because the heap of voter " + smallestPeer
                                        + " holds no more. Consume messages, delete keys or raise its -Xmx"
                                        + describeHeapSettings()));
    }

    private String describeHeapSettings() {
        return isSet()
                ? ". If its heap has room, raise its zab.recipes.heap-capacity"
                : ". If its application can spare more heap, set the budget with zab budget, or raise the voter's"
                        + " zab.recipes.heap-capacity";
    }

    private long limitAfter(Growth ahead) {
        return ahead.overhead() == 0
                ? limit()
                : limitWith(new Heap(smallest.capacity() - ahead.overhead(), smallest.storeBytes()));
    }

    private boolean fitsMargin(long used, long moreBytes, Growth ahead) {
        long margin = Math.min(configured(), smallest.capacity()) / MARGIN_DIVISOR;
        // Names that have an id before a colon look like thousands of small namespaces.
        boolean crowded = state.usage().all().size() + ahead.namespaces() >= NAMESPACES_MAX;
        if (used + moreBytes > margin / 2 || (crowded && used == 0)) {
            return false;
        }
        long taken = namedBytes() + ahead.named() - limitAfter(ahead);
        if (!crowded) {
            // After a limit was lowered, the large namespaces alone can exceed it by more than the margin.
            taken = Math.min(taken, smallNamespaces(margin) + ahead.named());
        }
        return used + moreBytes <= margin - taken - moreBytes;
    }

    @Override
    protected Result apply(BudgetCommand command) {
        return switch (command) {
            case BudgetCommand.SetBudget(long bytes) -> update(setting, 0L, bytes);
            case BudgetCommand.SetQuota(String namespace, long bytes) -> setQuota(namespace, bytes);
            case BudgetCommand.ReportHeap(Heap heap) -> report(heap);
            case BudgetCommand.ForgetHeap(int peer) -> {
                heaps.remove((long) peer);
                reindex();
                yield Result.TRUE;
            }
        };
    }

    private Result setQuota(String namespace, long bytes) {
        if (!Namespace.nameIn(namespace + ":").equals(namespace)) {
            return Refusal.invalid("the namespace is " + Checks.quote(namespace)
                    + ". Use at most 64 ASCII letters, digits, dots, hyphens and underscores");
        }
        return bytes != UNSET && quotas.size() >= NAMESPACES_MAX && quotaOf(namespace) == null
                ? Refusal.limit("the cluster has " + NAMESPACES_MAX + " quotas, which is the limit. Remove one")
                : update(quotas, namespace, bytes);
    }

    private Result report(Heap heap) {
        Refusal refusal = Checks.first(
                Checks.range("capacity", heap.capacity(), 0, BYTES_MAX),
                Checks.range("storeBytes", heap.storeBytes(), 0, BYTES_MAX));
        if (refusal != null) {
            return refusal;
        }
        heaps.put((long) state.proposer(), heap);
        reindex();
        return Result.TRUE;
    }

    private static <K extends Comparable<K>> Result update(Table<K, Long> table, K key, long bytes) {
        if (bytes == UNSET) {
            return Result.of(table.remove(key) != null);
        }
        Refusal refusal = Checks.range("size", bytes, 0, BYTES_MAX);
        if (refusal != null) {
            return refusal;
        }
        table.put(key, bytes);
        return Result.TRUE;
    }

    @Override
    protected void reindex() {
        smallest = new Heap(BYTES_MAX, 0);
        smallestPeer = 0;
        for (PersistentMap.Node<Long, Heap> row : heaps.rows()) {
            if (row.value().free() < smallest.free()) {
                smallest = row.value();
                smallestPeer = row.key();
            }
        }
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(setting, quotas, heaps);
    }

    @Override
    protected List<Table<?, ?>> chargedTables() {
        return List.of();
    }
}
