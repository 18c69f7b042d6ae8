package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import org.pcollections.TreePMap;

/** The release after {@link ManySeats}, which adds a field. */
class MealSeats implements TypedStateMachine<MealSeats.Command, Integer> {
    sealed interface Command {} // lets a later release add commands

    @Tag(1)
    record Book(String seat, String guest, @Since(2) String meal) implements Command {}

    record Seat(String name, String guest, @Since(2) String meal) {}

    private static final Codec<Seat> SEAT = Codec.records(Seat.class);

    private TreePMap<String, Seat> seats = TreePMap.empty();

    static Mount<Command, Integer, MealSeats> newMount() {
        return Mount.of(1, "seats", 2, Codec.records(Command.class), new MealSeats());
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
        seats = seats.plus(book.seat(), new Seat(book.seat(), book.guest(), book.meal()));
        return seats.size();
    }

    TreePMap<String, Seat> seats() {
        return seats;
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

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.ofSnapshot(2);
    }
}
