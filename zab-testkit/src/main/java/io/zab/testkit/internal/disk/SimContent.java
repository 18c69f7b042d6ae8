package io.zab.testkit.internal.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The bytes of a file, stored as immutable sectors. The cache, the media and all copies of a disk share unchanged
 * sectors. Unwritten sectors use no memory, which matters because most of a log is preallocated zeros.
 */
final class SimContent {
    private static final int SECTOR = 512;
    private static final byte[] ZEROS = new byte[SECTOR];
    private static final byte[] MANY_ZEROS = new byte[8 * SECTOR];

    /** A null or missing sector is all zeros. Bytes past the end of the file are always zero. */
    private byte[][] sectors = new byte[0][];

    private int size;
    /** Whether a copy may share the sector array, which must then be cloned before a write. */
    private boolean shared;

    int size() {
        return size;
    }

    SimContent copy() {
        SimContent copy = new SimContent();
        copy.sectors = sectors;
        copy.size = size;
        copy.shared = true;
        shared = true;
        return copy;
    }

    /** Reads from {@code position} until the buffer is full or the file ends. */
    int read(long position, ByteBuffer into) {
        int length = (int) Math.max(0, Math.min(into.remaining(), size - position));
        int end = (int) position + length;
        int at = (int) position;
        for (; at < end && at / SECTOR < sectors.length; at = nextSector(at)) {
            into.put(sector(at / SECTOR), at % SECTOR, Math.min(end, nextSector(at)) - at);
        }
        for (; at < end; at += MANY_ZEROS.length) {
            into.put(MANY_ZEROS, 0, Math.min(end - at, MANY_ZEROS.length));
        }
        return length;
    }

    /** The caller must not modify {@code from} afterwards: an array of exactly one sector is stored without copying. */
    void write(int position, byte[] from, int offset, int length) {
        int end = position + length;
        for (int at = position; at < end; at = nextSector(at)) {
            int count = Math.min(end, nextSector(at)) - at;
            if (count == SECTOR && from.length == SECTOR) {
                put(at / SECTOR, from);
            } else {
                byte[] changed = sector(at / SECTOR).clone();
                System.arraycopy(from, offset + at - position, changed, at % SECTOR, count);
                put(at / SECTOR, changed);
            }
        }
        size = Math.max(size, end);
    }

    void resize(int newSize) {
        int last = newSize / SECTOR;
        if (newSize < size && last < sectors.length) {
            byte[] cut = sector(last).clone();
            Arrays.fill(cut, newSize % SECTOR, SECTOR, (byte) 0);
            own(last + 1);
            sectors[last] = cut;
        }
        size = newSize;
    }

    /** Returns the offset of the next sector. */
    static int nextSector(int position) {
        return (position / SECTOR + 1) * SECTOR;
    }

    private byte[] sector(int number) {
        byte[] sector = number < sectors.length ? sectors[number] : null;
        return sector == null ? ZEROS : sector;
    }

    private void put(int number, byte[] sector) {
        if (number >= sectors.length) {
            own(2 * number + 2);
        } else if (shared) {
            own(sectors.length);
        }
        sectors[number] = sector;
    }

    private void own(int count) {
        sectors = Arrays.copyOf(sectors, count);
        shared = false;
    }
}
