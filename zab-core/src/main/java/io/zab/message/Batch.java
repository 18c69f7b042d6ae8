package io.zab.message;

import io.zab.Zxid;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Consecutive records of one epoch, encoded once. The same bytes are used in memory, on the wire and in the log.
 * Histories end and diverge only at batch boundaries, and snapshots are taken only there.
 *
 * <pre>
 *    0 int  length of the whole batch        4 int  CRC32C over bytes 0..3 and 8..length
 *    8 long previous zxid                   16 long first zxid
 *   24 int  count of records                28 long the leader's wall clock, milliseconds
 *   36 int  leadership                      40      the records ({@link Records})
 * </pre>
 *
 * <p>The leadership id identifies the process that led the epoch (see {@link BootId#leadership()}). If data directories
 * are restored from older copies, an epoch can be led twice. The two histories then share zxids but have different
 * leadership ids.
 *
 * <p>A batch is immutable and thread-safe. Only {@link #compact()} copies its bytes.
 */
public final class Batch {
    /** The length of the batch header in bytes. */
    public static final int HEADER_BYTES = 40;

    private final byte[] bytes;
    private final int offset;
    private final int length;
    // Decoded once, because these fields are read often.
    private final Zxid previous;
    private final Zxid first;
    private final Zxid last;
    private final int count;

    private Batch(byte[] bytes, int offset, int length, Zxid previous, Zxid first, int count) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
        this.previous = previous;
        this.first = first;
        this.last = first.plus(count - 1L);
        this.count = count;
    }

    /**
     * Validates and wraps the batch that starts at {@code offset}.
     *
     * @param bytes the encoded batch; the array is not copied and must not change afterwards
     * @param offset the index of the batch's first byte
     * @param available the most bytes that the batch may occupy
     * @return the batch
     * @throws MalformedBatchException if the batch is truncated, corrupt or structurally invalid
     */
    public static Batch read(byte[] bytes, int offset, int available) {
        if (available < HEADER_BYTES) {
            throw new MalformedBatchException("A batch of " + available + " bytes is shorter than its header");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, available).slice();
        int length = in.getInt(0);
        if (length < HEADER_BYTES || length > available) {
            throw new MalformedBatchException(
                    "A batch claims " + length + " bytes where " + available + " are available");
        }
        int stored = in.getInt(4);
        int computed = checksum(bytes, offset, length);
        if (stored != computed) {
            throw new MalformedBatchException(
                    String.format(Locale.ROOT, "A batch has checksum %08x stored and %08x computed", stored, computed));
        }
        int count = in.getInt(24);
        if (in.getLong(8) < 0 || in.getLong(16) < 0 || count < 1) {
            throw new MalformedBatchException("A batch of " + count + " records from " + in.getLong(16) + " after "
                    + in.getLong(8) + " is invalid");
        }
        Zxid previous = new Zxid(in.getLong(8));
        Zxid first = new Zxid(in.getLong(16));
        if (!previous.isFollowedBy(first) || first.counter() + (long) count - 1 > Zxid.MAX_COUNTER) {
            throw new MalformedBatchException(count + " records from " + first + " cannot follow " + previous);
        }
        Batch batch = new Batch(bytes, offset, length, previous, first, count);
        Records.check(batch.body(), count);
        if ((first.counter() == 0) != (batch.kind() == RecordKind.EPOCH)) {
            throw new MalformedBatchException("A record of kind " + batch.kind() + " is not allowed at " + first);
        }
        return batch;
    }

    /** Encodes a batch from the {@code count} encoded records in {@code bodies}. Used by {@link BatchBuilder}. */
    static Batch encode(
            Zxid previous, Zxid first, int count, long leaderTimeMillis, int leadership, Iterable<ByteBuffer> bodies) {
        int length = HEADER_BYTES;
        for (ByteBuffer body : bodies) {
            length += body.remaining();
        }
        byte[] bytes = new byte[length];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.putInt(length).putInt(0).putLong(previous.value()).putLong(first.value());
        out.putInt(count).putLong(leaderTimeMillis).putInt(leadership);
        for (ByteBuffer body : bodies) {
            out.put(body.duplicate());
        }
        out.putInt(4, checksum(bytes, 0, length));
        return new Batch(bytes, 0, length, previous, first, count);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, 4);
        crc.update(bytes, offset + 8, length - 8);
        return (int) crc.getValue();
    }

    private long longAt(int position) {
        return ByteBuffer.wrap(bytes, offset, length).slice().getLong(position);
    }

    private ByteBuffer body() {
        return ByteBuffer.wrap(bytes, offset + HEADER_BYTES, length - HEADER_BYTES)
                .slice();
    }

    /** Returns an equal batch that keeps no other bytes alive. It is a copy if this one is part of a larger array. */
    public Batch compact() {
        return bytes.length == length
                ? this
                : new Batch(Arrays.copyOfRange(bytes, offset, offset + length), 0, length, previous, first, count);
    }

    /** Returns the zxid of the record that precedes this batch in the log. */
    public Zxid previous() {
        return previous;
    }

    /** Returns the zxid of the first record. */
    public Zxid first() {
        return first;
    }

    /** Returns the zxid of the last record. */
    public Zxid last() {
        return last;
    }

    /** Returns the epoch of the records. */
    public long epoch() {
        return first.epoch();
    }

    /** Returns the number of records, at least one. */
    public int count() {
        return count;
    }

    /**
     * Returns the leader's wall-clock time when it created the batch, in milliseconds since 1970. State machines can
     * use it as a deterministic clock.
     */
    public long leaderTimeMillis() {
        return longAt(28);
    }

    /** Returns the leadership id of the process that led the epoch, or 0 if it is unknown. */
    public int leadership() {
        return ByteBuffer.wrap(bytes, offset, length).slice().getInt(36);
    }

    /** Returns the length in bytes, including the header. */
    public int lengthBytes() {
        return length;
    }

    /** Returns a read-only view of the encoded batch, at position 0. */
    public ByteBuffer bytes() {
        return ByteBuffer.wrap(bytes, offset, length).slice().asReadOnlyBuffer();
    }

    /** Passes each record to {@code consumer} in order. Payloads are views of this batch's bytes. */
    public void forEach(Consumer<LogRecord> consumer) {
        Records.forEach(body(), count(), first(), consumer);
    }

    /** Returns the kind of the first record. A batch of several records contains only requests. */
    public RecordKind kind() {
        return RecordKind.of(bytes[offset + HEADER_BYTES]);
    }

    /** Returns a read-only view of the first record's payload. */
    public ByteBuffer firstPayload() {
        ByteBuffer body = body();
        int payloadBytes = body.getInt(Records.HEADER_BYTES - Integer.BYTES);
        return body.slice(Records.HEADER_BYTES, payloadBytes).asReadOnlyBuffer();
    }

    /** Returns whether any record is for a mount other than the application's state machine. */
    public boolean usesMounts() {
        return Records.anyForMount(body());
    }

    /** Two batches are equal if their bytes are equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Batch batch && bytes().equals(batch.bytes());
    }

    @Override
    public int hashCode() {
        return Long.hashCode(first().value()) * 31
                + ByteBuffer.wrap(bytes, offset, length).slice().getInt(4);
    }

    @Override
    public String toString() {
        return "[" + first() + (count() == 1 ? "" : ".." + last()) + "]";
    }
}
