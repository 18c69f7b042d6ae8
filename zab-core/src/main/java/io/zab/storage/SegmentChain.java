package io.zab.storage;

import io.zab.Zxid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Classifies the log's files using their names and {@code meta}.
 *
 * @param segments the files that may hold data, in history order
 * @param leftovers files left by a change that crashed just before or just after its commit point, the meta write
 */
record SegmentChain(List<SegmentName> segments, List<String> leftovers) {
    /**
     * Lists and classifies the segment files.
     *
     * @throws Corruption if crashes alone cannot explain the set of files
     */
    static SegmentChain of(Disk disk, Meta meta) throws IOException {
        List<SegmentName> segments = new ArrayList<>();
        List<String> leftovers = new ArrayList<>();
        for (String name : disk.list(SegmentName.FOLDER)) {
            SegmentName segment = SegmentName.parse(name);
            if (segment == null) {
                continue;
            }
            if (segment.generation() > meta.generation()) {
                checkSlotOf(disk, segment, meta);
                leftovers.add(segment.path());
            } else if (segment.generation() < meta.generation() && isReplaced(segment, meta)) {
                leftovers.add(segment.path());
            } else if (segment.generation() == meta.generation()
                    && segment.start().isBefore(meta.start())) {
                throw new Corruption(
                        segment.path(),
                        0,
                        "the segment starts before its generation " + meta.generation() + ", which starts at "
                                + meta.start());
            } else {
                segments.add(segment);
            }
        }
        segments.sort(Comparator.comparing(SegmentName::start).thenComparing(SegmentName::generation));
        SegmentName newest = new SegmentName(meta.segment(), meta.generation());
        if (!segments.contains(newest)) {
            throw new Corruption(newest.path(), 0, "the file is missing");
        }
        return new SegmentChain(segments, leftovers);
    }

    /** Whether the truncation or snapshot install that began this generation made the older segment obsolete. */
    private static boolean isReplaced(SegmentName older, Meta meta) {
        boolean snapshotReplacedLog =
                meta.start().equals(meta.base()) && !meta.base().equals(Zxid.NONE);
        return snapshotReplacedLog || !older.start().isBefore(meta.start());
    }

    /** Applies {@link #checkSlot} to the first group of a segment. */
    static void checkSlotOf(Disk disk, SegmentName name, Meta meta) throws IOException {
        try (DiskFile file = disk.open(name.path(), false)) {
            GroupHeader header = Groups.headerAt(new FileWindow(file, GroupHeader.BYTES), 0);
            if (header != null) {
                checkSlot(header, meta);
            }
        }
    }

    /**
     * A group proves that the meta slot it names was durable. If only older slots are readable, the accepted epoch may
     * have been lost.
     */
    static void checkSlot(GroupHeader header, Meta meta) throws Corruption {
        if (header.metaNumber() > meta.number()) {
            throw new Corruption(
                    MetaFile.NAME,
                    0,
                    "slot number " + header.metaNumber() + " was once durable, but the newest readable slot is "
                            + meta.number());
        }
    }
}
