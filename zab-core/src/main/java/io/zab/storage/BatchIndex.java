package io.zab.storage;

import io.zab.Zxid;
import java.util.Arrays;

/**
 * A sparse index of batch offsets in a segment, with about one entry per {@value #SPACING} bytes. It stays small, and
 * finding a batch needs only a short read. The first batch of a segment always has an entry.
 */
final class BatchIndex {
    private static final int SPACING = 32 * 1024;

    private long[] before = new long[8];
    private long[] offsets = new long[8];
    private long[] groupEnds = new long[8];
    private int size;

    /** Adds an entry for the batch after {@code previous}, unless the last entry is too close. */
    void offer(Zxid previous, long offset, long groupEnd) {
        if (size > 0 && offset - offsets[size - 1] < SPACING) {
            return;
        }
        if (size == before.length) {
            before = Arrays.copyOf(before, size * 2);
            offsets = Arrays.copyOf(offsets, size * 2);
            groupEnds = Arrays.copyOf(groupEnds, size * 2);
        }
        before[size] = previous.value();
        offsets[size] = offset;
        groupEnds[size] = groupEnd;
        size++;
    }

    /** Returns the last entry at or before {@code after}. */
    int floor(Zxid after) {
        int found = Arrays.binarySearch(before, 0, size, after.value());
        return found >= 0 ? found : -found - 2;
    }

    Zxid before(int entry) {
        return new Zxid(before[entry]);
    }

    long offset(int entry) {
        return offsets[entry];
    }

    long groupEnd(int entry) {
        return groupEnds[entry];
    }
}
