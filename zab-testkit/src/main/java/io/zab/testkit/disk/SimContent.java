package io.zab.testkit.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Bytes of a file, in sectors that never change: a write puts others in their place. So cache, media and all copies of a disk have in common what is the same in them, and
 * what was never written takes no memory: most of a log is zeros that it has been filled with ahead.
 */
final class SimContent {
    private static final int SECTOR = 512;
    private static final byte[] ZEROS = new byte[SECTOR];
    private static final byte[] MANY_ZEROS = new byte[8 * SECTOR];

    /** Null, as all behind the last one, for zeros. Behind the end of the file there are zeros only. */
    private byte[][] sectors = new byte[0][];

    private int size;
    /** Whether a copy may have this very list of sectors: whoever is written first takes one of its own. */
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

    /** As much as fits, from {@code position} to the end. */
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

    /** Nobody changes {@code from} afterwards: if it is one whole sector, it is kept. */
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

    /** Where the next sector begins. */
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
