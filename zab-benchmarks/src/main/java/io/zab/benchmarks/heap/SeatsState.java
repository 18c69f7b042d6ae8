package io.zab.benchmarks.heap;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.pcollections.TreePMap;

/** The manual's two state machines for a map of seats. A command books a range of seats, and returns the size of the map. */
abstract class SeatsState implements TypedStateMachine<SeatsState.Book, Integer> {
    /** @param guest the number of the first seat's guest */
    record Book(int first, int count, int guest) {
        void forEach(BiConsumer<String, String> put) {
            for (int i = 0; i < count; i++) {
                put.accept("seat-" + (first + i), "guest-" + (guest + i));
            }
        }
    }

    record State(Map<String, String> guests) {}

    record Seat(String name, String guest) {}

    abstract void put(String seat, String guest);

    abstract int size();

    @Override
    public Integer apply(Book book, Transaction transaction) {
        book.forEach(this::put);
        return size();
    }

    static final class Copying extends SeatsState {
        private final TreeMap<String, String> guests = new TreeMap<>();

        @Override
        void put(String seat, String guest) {
            guests.put(seat, guest);
        }

        @Override
        int size() {
            return guests.size();
        }

        @Override
        public Snapshot snapshot() {
            State copy = new State(new TreeMap<>(guests));
            return out -> Codec.records(State.class).write(copy, out);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            guests.clear();
            guests.putAll(Codec.records(State.class).read(in).guests());
        }
    }

    static final class Immutable extends SeatsState {
        private static final Codec<Seat> SEAT = Codec.records(Seat.class);

        private TreePMap<String, Seat> seats = TreePMap.empty();

        @Override
        void put(String seat, String guest) {
            seats = seats.plus(seat, new Seat(seat, guest));
        }

        @Override
        int size() {
            return seats.size();
        }

        @Override
        public Snapshot snapshot() {
            var view = seats;
            return out -> {
                out.writeInt(view.size());
                for (Seat seat : view.values()) {
                    SEAT.write(seat, out);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            seats = TreePMap.empty();
            for (int left = in.readInt(); left > 0; left--) {
                Seat seat = SEAT.read(in);
                seats = seats.plus(seat.name(), seat);
            }
        }
    }
}
