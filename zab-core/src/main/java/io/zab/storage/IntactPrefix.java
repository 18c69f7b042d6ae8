package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.MalformedBatchException;
import io.zab.message.SnapshotHeader;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the part of a corrupt directory's history that is still intact: the newest valid snapshot, and the batches that
 * follow it without a gap. It needs neither {@code identity} nor {@code meta}, and writes nothing.
 *
 * <p>A batch is accepted only if its checksum is valid and it names the last accepted zxid as its predecessor, so
 * nothing after a gap is accepted. Records that a later generation has replaced are left out.
 */
final class IntactPrefix {
    private static final int WINDOW_BYTES = 1024 * 1024;
    private static final Zxid UNLIMITED = new Zxid(Long.MAX_VALUE);

    private final Disk disk;
    private final @Nullable Meta meta;
    private final List<Zxid> snapshots;
    private final @Nullable SnapshotHeader snapshot;
    private final Zxid base;
    private final List<SegmentName> segments;
    private final Zxid last;
    private final Zxid lastKnown;
    private final boolean formed;

    IntactPrefix(Disk disk) throws IOException {
        this(disk, UNLIMITED);
    }

    /** Starts from no snapshot after {@code baseMax}. */
    IntactPrefix(Disk disk, Zxid baseMax) throws IOException {
        this(
                disk,
                newestValid(
                        disk,
                        listSnapshots(disk).stream()
                                .filter(zxid -> !zxid.isAfter(baseMax))
                                .toList()));
    }

    /** Starts after {@code snapshot}, which needs no file. */
    IntactPrefix(Disk disk, @Nullable SnapshotHeader snapshot) throws IOException {
        this.disk = disk;
        this.snapshot = snapshot;
        meta = readMeta(disk);
        snapshots = listSnapshots(disk);
        base = snapshot == null ? Zxid.NONE : snapshot.zxid();
        segments = findSegments(disk, meta);

        Walk walk = new Walk(UNLIMITED, _ -> {});
        walk.run();
        last = mayHaveBeenReplaced(walk.at, walk.generation) ? base : walk.at;
        formed = snapshot != null || (last.isAfter(base) && walk.summary.isSealed());
        Zxid known = snapshots.isEmpty() ? walk.known : Zxid.max(walk.known, snapshots.getFirst());
        lastKnown = meta == null ? known : Zxid.max(known, Zxid.max(meta.bound(), meta.base()));
    }

    private static List<Zxid> listSnapshots(Disk disk) throws IOException {
        return disk.list(Snapshots.FOLDER).stream()
                .map(Snapshots::parse)
                .filter(Objects::nonNull)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private static @Nullable Meta readMeta(Disk disk) throws IOException {
        if (!disk.exists(MetaFile.NAME)) {
            return null;
        }
        try (DiskFile file = disk.open(MetaFile.NAME, false)) {
            return MetaFile.find(file, new ArrayList<>());
        }
    }

    /** Any complete snapshot qualifies, because snapshots hold only committed state. */
    private static @Nullable SnapshotHeader newestValid(Disk disk, List<Zxid> newestFirst) throws IOException {
        for (Zxid zxid : newestFirst) {
            try (DiskFile file = disk.open(Snapshots.path(zxid), false)) {
                return Snapshots.verify(disk, file, zxid);
            } catch (Corruption _) {
                // The inspection reports it. Try the one before.
            }
        }
        return null;
    }

    /** Lists the files that may hold records, in history order, even if some are lost. */
    static List<SegmentName> findSegments(Disk disk, @Nullable Meta meta) throws IOException {
        return withUsedSpares(disk, meta, listSegments(disk, meta));
    }

    /** Lists the segments in history order, without a generation that a crash kept from being committed. */
    private static List<SegmentName> listSegments(Disk disk, @Nullable Meta meta) throws IOException {
        List<SegmentName> all = disk.list(SegmentName.FOLDER).stream()
                .map(SegmentName::parse)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(SegmentName::start).thenComparing(SegmentName::generation))
                .toList();
        if (meta == null) {
            return all;
        }
        try {
            for (SegmentName name : all) {
                if (name.generation() > meta.generation()) {
                    SegmentChain.checkSlotOf(disk, name, meta);
                }
            }
        } catch (Corruption _) {
            return all;
        }
        return all.stream()
                .filter(name -> name.generation() <= meta.generation())
                .toList();
    }

    /** Adds the spares that hold groups. The log takes a spare only in its newest generation. */
    private static List<SegmentName> withUsedSpares(Disk disk, @Nullable Meta meta, List<SegmentName> named)
            throws IOException {
        long generation = meta == null ? 0 : meta.generation();
        for (SegmentName name : named) {
            generation = Math.max(generation, name.generation());
        }
        List<SegmentName> all = new ArrayList<>(named);
        for (String file : disk.list(SegmentName.FOLDER)) {
            long salt = SegmentName.parseSpare(file);
            SpareScan.Found first = salt == SegmentName.NO_SALT
                    ? null
                    : SpareScan.firstGroup(disk, new SegmentName(Zxid.NONE, generation, salt, true));
            if (first != null) {
                all.add(new SegmentName(first.header().previous(), generation, salt, true));
            }
        }
        all.sort(Comparator.comparing(SegmentName::start).thenComparing(SegmentName::generation));
        return all;
    }

