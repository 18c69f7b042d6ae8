package io.zab.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A read-ahead buffer over a file. A load overwrites the array unless {@link #array} has returned it, so batches may
 * keep a reference to it until {@link #reclaim}.
 */
final class FileWindow {
    private final DiskFile file;
    private final int preferred;
    private final long end;
    private byte[] bytes = new byte[0];
    private long start;
    private int length;
    private boolean shared;

    /** Creates a window that reads at least {@code preferred} bytes at a time. */
    FileWindow(DiskFile file, int preferred) {
        this(file, preferred, Long.MAX_VALUE);
    }

    /** Creates a window that stops at {@code end}, to avoid reading a segment's preallocated zeros. */
    FileWindow(DiskFile file, int preferred, long end) {
        this.file = file;
        this.preferred = preferred;
        this.end = end;
    }

    /** Loads {@code count} bytes at {@code position}. Returns how many are available, fewer at the end of the file. */
    int load(long position, int count) throws IOException {
        if (position < start || position + count > start + length) {
            long rest = Math.max(0, Math.min(file.size(), end) - position);
            int wanted = (int) Math.min(rest, Math.max(count, preferred));
            if (shared || bytes.length < wanted) {
                bytes = new byte[wanted];
                shared = false;
            }
            start = position;
            length = file.read(position, ByteBuffer.wrap(bytes, 0, wanted));
        }
        return (int) Math.max(0, Math.min(count, start + length - position));
    }

    /** Whether the file contains only zeros from {@code from} to its end. */
    boolean isZeroFrom(long from) throws IOException {
        long position = from;
        while (load(position, 1) > 0) {
            int rest = (int) (start + length - position);
            if (!isZero(position, rest)) {
                return false;
            }
            position += rest;
        }
        return true;
    }

    /**
     * Whether a loaded range is all zeros. Compares the range with itself shifted by one byte, because
     * {@code Arrays.equals} is vectorised and a segment is mostly zeros.
     */
    boolean isZero(long from, int count) {
        int first = offsetOf(from);
        int last = first + count - 1;
        return count == 0 || bytes[first] == 0 && Arrays.equals(bytes, first, last, bytes, first + 1, last + 1);
    }

    byte[] array() {
        shared = true;
        return bytes;
    }

    /** Returns the array for use until the next load. */
    byte[] peek() {
        return bytes;
    }

    /** Lets the next load overwrite the array. No batch that was read from this window may be in use. */
    void reclaim() {
        shared = false;
    }

    /** Converts a loaded file position to an offset in {@link #array()}. */
    int offsetOf(long position) {
        return (int) (position - start);
    }
}
