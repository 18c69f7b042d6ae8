package io.zab.protocol;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads that wait for the application to reach their read index. Used by the runtime's apply thread and by the
 * simulator. Not thread-safe.
 *
 * @param <R> the type that represents a read
 */
public final class PendingReads<R> {
    private final TreeMap<Zxid, List<R>> byPoint = new TreeMap<>();

    /** Adds a read that may run once {@code point} is applied. */
    public void add(Zxid point, R read) {
        byPoint.computeIfAbsent(point, _ -> new ArrayList<>()).add(read);
    }

    /** Removes and runs all reads whose point is at most {@code applied}, ordered by point and then by arrival. */
    public void runThrough(Zxid applied, Consumer<R> run) {
        while (!byPoint.isEmpty() && !byPoint.firstKey().isAfter(applied)) {
            Map.Entry<Zxid, List<R>> first = byPoint.pollFirstEntry();
            first.getValue().forEach(run);
        }
    }

    /** Removes abandoned reads, whose points may never be applied, and passes each to {@code dropped}. */
    public void removeIf(Predicate<? super R> over, Consumer<? super R> dropped) {
        byPoint.values().removeIf(reads -> {
            reads.removeIf(read -> {
                boolean drop = over.test(read);
                if (drop) {
                    dropped.accept(read);
                }
                return drop;
            });
            return reads.isEmpty();
        });
    }

    /** Returns whether no read is waiting. */
    public boolean isEmpty() {
        return byPoint.isEmpty();
    }
}
