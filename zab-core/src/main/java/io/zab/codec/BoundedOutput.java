package io.zab.codec;

import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** An output whose buffer grows only up to a limit. It then spills its bytes to a target, or only measures them. */
final class BoundedOutput extends ByteOutput {
    /** A buffer of this size holds the marker and any number or short string, so the first spill shows the whole marker. */
    static final int LEAST_LIMIT = 128;

    private static final int STREAM_BYTES = 16 << 10;

    private final int limit;
    private final @Nullable DataOutput target;
    private long spilled;
    private boolean spilledMarker;
    private @Nullable CRC32C checksum;

    /** Keeps up to {@code limit} bytes, and only measures a longer value. */
    BoundedOutput(byte[] buffer, int limit) {
        super(buffer);
        this.limit = limit;
        target = null;
    }

    /** Passes all bytes on to the target, or only measures them if that is null. */
    BoundedOutput(@Nullable DataOutput target) {
        super(STREAM_BYTES);
        limit = STREAM_BYTES;
        this.target = target;
    }

    long length() {
        return spilled + size;
    }

    /** Whether the buffer still has all bytes. */
    boolean isWhole() {
        return spilled == 0;
    }

    boolean hasTarget() {
        return target != null;
    }

    boolean resemblesMarker() {
        return isWhole() ? Additions.resemblesMarker(buffer, size) : spilledMarker;
    }

    /** Returns the checksum of a finished value. It frees the buffer, unless that has the whole value. */
    long checksum() throws IOException {
        CRC32C sum = checksum;
        if (sum == null) {
            sum = new CRC32C();
            sum.update(buffer, 0, size);
        } else {
            flush();
            buffer = new byte[COMMAND_BYTES];
        }
        return sum.getValue();
    }

    /** Counts bytes that an output without a target would discard anyway. Only its length is known afterwards. */
    void skip(long length) {
        spilled += length;
    }

    void copyTo(DataOutput out) throws IOException {
        out.write(buffer, 0, size);
    }

    void reset() {
        size = 0;
        spilled = 0;
        checksum = null;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (length - done > limit / 2) {
            super.write(bytes, offset + done, limit / 2);
            done += limit / 2;
        }
        super.write(bytes, offset + done, length - done);
    }

    @Override
    void makeSpace(int length) throws IOException {
        if (length > limit - size) {
            flush();
        }
        if (length > buffer.length - size) {
            buffer = Arrays.copyOf(buffer, Math.max(size + length, Math.min(2 * buffer.length, limit)));
        }
    }

    @Override
    public void flush() throws IOException {
        spilledMarker = resemblesMarker();
        if (checksum == null) {
            checksum = new CRC32C();
        }
        checksum.update(buffer, 0, size);
        if (target != null) {
            copyTo(target);
        }
        spilled += size;
        size = 0;
    }
}
