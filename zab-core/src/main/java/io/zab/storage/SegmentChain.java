package io.zab.storage;

import io.zab.Zxid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/**
 * Classifies the log's files using their names and {@code meta}.
 *
 * @param segments the files that may hold data, in history order
 * @param leftovers unused spares, files left by a change that crashed just before or just after its commit point, the
 *     meta write, and obsolete segments whose deletion was postponed, or undone by copying the directory twice
 */
record SegmentChain(List<SegmentName> segments, List<String> leftovers) {
    private static final int WINDOW_BYTES = 128 * 1024;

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
        List<SegmentName> current = withoutTruncated(segments);
        checkComplete(disk, current, meta);
        List<SegmentName> chain = current.subList(firstAfterGap(disk, current, meta.base()), current.size());
        segments.removeAll(new LinkedHashSet<>(chain));
        segments.forEach(segment -> leftovers.add(segment.path()));
        leftovers.sort(null);
        return new SegmentChain(chain, leftovers);
    }

    /** Leaves out each segment that starts at or after one of a later generation. */
    static List<SegmentName> withoutTruncated(List<SegmentName> sorted) {
        List<SegmentName> kept = new ArrayList<>();
        long generation = 0;
        for (SegmentName segment : sorted) {
            if (segment.generation() > generation) {
                generation = segment.generation();
                kept.removeIf(older -> older.start().equals(segment.start()));
            }
            if (segment.generation() == generation) {
                kept.add(segment);
            }
        }
        return kept;
    }

    /** Returns the index of the segment after the last gap that the snapshot at {@code base} covers, or 0. */
    private static int firstAfterGap(Disk disk, List<SegmentName> sorted, Zxid base) throws IOException {
        for (int i = sorted.size() - 1; i > 0; i--) {
            Zxid start = sorted.get(i).start();
            if (!start.isAfter(base) && misses(disk, sorted.get(i - 1), start)) {
                return i;
            }
        }
        return 0;
    }

    /** Whether a segment ends before {@code next}, or diverges from it. Corruption is left to {@link LogScan}. */
    private static boolean misses(Disk disk, SegmentName name, Zxid next) throws IOException {
        try (DiskFile file = disk.open(name.path(), false)) {
            FileWindow window = new FileWindow(file, WINDOW_BYTES);
            long end = 0;
            for (long at = Groups.nextHeader(window, 0, name); at >= 0; at = Groups.nextHeader(window, end, name)) {
                GroupHeader header = Objects.requireNonNull(Groups.headerAt(window, at, name));
                if (!header.last().isBefore(next)) {
                    List<Zxid> ends = new ArrayList<>();
                    Groups.forEach(
                            name.path(),
                            window,
                            at,
                            header,
                            header.last(),
                            placed -> ends.add(placed.batch().last()));
                    return !ends.contains(next);
                }
                end = GroupHeader.align(at + GroupHeader.BYTES + Math.max(0, header.length()));
            }
            // A crash, or a copy made during a write, can leave parts of a group without its header.
            return name.isRecycled() || window.isZero(end, window.load(end, GroupHeader.BYTES));
        } catch (Corruption _) {
            return false;
        }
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
