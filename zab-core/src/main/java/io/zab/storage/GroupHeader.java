package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a group: the batches that were written together and covered by one fsync.
 *
 * <pre>
 *    0 int  "ZAB", format 1            4 int  CRC32C over bytes 8..64
 *    8 long generation                16 long number, from 1 in each generation
 *   24 long number of the meta slot   32 long durable bound before this group
 *   40 long zxid before the first     48 long zxid of the last record
 *   56 int  bytes of all batches      60 int  count of batches
 *   64      the batches, byte for byte, then zeros up to the next multiple of 512
 * </pre>
 *
 * <p>Each group starts on a sector boundary. Writing it therefore cannot tear durable data, and a search for groups
 * after a corrupt region only needs to check those boundaries. Each batch has its own checksum and names the zxid that
 * precedes it.
 *
 * <p>A recycled segment uses format 2, because its stale bytes may imitate a header or a batch. The segment's salt
 * replaces the generation, a checksum over the batches' checksums replaces their count, and the header's
 * checksum also covers bytes 0..4.
 *
 * @param generation the log generation; a group of any other generation than the one being read is stale
 * @param number the previous group's number plus one
 * @param metaNumber the meta slot that was current when the group was written, which proves that slot was durable
 * @param bound the last durable zxid before this group, which proves that the log was fsynced up to there
 * @param previous the zxid before the first record
 * @param last the zxid of the last record
 * @param length the total size of the batches in bytes
 * @param batchCheck the result of {@link #batchCheck(long, List)}
 * @param salt the segment's salt
 */
record GroupHeader(
        long generation,
        long number,
        long metaNumber,
        Zxid bound,
        Zxid previous,
        Zxid last,
        int length,
        int batchCheck,
        long salt) {
    static final int BYTES = 64;

    private static final int MAGIC = 0x5A414201;
    private static final int SALTED_MAGIC = 0x5A414202;
    private static final int ALIGNMENT = 512;

    /** Rounds {@code position} up to the next offset at which a group may start. */
    static long align(long position) {
        return Math.ceilDiv(position, ALIGNMENT) * ALIGNMENT;
    }

    /** Returns the value that ties a header to its batches: their count, or with a salt a checksum. */
    static int batchCheck(long salt, List<Batch> batches) {
        BatchCheck check = new BatchCheck(salt);
        batches.forEach(check::add);
        return check.value();
    }

    /** Computes {@link #batchCheck(long, List)} one batch at a time. */
    static final class BatchCheck {
        private final @Nullable CRC32C crc;
        private int count;

        BatchCheck(long salt) {
            crc = salt == SegmentName.NO_SALT ? null : new CRC32C();
        }

        void add(Batch batch) {
            count++;
            if (crc != null) {
                crc.update(batch.bytes().slice(Integer.BYTES, Integer.BYTES));
            }
        }

        int count() {
            return count;
        }

        int value() {
            return crc == null ? count : (int) crc.getValue();
        }
    }

    /** Writes this header at the current position of {@code out}. */
    void put(ByteBuffer out) {
        int start = out.position();
        boolean salted = salt != SegmentName.NO_SALT;
        out.putInt(salted ? SALTED_MAGIC : MAGIC).putInt(0).putLong(salted ? salt : generation);
        out.putLong(number).putLong(metaNumber).putLong(bound.value());
        out.putLong(previous.value()).putLong(last.value()).putInt(length).putInt(batchCheck);
        out.putInt(start + 4, checksum(out.slice(start, BYTES)));
    }

    private static int checksum(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        if (header.getInt(0) == SALTED_MAGIC) {
            crc.update(header.slice(0, Integer.BYTES));
        }
        crc.update(header.slice(8, BYTES - 8));
        return (int) crc.getValue();
    }

    /**
     * Returns the header at {@code offset}, or null if there is no valid header of the format and salt of that segment.
     *
     * @throws NewerFormat if a newer version wrote it
     */
    static @Nullable GroupHeader read(byte[] bytes, int offset, SegmentName segment) throws NewerFormat {
        ByteBuffer in = ByteBuffer.wrap(bytes).slice(offset, BYTES);
        // This comes first, because stale bytes may also imitate a newer format.
        if (segment.isRecycled() && in.getLong(8) != segment.salt()) {
            return null;
        }
        if (in.getInt(0) != (segment.isRecycled() ? SALTED_MAGIC : MAGIC)) {
            NewerFormat.check("a group in the log", in, 0, BYTES, SALTED_MAGIC);
            return null;
        }
        if (in.getInt(4) != checksum(in) || !isPossible(in)) {
            return null;
        }
        return new GroupHeader(
                segment.isRecycled() ? segment.generation() : in.getLong(8),
                in.getLong(16),
                in.getLong(24),
                new Zxid(in.getLong(32)),
                new Zxid(in.getLong(40)),
                new Zxid(in.getLong(48)),
                in.getInt(56),
                in.getInt(60),
                segment.salt());
    }

    /** Whether the zxids are valid and the group holds a record. Readers rely on each group to advance them. */
    private static boolean isPossible(ByteBuffer header) {
        long previous = header.getLong(40);
        return header.getLong(32) >= 0 && previous >= 0 && header.getLong(48) > previous && header.getInt(56) > 0;
    }
}
