package io.zab.message;

import io.zab.Zxid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Builds one {@link Batch} from records and request blocks. Single-use and not thread-safe. */
public final class BatchBuilder {
    private final Zxid previous;
    private final Zxid first;
    private final long leaderTimeMillis;
    private final int leadership;
    private final List<ByteBuffer> bodies = new ArrayList<>();
    private int count;
    private int lengthBytes = Batch.HEADER_BYTES;

    /**
     * Starts an empty batch.
     *
     * @param previous the zxid that precedes the batch in the log
     * @param first the zxid of the first record
     * @param leaderTimeMillis the leader's wall-clock time
     * @param leadership the leader's {@linkplain BootId#leadership() leadership id}
     * @throws IllegalArgumentException if {@code first} cannot follow {@code previous}
     */
    public BatchBuilder(Zxid previous, Zxid first, long leaderTimeMillis, int leadership) {
        if (!previous.isFollowedBy(first)) {
            throw new IllegalArgumentException(first + " cannot follow " + previous);
        }
        this.previous = previous;
        this.first = first;
        this.leaderTimeMillis = leaderTimeMillis;
        this.leadership = leadership;
    }

    /** Adds a record that the leader creates itself. */
    public BatchBuilder add(RecordKind kind, ByteBuffer payload) {
        ByteBuffer body = ByteBuffer.allocate(Records.sizeOf(payload.remaining()));
        Records.put(body, kind, 0, 0, 0, 0, payload);
        return add(new RequestBlock(1, body.flip()));
    }

    /** Adds the requests of a block. Their bytes are copied once, by {@link #build()}. */
    public BatchBuilder add(RequestBlock block) {
        bodies.add(block.body());
        count += block.count();
        lengthBytes += block.lengthBytes();
        return this;
    }

    /** Returns the number of records added so far. */
    public int count() {
        return count;
    }

    /** Returns the current length in bytes, including the header. */
    public int lengthBytes() {
        return lengthBytes;
    }

    /**
     * Encodes the batch.
     *
     * @throws IllegalStateException if no record was added
     */
    public Batch build() {
        if (count == 0) {
            throw new IllegalStateException("A batch holds at least one record");
        }
        return Batch.encode(previous, first, count, leaderTimeMillis, leadership, bodies);
    }
}
