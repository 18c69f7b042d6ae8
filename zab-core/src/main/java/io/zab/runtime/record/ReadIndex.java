package io.zab.runtime.record;

import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Tree;
import io.zab.record.view.ReadObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the waiters whose conditions have read something that has changed. One thread uses it. */
final class ReadIndex<W> {
    /** @param key null for the whole map */
    private record Target(int map, @Nullable Key key) {}

    /** What one run of a condition has read. The monitor serves its parallel streams. */
    static final class Reads implements ReadObserver {
        /** Further keys count as scans, which bounds the index. */
        private static final int TARGETS_MAX = 256;

        private final Set<Target> targets = new HashSet<>();
        private volatile boolean closed;
        private volatile boolean revoked;

        @Override
        public void onKey(int map, Key key) {
            note(map, key);
        }

        @Override
        public void onScan(int map) {
            note(map, null);
        }

        private void note(int map, @Nullable Key key) {
            if (revoked) {
                throw new IllegalStateException("A map was used after the deadline of its condition had passed");
            } else if (!closed) {
                synchronized (this) {
                    if (!closed) {
                        targets.add(new Target(map, targets.size() < TARGETS_MAX ? key : null));
                    }
                }
            }
        }

        /** Makes the maps refuse every further use. Any thread. */
        void revoke() {
            revoked = true;
        }

        /** The condition's result may still use the maps. */
        synchronized void close() {
            closed = true;
        }
    }

    private final Map<W, Reads> byWaiter = new HashMap<>();
    private final Map<Target, Set<W>> byTarget = new HashMap<>();

    /** The number of targets in each map that has any. */
    private final Map<Integer, Integer> maps = new HashMap<>();

    boolean isEmpty() {
        return byWaiter.isEmpty();
    }

    void add(W waiter, Reads reads) {
        byWaiter.put(waiter, reads);
        for (Target target : reads.targets) {
            byTarget.computeIfAbsent(target, _ -> new LinkedHashSet<>()).add(waiter);
            maps.merge(target.map(), 1, Integer::sum);
        }
    }

    void remove(W waiter) {
        Reads reads = byWaiter.remove(waiter);
        for (Target target : reads == null ? Set.<Target>of() : reads.targets) {
            byTarget.computeIfPresent(
                    target, (_, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
            maps.computeIfPresent(target.map(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    Set<W> affectedBy(RecordState before, RecordState after) {
        Set<W> affected = new LinkedHashSet<>();
        for (int map : maps.keySet()) {
            boolean changed = false;
            Tree old = before.table(map).entries();
            for (Tree.Difference difference : old.differences(after.table(map).entries(), null, null)) {
                changed = true;
                affected.addAll(byTarget.getOrDefault(new Target(map, difference.key()), Set.of()));
            }
            if (changed) {
                affected.addAll(byTarget.getOrDefault(new Target(map, null), Set.of()));
            }
        }
        return affected;
    }
}
