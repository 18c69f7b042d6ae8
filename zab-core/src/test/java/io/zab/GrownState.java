package io.zab;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** A state with added components and a copying snapshot. Each command is a number of MiB of heap to fill. */
final class GrownState implements TypedStateMachine<Long, Integer> {
    record Item(
            long id,
            String text,
            @Since(2) String note,
            @Since(2) int rank) {}

    record Small(int id, @Since(2) int rank, @Since(2) int size) {}

    record State(
            Map<Long, Item> items,
            List<Small> list,
            Set<Small> set,
            @Since(2) Map<Long, Item> added) {}

    enum Shape {
        EMPTY_FIELDS,
        SMALL_FIELDS,
        DATA_IN_FIELDS,
        DATA_IN_ONE_FIELD,
        DATA_IN_NESTED_FIELDS,
        FEW_LARGE_ENTRIES,
        FEW_LARGE_FIELDS,
        TINY_MAP_ENTRIES,
        TINY_LIST_ELEMENTS,
        TINY_SET_ELEMENTS
    }

    private static final Codec<State> CODEC = Codec.records(State.class);

    private final Shape shape;
    private final Map<Long, Item> items = new TreeMap<>();
    private final List<Small> list = new ArrayList<>();
    private final Set<Small> set = new HashSet<>();

    GrownState(Shape shape) {
        this.shape = shape;
    }

    @Override
    public Integer apply(Long mib, Transaction transaction) {
        int bytes = Math.toIntExact(mib << 20);
        switch (shape) {
            case EMPTY_FIELDS, DATA_IN_ONE_FIELD -> put(bytes / 1136, id -> new Item(id, "t".repeat(1000), "", 0));
            case SMALL_FIELDS -> put(bytes / 1184, id -> new Item(id, "t".repeat(1000), "n" + id, 1));
            case DATA_IN_FIELDS, DATA_IN_NESTED_FIELDS ->
                put(bytes / 1160, id -> new Item(id, "", "n".repeat(1000), 0));
            case FEW_LARGE_ENTRIES -> put(10, id -> new Item(id, "t".repeat(bytes / 10), "", 1));
            case FEW_LARGE_FIELDS -> put(10, id -> new Item(id, "", "n".repeat(bytes / 10), 1));
            case TINY_MAP_ENTRIES -> put(bytes / 144, id -> new Item(id, "t" + id, "", 1));
            case TINY_LIST_ELEMENTS -> IntStream.range(0, bytes / 28).forEach(id -> list.add(new Small(id, 1, 2)));
            case TINY_SET_ELEMENTS -> IntStream.range(0, bytes / 64).forEach(id -> set.add(new Small(id, 1, 2)));
        }
        return contentHash();
    }

    private void put(int count, LongFunction<Item> item) {
        for (long id = 0; id < count; id++) {
            items.put(id, item.apply(id));
        }
    }

    int contentHash() {
        return List.of(items, list, set).hashCode();
    }

    void clear() {
        items.clear();
        list.clear();
        set.clear();
    }

    @Override
    public Snapshot snapshot() {
        Map<Long, Item> copy = new TreeMap<>(items);
        boolean added = shape == Shape.DATA_IN_ONE_FIELD || shape == Shape.DATA_IN_NESTED_FIELDS;
        State state =
                new State(added ? Map.of() : copy, List.copyOf(list), new HashSet<>(set), added ? copy : Map.of());
        return out -> CODEC.write(state, out);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        clear();
        State state = CODEC.read(in);
        items.putAll(state.items());
        items.putAll(state.added());
        list.addAll(state.list());
        set.addAll(state.set());
    }
}
