package io.zab.testkit.internal.fuzz;

import io.zab.message.Batch;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Repairs checksums in mutated inputs, so that they reach the code behind the check. */
public final class Checksums {
    private Checksums() {}

    /** Returns the CRC32C of a range. */
    public static int of(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /** Repairs the batch at {@code at} and returns its length, or returns 0 if its length field is invalid. */
    public static int repairBatch(byte[] bytes, int at) {
        int length = bytes.length - at < Batch.HEADER_BYTES
                ? 0
                : ByteBuffer.wrap(bytes).getInt(at);
        if (length < Batch.HEADER_BYTES || length > bytes.length - at) {
            return 0;
        }
        repair(bytes, at, length, true);
        return length;
    }

    /** Repairs a group header, a copy of a meta slot or a snapshot head, in the way that its format byte requires. */
    public static void repairVersioned(byte[] bytes, int at, int length) {
        repair(bytes, at, length, bytes[at + 3] != 1);
    }

    private static void repair(byte[] bytes, int at, int length, boolean coversFirstInt) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, at, coversFirstInt ? Integer.BYTES : 0);
        crc.update(bytes, at + 8, length - 8);
        ByteBuffer.wrap(bytes).putInt(at + 4, (int) crc.getValue());
    }
}
