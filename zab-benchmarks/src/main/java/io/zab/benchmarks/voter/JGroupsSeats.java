package io.zab.benchmarks.voter;

import io.zab.Codec;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.voter.Bookings.Book;
import io.zab.benchmarks.voter.ZabSeats.Seats;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** The seats of {@link Bookings} in a state machine of JGroups-raft, with the method and the codec of zab's state machine. */
final class JGroupsSeats implements StateMachine {
    private static final int FILL_IN_FLIGHT = 1_000;
    private static final Codec<Book> CODEC = Codec.records(Book.class);

    private final Seats seats = new Seats(new TreeMap<>());

    static void fill(RaftHandle handle, int seats) throws Exception {
        for (int first = 0; first < seats; first += FILL_IN_FLIGHT) {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int seat = first; seat < Math.min(seats, first + FILL_IN_FLIGHT); seat++) {
                writes.add(book(handle, new Book(Bookings.seat(seat), Bookings.guest(Bookings.GUEST_BYTES), 0)));
            }
            Waits.get(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
        }
    }

    static CompletableFuture<byte[]> book(RaftHandle handle, Book book) throws Exception {
        byte[] command = CODEC.encode(book);
        return handle.setAsync(command, 0, command.length);
    }

    @Override
    public byte[] apply(byte[] command, int offset, int length, boolean needsResult) throws IOException {
        int read = seats.book(CODEC.decodePayload(ByteBuffer.wrap(command, offset, length)));
        return ByteBuffer.allocate(Integer.BYTES).putInt(read).array();
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
        seats.guests().clear();
        for (int left = in.readInt(); left > 0; left--) {
            seats.guests().put(in.readUTF(), in.readUTF());
        }
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
        out.writeInt(seats.guests().size());
        for (var entry : seats.guests().entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeUTF(entry.getValue());
        }
    }
}
