package io.zab.examples.docs;

import io.zab.*;
import java.io.*;
import java.util.Map;
import org.pcollections.TreePMap;

/** Moves to one entry at a time from a snapshot that already has a header of added fields. */
class SwitchingSeats implements TypedStateMachine<SwitchingSeats.Command, Integer> {
    sealed interface Command {}

    @Tag(value = 1, since = 2)
    record Seat(String name, String guest, @Since(2) String meal) implements Command {}

    @Tag(value = 2, since = 3)
    record SwitchLayout() implements Command {}

    record State(Map<String, Seat> seats) {}

    private static final Codec<Seat> SEAT = Codec.records(Seat.class);

    TreePMap<String, Seat> seats = TreePMap.empty();
    private boolean switched;

    @Override
    public Integer apply(Command command, Transaction transaction) {
        switch (command) {
            case Seat seat -> seats = seats.plus(seat.name(), seat);
            case SwitchLayout _ -> switched = true;
        }
        return seats.size();
    }

    @Override
    public Snapshot snapshot() {
        var view = seats;
        if (!switched) {
            return out -> Codec.records(State.class).write(new State(view), out);
        }
        return out -> {
            out.writeByte(255); // neither a map nor a header starts with this byte
            out.writeInt(view.size());
            for (Seat seat : view.values()) {
                SEAT.write(seat, out);
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        seats = TreePMap.empty();
        int first = in.readUnsignedByte();
        switched = first == 255;
        if (!switched) {
            var whole = new PushbackInputStream(in);
            whole.unread(first);
            State state = Codec.records(State.class).read(new DataInputStream(whole));
            seats = seats.plusAll(state.seats());
            return;
        }
        for (int left = in.readInt(); left > 0; left--) {
            Seat seat = SEAT.read(in);
            seats = seats.plus(seat.name(), seat);
        }
    }
}
