package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import java.util.*;

/** The release after {@link Seats}, which adds a command. */
class CancelSeats implements TypedStateMachine<CancelSeats.Command, Integer> {
    sealed interface Command {}

    @Tag(1)
    record Book(String seat, String guest) implements Command {}

    @Tag(value = 2, since = 2)
    record Cancel(String seat) implements Command {}

    record State(Map<String, String> guests) {}

    private final TreeMap<String, String> guests = new TreeMap<>();

    static Mount<Command, Integer, CancelSeats> newMount() {
        return Mount.of(1, "seats", 2, Codec.records(Command.class), new CancelSeats());
    }

    @Override
    public Integer apply(Command command, Transaction transaction) {
        if (command instanceof Cancel cancel) {
            guests.remove(cancel.seat());
            return guests.size();
        }
        Book book = (Book) command;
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
