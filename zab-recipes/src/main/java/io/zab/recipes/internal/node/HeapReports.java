package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.Budget;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which heaps limit the cluster, and proposes that to the {@link Budget}.
 *
 * <p>A voter that most voters exceed never brings the limit down to the present state. It reports {@link Heap#TOO_SMALL}
 * instead. Once half of the voters are that small, they lower the limit, because the quorum would not survive their loss.
 */
final class HeapReports {
    enum Verdict {
        UNKNOWN,
        FITS,
        TOO_SMALL
    }

    /** How long a small voter's heap counts while the voter is down. It must outlast a restart. */
    private static final long ABSENCE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A small voter may lower the limit only if that leaves this part of its capacity free for new data. */
    private static final int HEADROOM_DIVISOR = 16;

    private final RecipeNode node;
    private final RecipeProcess process;
    private final Budget budget;
    private final Map<Integer, Long> absentSince = new HashMap<>();
    private volatile Verdict verdict = Verdict.UNKNOWN;
    private boolean proposing;

    HeapReports(RecipeNode node) {
        this.node = node;
        this.process = node.process();
        this.budget = node.state().budget();
    }

    /** Returns what this node has decided about its own heap as a voter. Any thread. */
    Verdict verdict() {
        return verdict;
    }

    /**
     * Call it only while the state is up to date.
     *
     * @param generous this node's heap, with the error of its measurement added
     * @param recordBytes the size of the records. It is reported with the store, but makes no voter too small, because every
     *     voter's heap limits the records
     */
    void update(Heap own, Heap generous, long recordBytes, boolean nearlyFull) {
        if (proposing) {
            return;
        }
        Set<Integer> voters = process.host().voters();
        int self = process.settings().self().value();
        if (voters.contains(self)) {
            Heap reported = budget.heaps().get((long) self);
            // A voter that limits the cluster goes on doing so when the state fills its heap.
            boolean limits = verdict == Verdict.FITS && reported != null && !reported.equals(Heap.TOO_SMALL);
            boolean fits = limits
                    || node.state().footprint() - node.state().evictableBytes()
                            <= own.free() - own.capacity() / HEADROOM_DIVISOR
                    || (budget.limitWith(generous) >= budget.limit() && budget.holds(generous))
                    || isUsual(self, generous.capacity(), voters);
            verdict = fits ? Verdict.FITS : Verdict.TOO_SMALL;
            Heap report = new Heap(own.capacity(), own.storeBytes() + recordBytes);
            if (fits ? isOutdated(reported, report, nearlyFull) : !Heap.TOO_SMALL.equals(reported)) {
                propose(new BudgetCommand.ReportHeap(fits ? report : Heap.TOO_SMALL));
            }
        } else {
            verdict = Verdict.UNKNOWN;
        }
        if (node.isLeading()) {
            forgetAbsent(self, voters);
        } else {
            absentSince.clear();
        }
    }

    private boolean isOutdated(@Nullable Heap reported, Heap own, boolean nearlyFull) {
        return reported == null
                ? nearlyFull || own.free() < 2 * budget.configured()
                : reported.capacity() != own.capacity()
                        || Math.abs(reported.storeBytes() - own.storeBytes())
                                > own.capacity() / HeapMonitor.STORE_STEPS;
    }

    /** Returns whether half of the voters or more, including this peer, have at most this capacity or are too small. */
    private boolean isUsual(int peer, long capacity, Set<Integer> voters) {
        long small = voters.stream()
                .filter(voter -> {
                    Heap heap = budget.heaps().get((long) voter);
                    return voter == peer
                            || (heap != null && (heap.equals(Heap.TOO_SMALL) || heap.capacity() <= capacity));
                })
                .count();
        return 2 * small >= voters.size();
    }

    /** Forgets former voters, and small ones that are down. Release 0.5.0 also reported heaps that do not hold the state. */
    private void forgetAbsent(int self, Set<Integer> voters) {
        long now = process.scheduler().now();
        absentSince
                .keySet()
                .removeIf(peer -> !voters.contains(peer) || process.host().isReachable(peer));
        for (var row : budget.heaps()) {
            int peer = row.key().intValue();
            Heap heap = row.value();
            boolean forgets = !voters.contains(peer);
            if (!forgets
                    && peer != self
                    && !heap.equals(Heap.TOO_SMALL)
                    && !process.host().isReachable(peer)) {
                Heap generous = new Heap(heap.capacity() + heap.capacity() / 32, heap.storeBytes());
                boolean late = now - absentSince.computeIfAbsent(peer, _ -> now) >= ABSENCE_NANOS;
                forgets = (late || !budget.holds(generous)) && !isUsual(peer, generous.capacity(), voters);
            }
            if (forgets) {
                propose(new BudgetCommand.ForgetHeap(peer));
            }
        }
    }

    private void propose(BudgetCommand command) {
        proposing = true;
        process.host()
                .propose(
                        Records.encode(command),
                        MountHost.Lane.CONTROL,
                        process.settings().proposeTimeout(),
                        (_, _) -> proposing = false);
    }
}
