package io.zab.testkit;

import static io.zab.testkit.IndexedSeats.difference;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableTable;
import io.vavr.collection.HashMap;
import io.vavr.collection.TreeMap;
import io.vavr.collection.Vector;
import io.zab.testkit.IndexedSeats.Restore;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scala.collection.immutable.ArraySeq;
import scala.collection.immutable.ListMap;
import scala.collection.immutable.ListSet;
import scala.jdk.javaapi.CollectionConverters;

/** Checks which elements of a library's collection, and which of their fields, count as replicated state. */
class CollectionElementsTest {
    static final class Account {
        final String id;
        long balance;
        String owner;
        transient String label;

        Account(long balance, String owner, String label) {
            this.id = "savings";
            this.balance = balance;
            this.owner = owner;
            this.label = label;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Account account && account.id.equals(id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }
    }

    interface OnSale {
        void sold(long seat);
    }

    abstract static class SeatListener {}

    interface Numbered {
        long number();
    }

    interface Writable {
        void writeTo(DataOutput out) throws IOException;
    }

    static final class Refresh implements Runnable {
        @Override
        public void run() {}
    }

    static final class Display implements OnSale {
        long last;

        @Override
        public void sold(long seat) {
            last = seat;
        }
    }

    record Job(long seat) implements Runnable {
        @Override
        public void run() {}
    }

    static final class Booking implements Comparable<Booking>, AutoCloseable, Numbered, Writable {
        long number;

        @Override
        public int compareTo(Booking other) {
            return Long.compare(number, other.number);
        }

        @Override
        public long number() {
            return number;
        }

        @Override
        public void writeTo(DataOutput out) throws IOException {
            out.writeLong(number);
        }

        @Override
        public void close() {}
    }

    static List<Function<Object, Object>> holders() {
        return List.of(
                List::of,
                it -> HashMap.of(1, it),
                it -> TreeMap.of(1, it),
                it -> Vector.of(it),
                it -> ImmutableTable.of(1, 1, it),
                it -> ImmutableListMultimap.of(1, it));
    }

    private static String restoredAs(Object before, Object after) {
        return difference(all -> all.isEmpty() ? after : before, Restore.LOSES_ALL);
    }

    private static String lostFromMultimap(Object element) {
        return restoredAs(ImmutableListMultimap.of(1, element), ImmutableListMultimap.of());
    }

    @ParameterizedTest
    @MethodSource("holders")
    void reportsLostFieldThatEqualsIgnoresUnlessItIsTransient(Function<Object, Object> holder) {
        Object before = holder.apply(new Account(5, "Ann", "cached"));
        assertThat(restoredAs(before, holder.apply(new Account(0, "Ann", "cached"))))
                .contains("balance");
        assertThat(restoredAs(before, holder.apply(new Account(5, null, "cached"))))
                .contains("owner");
        assertThat(restoredAs(before, holder.apply(new Account(5, "Ann", null))))
                .isNull();
    }

    @Test
    void acceptsLostListenersThatAreInstancesOfClasses() {
        assertThat(restoredAs(HashMap.of(1, new Refresh()), HashMap.empty())).isNull();
        assertThat(lostFromMultimap(new Refresh())).isNull();
        assertThat(lostFromMultimap(new Display())).isNull();
        assertThat(lostFromMultimap(new SeatListener() {})).isNull();
    }

    @Test
    void reportsLostDataThatImplementsAnInterfaceWithOneMethod() {
        assertThat(lostFromMultimap(new Job(1))).startsWith("this.index");
        assertThat(lostFromMultimap(new Booking())).startsWith("this.index");
    }

    static List<Function<Object, Object>> scalaHolders() {
        return List.of(
                it -> CollectionConverters.asScala(List.of(it)),
                it -> CollectionConverters.asScala(List.of(it)).toVector(),
                it -> ArraySeq.unsafeWrapArray(new Object[] {it}),
                it -> new ListMap<Integer, Object>().updated(1, it),
                it -> new ListSet<Object>().incl(it));
    }

    @ParameterizedTest
    @MethodSource("scalaHolders")
    void reportsLostFieldOfATaskInAScalaCollection(Function<Object, Object> holder) {
        Display before = new Display();
        Display after = new Display();
        before.sold(7);
        assertThat(restoredAs(holder.apply(before), holder.apply(after))).startsWith("this.index");

        after.sold(7);
        assertThat(restoredAs(holder.apply(before), holder.apply(after))).isNull();
    }

    @Test
    void reportsLostTaskInATableOrALinkedList() {
        assertThat(restoredAs(ImmutableTable.of(1, 1, new Refresh()), ImmutableTable.of()))
                .startsWith("this.index");
        assertThat(restoredAs(io.vavr.collection.List.of(new Refresh()), io.vavr.collection.List.empty()))
                .startsWith("this.index");
    }
}