    /** Returns the zxid after which a later generation has replaced the records of this one. */
    private Zxid endOf(long generation) {
        Zxid end = meta != null && meta.generation() > generation ? meta.start() : UNLIMITED;
        for (SegmentName name : segments) {
            if (name.generation() > generation) {
                end = Zxid.min(end, name.start());
            }
        }
        return end;
    }

    /**
     * Whether a later generation continues after a gap that a snapshot covers. This log may then have diverged at a
     * position that is no longer known: the leader sent that snapshot, or the segment that began at the truncation has
     * been retired while the deletion of a truncated one was postponed.
     */
    private boolean mayHaveBeenReplaced(Zxid reached, long generation) {
        Zxid covered = Zxid.max(
                snapshots.isEmpty() ? Zxid.NONE : snapshots.getFirst(), meta == null ? Zxid.NONE : meta.base());
        Predicate<Zxid> followsGap = start -> reached.isBefore(start) && !start.isAfter(covered);
        return (meta != null && meta.generation() > generation && followsGap.test(meta.start()))
                || segments.stream().anyMatch(name -> name.generation() > generation && followsGap.test(name.start()));
    }

    /** The snapshot that the prefix starts from, or null if it starts at the beginning of the history. */
    @Nullable
    SnapshotHeader snapshot() {
        return snapshot;
    }

    /** The end of the prefix. */
    Zxid last() {
        return last;
    }

    /** The highest zxid that any readable part of the directory shows to have been stored. */
    Zxid lastKnown() {
        return lastKnown;
    }

    long highestEpoch() {
        return Math.max(lastKnown.epoch(), meta == null ? 0 : meta.promise().epoch());
    }

    /** Whether the prefix includes the bootstrap of the cluster. A backup cannot end before that. */
    boolean isFormed() {
        return formed;
    }

    /** Passes every batch of the prefix after the snapshot to {@code reader}. */
    void read(Consumer<Batch> reader) throws IOException {
        Walk walk = new Walk(last, reader);
        walk.run();
        if (!walk.at.equals(last)) {
            throw new IOException("the log was readable up to " + last + ", but a second read ended at " + walk.at);
        }
    }

    /** One pass over all groups. It continues after corruption, which the snapshot may cover. */
    private final class Walk {
        private final Zxid limit;
        private final Consumer<Batch> reader;
        private final LogSummary summary = new LogSummary(snapshot);
        private Zxid at = base;
        private Zxid known = base;
        private int leadership = snapshot == null ? 0 : snapshot.ends().leadership();
        /** The generation of the last accepted batch. */
        private long generation;

        Walk(Zxid limit, Consumer<Batch> reader) {
            this.limit = limit;
            this.reader = reader;
            summary.startAt(base);
        }

        void run() throws IOException {
            for (SegmentName name : segments) {
                Zxid end = Zxid.min(limit, endOf(name.generation()));
                if (name.start().isAfter(end)) {
                    continue;
                }
                known = Zxid.max(known, name.start());
                try (DiskFile file = disk.open(name.path(), false)) {
                    readSegment(name, file, end);
                }
            }
        }

        private void readSegment(SegmentName name, DiskFile file, Zxid end) throws IOException {
            FileWindow window = new FileWindow(file, WINDOW_BYTES);
            long size = file.size();
            long position = 0;
            while (position < size) {
                GroupHeader header = Groups.headerAt(window, position, name);
                if (header == null || header.generation() != name.generation()) {
                    position = GroupHeader.align(position + 1);
                    continue;
                }
                Zxid stop = Zxid.min(header.last(), end);
                known = Zxid.max(known, stop);
                if (!header.previous().isAfter(at)
                        && at.isBefore(stop)
                        && !mayHoldStaleBatches(name, window, position, header, stop)) {
                    readGroup(name, window, position + GroupHeader.BYTES, header, stop);
                }
                position = GroupHeader.align(position + GroupHeader.BYTES + header.length());
            }
        }

        /** Where a torn group did not reach the disk, a recycled file has stale bytes, which may imitate a batch. */
        private boolean mayHoldStaleBatches(
                SegmentName name, FileWindow window, long position, GroupHeader header, Zxid stop) throws IOException {
            if (!name.isRecycled()
                    || (meta != null && !stop.isAfter(meta.bound()))
                    || !segments.getLast().start().isBefore(stop)) {
                return false;
            }
            try {
                Groups.read(name.path(), window, position, header, header.last());
                return false;
            } catch (Corruption _) {
                return Groups.nextHeader(window, position + 1, name) < 0;
            }
        }

        private void readGroup(SegmentName name, FileWindow window, long start, GroupHeader header, Zxid stop)
                throws IOException {
            long position = start;
            Zxid previous = header.previous();
            while (previous.isBefore(stop)) {
                Batch batch;
                try {
                    batch = Groups.batchAt(name.path(), window, position, start + header.length(), previous);
                } catch (Corruption _) {
                    return;
                }
                if (!batch.last().isAfter(stop) && follows(batch) && addToSummary(batch)) {
                    reader.accept(batch);
                    at = batch.last();
                    leadership = batch.leadership();
                    generation = name.generation();
                }
                previous = batch.last();
                position += batch.lengthBytes();
            }
        }

        /** Another leadership within one epoch means that the file comes from another history with the same zxids. */
        private boolean follows(Batch batch) {
            return batch.previous().equals(at) && (batch.epoch() != at.epoch() || batch.leadership() == leadership);
        }

        private boolean addToSummary(Batch batch) {
            try {
                summary.add(batch);
                return true;
            } catch (MalformedBatchException | BufferUnderflowException _) {
                return false;
            }
        }
    }
}
