package io.zab.runtime.compare;

import java.io.IOException;
import java.io.OutputStream;

/** Hashes how often each byte occurs in a snapshot, so that the order of a map's entries does not matter (rule C17). Not thread-safe. */
final class UnorderedHash extends OutputStream {
    private static final int JAVA_SERIALIZATION = 0xACED0005;
    private static final int GZIP = 0x1F8B0800;
    private static final int ZIP = 0x504B0304;
    private static final int ZSTD = 0x28B52FFD;
    private static final int LZ4 = 0x04224D18;

    /** The header of zlib has only two bytes, which any large snapshot contains somewhere. */
    private static final int ZLIB_OFFSET_MAX = 64;

    private final long[] counts = new long[256];
    private long length;
    private int lastFour;
    private boolean opaque;

    @Override
    public void write(int value) {
        counts[value & 0xFF]++;
        lastFour = lastFour << 8 | (value & 0xFF);
        opaque |= isHeader(lastFour) || (length++ < ZLIB_OFFSET_MAX && isZlibHeader(lastFour & 0xFFFF));
    }

    private static boolean isHeader(int bytes) {
        return bytes == JAVA_SERIALIZATION || bytes == GZIP || bytes == ZIP || bytes == ZSTD || bytes == LZ4;
    }

    private static boolean isZlibHeader(int bytes) {
        return bytes == 0x7801 || bytes == 0x785E || bytes == 0x789C || bytes == 0x78DA;
    }

    /** Returns whether the snapshot may be compressed or serialized. Another order or identity of objects then changes the bytes themselves. */
    boolean isOpaque() {
        return opaque;
    }

    /** All versions of zab must agree on the result. */
    long value() throws IOException {
        return StateHash.of(
                out -> {
                    for (long count : counts) {
                        out.writeLong(count);
                    }
                },
                () -> {});
    }
}
