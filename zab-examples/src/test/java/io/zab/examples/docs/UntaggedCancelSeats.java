package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import java.util.*;

/** The release after {@link UntaggedSeats}, whose single record carries the new commands. */
class UntaggedCancelSeats implements TypedStateMachine<UntaggedCancelSeats.Book, Integer> {
    record State(Map<String, String> guests) {}

    private final TreeMap<String, String> guests = new TreeMap<>();

    sealed interface Command {}

    @Tag(value = 1, since = 2)
    record Cancel(String seat) implements Command {}

    record Book(String seat, String guest, @Since(2) Optional<Command> other) {
        Book(String seat, String guest) {
            this(seat, guest, Optional.empty());
        }

        static Book carrying(Command command) {
            return new Book("", "", Optional.of(command));
        }
    }

    static Mount<Book, Integer, UntaggedCancelSeats> newMount() {
        return Mount.of(1, "seats", 2, Codec.records(Book.class), new UntaggedCancelSeats());
    }

    @Override
    public Integer apply(Book book, Transaction transaction) {
        if (book.other().isPresent()) {
            switch (book.other().get()) {
                case Cancel(String seat) -> guests.remove(seat);
            }
            return guests.size();
        }
        String holder = guests.get(book.seat());
        if (holder != null && !holder.equals(book.guest())) {
            throw new CommandRejectedException(book.seat() + " belongs to " + holder);
        }
        guests.put(book.seat(), book.guest());
        return guests.size();
    }

    @Override
    public Snapshot snapshot() {
        var copy = new State(new TreeMap<>(guests));
        return out -> Codec.records(State.class).write(copy, out);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        guests.clear();
        guests.putAll(Codec.records(State.class).read(in).guests());
    }
}
