package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import java.util.TreeMap;

class Seats implements TypedStateMachine<Seats.Book, Integer> {
    record Book(String seat, String guest) {}

    private final TreeMap<String, String> guests = new TreeMap<>();

    static Mount<Book, Integer, Seats> addTo(ZabNodeBuilder builder) {
        var seats = Mount.of(1, "seats", 1, Codec.records(Book.class), new Seats()); // id, name, version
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
        return guests.toString();
    }

    @Override
    public Snapshot snapshot() {
        var copy = new TreeMap<>(guests); // another thread writes it, while apply continues
        return out -> {
            out.writeInt(copy.size());
            for (var entry : copy.entrySet()) {
                Codec.strings().write(entry.getKey(), out);
                Codec.strings().write(entry.getValue(), out);
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        guests.clear();
        for (int left = in.readInt(); left > 0; left--) {
            guests.put(Codec.strings().read(in), Codec.strings().read(in));
        }
    }
}
