package io.zab.benchmarks.transactions.workloads;

import io.zab.Tag;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/** Inserts in the order of time. One transaction in a thousand counts and deletes all entries that are older than half a second. */
public final class Expiry extends Workload<Expiry.State, Expiry.Request> {
    private static final int TRANSACTIONS_PER_EXPIRY = 1_000;
    private static final long LIFETIME_MILLIS = 500;
    private static final int TEXT_LENGTH = 100;

    record Key(long millis, long id) {}

    record State(NavigableMap<Key, String> sessions) {}

    sealed interface Request {}

    @Tag(1)
    record Insert(Key key, String text) implements Request {}

    @Tag(2)
    record Expire(long beforeMillis) implements Request {}

    public Expiry() {
        super(State.class, Request.class, 1);
    }

    @Override
    public State empty() {
        return new State(new TreeMap<>(Comparator.comparingLong(Key::millis).thenComparingLong(Key::id)));
    }

    @Override
    void fill(State state) {}

    @Override
    public Request next(RandomGenerator random, int node) {
        long now = System.currentTimeMillis();
        return random.nextInt(TRANSACTIONS_PER_EXPIRY) == 0
                ? new Expire(now - LIFETIME_MILLIS)
                : new Insert(new Key(now, random.nextLong()), Inputs.text(random, TEXT_LENGTH));
    }

    /** Returns the change of the map's size. */
    @Override
    public long apply(State state, Request request) {
        return switch (request) {
            case Insert(Key key, String text) -> state.sessions.put(key, text) == null ? 1 : 0;
            case Expire(long beforeMillis) -> {
                SortedMap<Key, String> expired = state.sessions.headMap(new Key(beforeMillis, Long.MIN_VALUE));
                int count = expired.size();
                expired.clear();
                yield -count;
            }
        };
    }

    @Override
    public void count(Request request, long result, AtomicLongArray counters) {
        counters.addAndGet(0, result);
    }

    @Override
    public void check(State state, long[] counters) {
        requireEqual("The number of entries", state.sessions.size(), counters[0]);
    }
}
