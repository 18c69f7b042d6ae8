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
 * @param leftovers unused spares, and files left by a change that crashed just before or just after its commit point,
 *     the meta write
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
            long spare = SegmentName.parseSpare(name);
            SegmentName segment =
                    spare == SegmentName.NO_SALT ? SegmentName.parse(name) : SpareScan.segmentIn(disk, spare, meta);
            if (segment == null) {
                if (spare != SegmentName.NO_SALT) {
                    leftovers.add(SegmentName.sparePath(spare));
                }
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
        checkComplete(disk, segments, meta);
        return new SegmentChain(segments, leftovers);
    }

    /** Checks that the files that {@code meta} names exist, and that no two segments have the same start. */
    private static void checkComplete(Disk disk, List<SegmentName> sorted, Meta meta) throws IOException {
        if (sorted.stream().noneMatch(name -> name.startsAt(meta.segment(), meta.generation()))) {
            throw new Corruption(new SegmentName(meta.segment(), meta.generation()).path(), 0, "the file is missing");
        }
        if (meta.spare() != SegmentName.NO_SALT
                && !disk.exists(SegmentName.sparePath(meta.spare()))
                && sorted.stream().noneMatch(name -> name.salt() == meta.spare())) {
            throw new Corruption(
                    SegmentName.sparePath(meta.spare()), 0, "the file is missing, and may have held records");
        }
        for (int i = 1; i < sorted.size(); i++) {
            SegmentName before = sorted.get(i - 1);
            if (sorted.get(i).startsAt(before.start(), before.generation())) {
                throw new Corruption(sorted.get(i).path(), 0, "the segment has the same start as " + before.path());
            }
        }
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
            GroupHeader header = Groups.headerAt(new FileWindow(file, GroupHeader.BYTES), 0, name);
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
