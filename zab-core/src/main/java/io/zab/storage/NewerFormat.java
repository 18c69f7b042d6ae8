package io.zab.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Reports data written by a newer version of the library. This is not corruption, so the directory is rejected and left
 * unchanged.
 *
 * <p>Every structure starts with three letters, a format byte and a checksum, and must keep that layout in later
 * formats. From format 2 on, the checksum also covers the letters and the format byte. That distinguishes a newer
 * format from a corrupt format byte.
 */
final class NewerFormat extends IOException {
    private static final long serialVersionUID = 1;

    NewerFormat(String what, int found, int known) {
        super(what + " has format " + found + "; this version reads formats up to " + known
                + ". Start it with the version that wrote it, or a newer one");
    }

    /**
     * Throws if the {@code length} bytes at {@code at} have a newer format than {@code magic}.
     *
     * @param what names the structure in the message
     * @param magic three letters followed by the known format
     */
    static void check(String what, ByteBuffer bytes, int at, int length, int magic) throws NewerFormat {
        int found = bytes.getInt(at);
        if (found >>> 8 != magic >>> 8 || (found & 0xFF) <= (magic & 0xFF)) {
            return;
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(at, Integer.BYTES));
        crc.update(bytes.slice(at + 8, length - 8));
        if (bytes.getInt(at + 4) == (int) crc.getValue()) {
            throw new NewerFormat(what, found & 0xFF, magic & 0xFF);
        }
    }
}
