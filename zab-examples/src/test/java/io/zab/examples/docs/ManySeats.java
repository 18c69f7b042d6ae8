package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import org.pcollections.TreePMap;

class ManySeats implements TypedStateMachine<ManySeats.Command, Integer> {
    sealed interface Command {} // lets a later release add commands

    @Tag(1)
    record Book(String seat, String guest) implements Command {}

    record Seat(String name, String guest) {}

    private static final Codec<Seat> SEAT = Codec.records(Seat.class);

    private TreePMap<String, Seat> seats = TreePMap.empty();

    static Mount<Command, Integer, ManySeats> newMount() {
        return Mount.of(1, "seats", 1, Codec.records(Command.class), new ManySeats());
    }

    @Override
    public Integer apply(Command command, Transaction transaction) {
        return switch (command) {
            case Book book -> book(book);
        };
    }

    private int book(Book book) {
        Seat taken = seats.get(book.seat());
        if (taken != null && !taken.guest().equals(book.guest())) {
            throw new CommandRejectedException(book.seat() + " belongs to " + taken.guest());
        }
        seats = seats.plus(book.seat(), new Seat(book.seat(), book.guest()));
        return seats.size();
    }

    TreePMap<String, Seat> seats() {
        return seats; // immutable, so a read may return it
    }

    @Override
    public Snapshot snapshot() {
        var view = seats; // read the field now, because apply continues while the lambda runs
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

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.ofSnapshot(2); // sorted, but in another order than version 1
    }
}
