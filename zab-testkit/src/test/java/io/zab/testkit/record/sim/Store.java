package io.zab.testkit.record.sim;

import io.zab.Since;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The simulated record. With the JDK's collections it is also the serial model. */
record Store(
        NavigableMap<Long, Long> numbers,
        NavigableMap<Long, Bag> bags,
        NavigableSet<Long> members,
        @Since(2) NavigableMap<Long, Long> added) {
    /** A value that functions change in place. */
    record Bag(List<Long> items) {
        static Bag of(long item) {
            return new Bag(new ArrayList<>(List.of(item)));
        }

        /** Keeps the latest few, so that the state stays small. */
        boolean add(long item) {
            if (items.size() > 3) {
                items.removeFirst();
            }
            return items.add(item);
        }
    }

    static Store empty() {
        return new Store(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), new TreeMap<>());
    }

    /** Returns a model that shares nothing mutable with this one. */
    Store copy() {
        NavigableMap<Long, Bag> copies = new TreeMap<>();
        bags.forEach((key, bag) -> copies.put(key, new Bag(new ArrayList<>(bag.items()))));
        return new Store(new TreeMap<>(numbers), copies, new TreeSet<>(members), new TreeMap<>(added));
    }
}
