package io.zab.examples.tools.demo;

import io.zab.Zxid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Records the outcome of every write as its client saw it. Keys are unique, and each value equals its key. Thread-safe.
 */
final class Ledger {
    private final LongAdder writes = new LongAdder();
    private final LongAdder sentElsewhere = new LongAdder();
    private final LongAdder refusedWithoutKill = new LongAdder();
    private final Map<String, Zxid> acknowledged = new ConcurrentHashMap<>();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final Map<String, Unknown> unknown = new ConcurrentHashMap<>();

    void acknowledged(String key, Zxid zxid) {
        writes.increment();
        acknowledged.put(key, zxid);
    }

    /** Records a write that a node reported as not applied. That is no failure while the node restarts after a kill. */
    void refused(String key, boolean afterKill) {
        writes.increment();
        refused.add(key);
        if (!afterKill) {
            refusedWithoutKill.increment();
        }
    }

    /** Records a write that a closing node rejected and that is retried on another node with the same key. */
    void sentElsewhere() {
        writes.increment();
        sentElsewhere.increment();
    }

    /** Records a write with an unknown outcome, which is acceptable only if its node was killed. */
    void unknown(Unknown write) {
        writes.increment();
        unknown.put(write.key(), write);
    }

    long writes() {
        return writes.sum();
    }

    long sentElsewhereCount() {
        return sentElsewhere.sum();
    }

    /** Returns the number of failed writes, excluding those retried on another node or explained by a kill. */
    int failed() {
        return refusedWithoutKill.intValue() + unknowns().notKilled().size();
    }

    Map<String, Zxid> acknowledged() {
        return acknowledged;
    }

    Set<String> refused() {
        return refused;
    }

    boolean isUnknown(String key) {
        return unknown.containsKey(key);
    }

    Unknowns unknowns() {
        return new Unknowns(List.copyOf(unknown.values()));
    }
}
