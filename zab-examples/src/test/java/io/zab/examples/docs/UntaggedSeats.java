package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import java.util.*;

/** The state machine of the tutorial up to 0.11.0, with a single record. Services run copies of it, so never change it. */
class UntaggedSeats implements TypedStateMachine<UntaggedSeats.Book, Integer> {
    record Book(String seat, String guest) {}

    record State(Map<String, String> guests) {}

    private final TreeMap<String, String> guests = new TreeMap<>();

    static Mount<Book, Integer, UntaggedSeats> newMount() {
        return Mount.of(1, "seats", 1, Codec.records(Book.class), new UntaggedSeats()); // id, name, version
    }

    static Mount<Book, Integer, UntaggedSeats> addTo(ZabNodeBuilder builder) {
        var seats = newMount();
        builder.mount(seats);
        return seats;
    }

    @Override
    public Integer apply(Book book, Transaction transaction) {
        String holder = guests.get(book.seat());
        if (holder != null && !holder.equals(book.guest())) {
            throw new CommandRejectedException(book.seat() + " belongs to " + holder);
        }
        guests.put(book.seat(), book.guest());
        return guests.size();
    }

    String list() {
        var first = new StringJoiner(", ", "{", "}"); // a text of all seats could exhaust the heap
        guests.entrySet().stream().limit(100).forEach(seat -> first.add(seat.toString()));
        return first.toString();
    }

    @Override
    public Snapshot snapshot() {
        var copy = new State(new TreeMap<>(guests)); // another thread writes it, while apply continues
        return out -> Codec.records(State.class).write(copy, out);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        guests.clear();
        guests.putAll(Codec.records(State.class).read(in).guests());
    }
}
