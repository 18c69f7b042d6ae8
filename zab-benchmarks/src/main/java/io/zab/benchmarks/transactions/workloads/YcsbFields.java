package io.zab.benchmarks.transactions.workloads;

import io.zab.benchmarks.transactions.workloads.Ycsb.Read;
import io.zab.benchmarks.transactions.workloads.Ycsb.Request;
import io.zab.benchmarks.transactions.workloads.Ycsb.Update;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/** {@link Ycsb} with a key for each field, so that an update is one put that reads nothing and never conflicts. */
final class YcsbFields extends Workload<YcsbFields.State, Request> {
    record Key(String row, int field) {
        Key(int row, int field) {
            this(Ycsb.key(row), field);
        }
    }

    record State(NavigableMap<Key, String> fields) {}

    private final Ycsb ycsb;

    YcsbFields(Ycsb ycsb) {
        super(State.class, Request.class, ycsb.rows * Ycsb.FIELDS);
        this.ycsb = ycsb;
    }

    static void fetch(State state, Request request, Reads reads) {
        if (request instanceof Read(int row)) {
            reads.range(state.fields, new Key(row, 0), new Key(row, Ycsb.FIELDS));
        }
    }

    @Override
    public State empty() {
        return new State(new TreeMap<>(Comparator.comparing(Key::row).thenComparingInt(Key::field)));
    }

    @Override
    void fill(State state) {
        for (int row = 0; row < ycsb.rows; row++) {
            for (int field = 0; field < Ycsb.FIELDS; field++) {
                state.fields.put(new Key(row, field), Ycsb.initialValue(row, field));
            }
        }
    }

    @Override
    public Request next(RandomGenerator random, int node) {
        return ycsb.next(random, node);
    }

    @Override
    public boolean isReadOnly(Request request) {
        return ycsb.isReadOnly(request);
    }

    @Override
    public long apply(State state, Request request) {
        return switch (request) {
            case Read(int row) ->
                state.fields.subMap(new Key(row, 0), new Key(row, Ycsb.FIELDS)).values().stream()
                        .mapToLong(Ycsb::numberOf)
                        .sum();
            case Update(int row, int field, String value) -> {
                state.fields.put(new Key(row, field), value);
                yield 0;
            }
        };
    }

    @Override
    public void count(Request request, long result, AtomicLongArray counters) {
        ycsb.count(request, result, counters);
    }

    @Override
    public void check(State state, long[] counters) {
        requireEqual("The number of fields", state.fields.size(), counters.length);
        for (int row = 0; row < ycsb.rows; row++) {
            for (int field = 0; field < Ycsb.FIELDS; field++) {
                Ycsb.checkField(row, field, get(state.fields, new Key(row, field)), counters);
            }
        }
    }
}
