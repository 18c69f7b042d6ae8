package io.zab.storage;

import io.zab.Zxid;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Detects whether a file that is still named as a spare already holds a part of the log. */
final class SpareScan {
    private static final int WINDOW_BYTES = 1024 * 1024;

    /** A group header with the spare's salt, and its offset. */
    record Found(GroupHeader header, long position) {}

    private SpareScan() {}

    /**
     * Returns the segment in a spare, or null if the log does not continue there.
     *
     * @throws Corruption if the spare has lost its first group, or shows that {@code meta} has lost a slot
     */
    static @Nullable SegmentName segmentIn(Disk disk, long salt, Meta meta) throws IOException {
        SegmentName unplaced = new SegmentName(Zxid.NONE, meta.generation(), salt, true);
        if (salt != meta.spare()) {
            SegmentChain.checkSlotOf(disk, unplaced, meta);
            return null;
        }
        Found first = firstGroup(disk, unplaced);
        if (first == null) {
            return null;
        }
        if (first.position > 0) {
            throw new Corruption(
                    unplaced.path(),
                    0,
                    "no group header with a valid checksum; this is not a torn tail, because a later group exists");
        }
        return new SegmentName(first.header.previous(), meta.generation(), salt, true);
    }

    static @Nullable Found firstGroup(Disk disk, SegmentName name) throws IOException {
        try (DiskFile file = disk.open(name.path(), false)) {
            FileWindow window = new FileWindow(file, WINDOW_BYTES);
            long position = Groups.nextHeader(window, 0, name);
            GroupHeader header = position < 0 ? null : Groups.headerAt(window, position, name);
            return header == null ? null : new Found(header, position);
        }
    }
}
