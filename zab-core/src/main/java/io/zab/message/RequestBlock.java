package io.zab.message;

import io.zab.Zxid;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Consecutive requests of one peer, already encoded as log records. A follower forwards the block, and the leader
 * copies it into a batch without decoding it.
 *
 * @param count the number of records
 * @param body the encoded records, read-only and at position 0
 */
public record RequestBlock(int count, ByteBuffer body) {
    public RequestBlock {
        body = body.asReadOnlyBuffer();
    }

    /**
     * Validates a block received from another peer. It must be well-formed and contain only registration records, no-op
     * records and transactions of {@code peer}.
     *
     * @throws MalformedBatchException if the block is invalid
     */
    public void check(int peer) {
        if (count < 1) {
            throw new MalformedBatchException("A block of " + count + " requests");
        }
        Records.check(body, count, peer);
    }

    /** Returns the total length of the records in bytes. */
    public int lengthBytes() {
        return body.remaining();
    }

    /** Passes each record to {@code consumer}. The records have placeholder zxids, counted from {@code 0:0}. */
    public void forEach(Consumer<LogRecord> consumer) {
        Records.forEach(body, count, Zxid.NONE, consumer);
    }

    /** Collects requests into a block. Not thread-safe. */
    public static final class Builder {
        private ByteBuffer out;
        private int count;

        /** Creates a builder with an initial capacity of {@code expectedBytes}. */
        public Builder(int expectedBytes) {
            out = ByteBuffer.allocate(Math.max(64, expectedBytes));
        }

        /** Adds one record; {@code payload} is copied. */
        public Builder add(RecordKind kind, int mount, int peer, long incarnation, long sequence, ByteBuffer payload) {
            int size = Records.sizeOf(payload.remaining());
            if (out.remaining() < size) {
                ByteBuffer larger = ByteBuffer.allocate(Math.max(out.capacity() * 2, out.position() + size));
                out = larger.put(out.flip());
            }
            Records.put(out, kind, mount, peer, incarnation, sequence, payload);
            count++;
            return this;
        }

        /** Returns the number of bytes added so far. */
        public int lengthBytes() {
            return out.position();
        }

        /** Returns the number of records added so far. */
        public int count() {
            return count;
        }

        /** Returns the block, which keeps little spare capacity alive. The builder must not be used afterwards. */
        public RequestBlock build() {
            out.flip();
            boolean wasteful = out.capacity() - out.limit() > out.limit() / 8 + 64;
            return new RequestBlock(
                    count, wasteful ? ByteBuffer.allocate(out.limit()).put(out).flip() : out.slice());
        }
    }

    /** Returns the encoded size of a record with a payload of {@code payloadBytes}. */
    public static int sizeOf(int payloadBytes) {
        return Records.sizeOf(payloadBytes);
    }
}
