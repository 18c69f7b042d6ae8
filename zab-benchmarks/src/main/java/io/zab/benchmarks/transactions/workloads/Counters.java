package io.zab.benchmarks.transactions.workloads;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/** Counters under keys with a common prefix. Each transaction reads a random one, or else each increments one. */
public final class Counters extends Workload<Counters.State, Counters.Access> {
    record State(NavigableMap<String, Long> values) {}

    record Access(String key) {}

    private final int keys;
    private final String prefix;
    private final boolean readOnly;

    private Counters(int keys, int prefixLength, boolean readOnly) {
        super(State.class, Access.class, 1);
        this.keys = keys;
        this.readOnly = readOnly;
        prefix = "k".repeat(prefixLength);
    }

    public static Counters reads(int keys) {
        return new Counters(keys, 1, true);
    }

    public static Counters increments(int keys, int prefixLength) {
        return new Counters(keys, prefixLength, false);
    }

    @Override
    public State empty() {
        return new State(new TreeMap<>());
    }

    @Override
    void fill(State state) {
        for (int key = 0; key < keys; key++) {
            state.values.put(prefix + key, 1L);
        }
    }

    @Override
    public Access next(RandomGenerator random, int node) {
        return new Access(prefix + random.nextInt(keys));
    }

    @Override
    public boolean isReadOnly(Access access) {
        return readOnly;
    }

    @Override
    public long apply(State state, Access access) {
        return readOnly ? get(state.values, access.key) : state.values.merge(access.key, 1L, Long::sum);
    }

    @Override
    public void count(Access access, long result, AtomicLongArray counters) {
        if (readOnly) {
            requireEqual("A counter", result, 1);
        } else {
            counters.incrementAndGet(0);
        }
    }

    @Override
    public void check(State state, long[] counters) {
        requireEqual(
                "The sum of the counters",
                state.values.values().stream().mapToLong(Long::longValue).sum(),
                keys + counters[0]);
    }
}
