package io.zab.storage;

import io.zab.Zxid;
import java.nio.ByteBuffer;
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
 * @param generation the log generation; a group of any other generation than the one being read is stale
 * @param number the previous group's number plus one
 * @param metaNumber the meta slot that was current when the group was written, which proves that slot was durable
 * @param bound the last durable zxid before this group, which proves that the log was fsynced up to there
 * @param previous the zxid before the first record
 * @param last the zxid of the last record
 * @param length the total size of the batches in bytes
 * @param batches the number of batches
 */
record GroupHeader(
        long generation, long number, long metaNumber, Zxid bound, Zxid previous, Zxid last, int length, int batches) {
    static final int BYTES = 64;
    private static final int MAGIC = 0x5A414201;
    private static final int ALIGNMENT = 512;

    /** Rounds {@code position} up to the next offset at which a group may start. */
    static long align(long position) {
        return (position + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    /** Writes this header at the current position of {@code out}. */
    void put(ByteBuffer out) {
        int start = out.position();
        out.putInt(MAGIC).putInt(0).putLong(generation).putLong(number).putLong(metaNumber);
        out.putLong(bound.value())
                .putLong(previous.value())
                .putLong(last.value())
                .putInt(length)
                .putInt(batches);
        CRC32C crc = new CRC32C();
        crc.update(out.slice(start + 8, BYTES - 8));
        out.putInt(start + 4, (int) crc.getValue());
    }

    /**
     * Returns the header at {@code offset}, or null if there is no valid header.
     *
     * @throws NewerFormat if a newer version wrote it
     */
    static @Nullable GroupHeader read(byte[] bytes, int offset, int available) throws NewerFormat {
        if (available < BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, BYTES);
        if (in.getInt() != MAGIC) {
            NewerFormat.check("a group in the log", in, offset, BYTES, MAGIC);
            return null;
        }
        int stored = in.getInt();
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset + 8, BYTES - 8);
        if (stored != (int) crc.getValue()) {
            return null;
        }
        if (!isPossible(in.slice(offset, BYTES))) {
            return null;
        }
        return new GroupHeader(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new Zxid(in.getLong()),
                new Zxid(in.getLong()),
                new Zxid(in.getLong()),
                in.getInt(),
                in.getInt());
    }

    /** Whether the zxids are valid and the group holds a record. Readers rely on each group to advance them. */
    private static boolean isPossible(ByteBuffer header) {
        long previous = header.getLong(40);
        return header.getLong(32) >= 0 && previous >= 0 && header.getLong(48) > previous && header.getInt(56) > 0;
    }
}
