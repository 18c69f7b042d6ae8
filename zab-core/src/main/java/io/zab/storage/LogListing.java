package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.Zxid;
import io.zab.message.Batch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Streams a range of a stopped node's log, including the part that its snapshots cover. It writes nothing and reads no
 * snapshot. Unlike {@link LogScan}, it holds only one batch at a time, and passes on the batches before a corrupt one.
 */
public final class LogListing {
    private static final int WINDOW_BYTES = 128 * 1024;

    private final Disk disk;
    private final Zxid from;
    private final Zxid to;
    private final Predicate<Batch> reader;
    private final List<String> notes = new ArrayList<>();
    private @Nullable Meta meta;

    /** A lost or corrupt file that does not prevent reading the remaining segments. */
    private @Nullable Corruption incomplete;

    private Zxid at = Zxid.NONE;
    private boolean cancelled;

    private LogListing(Disk disk, Zxid from, Zxid to, Predicate<Batch> reader) {
        this.disk = disk;
        this.from = from;
        this.to = to;
        this.reader = reader;
    }

    /**
     * Passes each batch that overlaps the inclusive range to {@code reader}, until that returns false. The caller has
     * locked the directory. A torn tail is left out, as at a start.
     *
     * @return sentences about the parts of the range that the log lacks without being corrupt
     * @throws DataDirectoryException after the last batch before a corruption, or if this is no readable data directory
     */
    public static List<String> read(Disk disk, Zxid from, Zxid to, Predicate<Batch> reader) throws IOException {
        if (!disk.exists(Identity.NAME) && !disk.exists(MetaFile.NAME)) {
            throw new DataDirectoryException(
                    disk.describe() + " is not a data directory: it has neither identity nor meta");
        }
        try {
            return new LogListing(disk, from, to, reader).readSegments();
        } catch (NewerFormat e) {
            throw new DataDirectoryException("In " + disk.describe() + ", " + e.getMessage(), e);
        }
    }

    private List<String> readSegments() throws IOException {
        checkFormat();
        List<SegmentName> segments = findSegments();
        if (!segments.isEmpty()) {
            startAt(segments.getFirst());
        }
        for (int i = 0; i < segments.size() && !isDone(); i++) {
            SegmentName name = segments.get(i);
            Zxid stop = i + 1 < segments.size() ? segments.get(i + 1).start() : truncationPoint(name);
            if (stop == null || !stop.isBefore(from)) {
                try (DiskFile file = disk.open(name.path(), false)) {
                    readSegment(name, new FileWindow(file, WINDOW_BYTES), stop);
                }
            }
        }
        if (incomplete != null) {
            throw new DataDirectoryException(
                    "The list may be incomplete. In " + disk.describe() + ", " + incomplete.getMessage()
                            + ". Use another node's directory",
                    incomplete);
        }
        return notes;
    }

    private void checkFormat() throws IOException {
        try {
            if (disk.exists(Identity.NAME)) {
                Identity.read(disk);
            }
        } catch (Corruption e) {
            incomplete = e;
        }
    }

    private List<SegmentName> findSegments() throws IOException {
        try (DiskFile file = StoredHistory.openExisting(disk, MetaFile.NAME)) {
            meta = MetaFile.read(file).meta();
            return SegmentChain.of(disk, meta).segments();
        } catch (Corruption e) {
            incomplete = e;
            return SegmentChain.withoutTruncated(IntactPrefix.findSegments(disk, meta));
        }
    }

    private void startAt(SegmentName oldest) {
        at = oldest.start();
        if (at.equals(Zxid.NONE) || at.isBefore(from)) {
            return;
        }
        if (meta != null && at.isAfter(meta.base())) {
            incomplete =
                    new Corruption(oldest.path(), 0, "the segment before it, which ends at " + at + ", is missing");
        } else {
            notes.add("A snapshot has replaced the log up to " + at + ".");
        }
    }

    /** Returns where the last segment was truncated, if the segments that replaced its tail are lost. */
    private @Nullable Zxid truncationPoint(SegmentName last) {
        return meta != null && last.generation() < meta.generation() ? meta.start() : null;
    }

    private boolean isDone() {
        return cancelled || !at.isBefore(to);
    }

    /** @param stop where the next segment starts, or null in the newest one */
    private void readSegment(SegmentName name, FileWindow window, @Nullable Zxid stop) throws IOException {
        at = name.start();
        long position = 0;
        while (position >= 0 && !isDone() && (stop == null || at.isBefore(stop))) {
            position = readGroup(name, window, position, stop);
        }
    }

    /** Returns the offset of the next group, or -1 if there is none to read. */
    private long readGroup(SegmentName name, FileWindow window, long position, @Nullable Zxid stop) throws IOException {
        GroupHeader header = Groups.headerAt(window, position, name);
        if (header == null
                || header.generation() != name.generation()
                || !header.previous().equals(at)) {
            return onMissingGroup(name, window, position, stop);
        }
        Zxid last = stop == null ? header.last() : Zxid.min(stop, header.last());
        if (!last.isBefore(from)) {
            boolean mayBeTorn = mayEndHere(stop) && laterGroup(name, window, position) == null;
            try {
                if (mayBeTorn) {
                    // A start drops all of a torn group, so it is validated before any batch is passed on.
                    Groups.forEach(name.path(), window, position, header, last, _ -> {});
                }
                Groups.forEach(name.path(), window, position, header, last, placed -> accept(placed.batch()));
            } catch (Corruption e) {
                if (mayBeTorn) {
                    noteTornTail(e);
                } else if (!isDone()) {
                    throw damaged(e, last);
                }
                return -1;
            }
        }
        at = last;
        return GroupHeader.align(position + GroupHeader.BYTES + header.length());
    }

    private void accept(Batch batch) {
        if (!cancelled && !batch.last().isBefore(from) && !batch.first().isAfter(to)) {
            cancelled = !reader.test(batch);
        }
        at = batch.last();
    }

    private long onMissingGroup(SegmentName name, FileWindow window, long position, @Nullable Zxid stop)
            throws IOException {
        Corruption missing =
                new Corruption(name.path(), position, "the next group is missing, or its header is invalid");
        Later later = laterGroup(name, window, position);
        if (later == null && mayEndHere(stop)) {
            if (!Groups.endAt(window, position, name)) {
                noteTornTail(missing);
            }
            return -1;
        }
        if (later != null && later.previous.isBefore(from)) {
            at = later.previous;
            return later.position;
        }
        throw damaged(missing, later == null ? stop : later.previous);
    }

    /** Whether neither a later segment nor the durable bound shows that a record after this one was fsynced. */
    private boolean mayEndHere(@Nullable Zxid stop) {
        return stop == null && (meta == null || !at.isBefore(meta.bound()));
    }

    /** A group after the expected one, which proves that the expected one was durable. */
    private record Later(Zxid previous, long position) {}

    private @Nullable Later laterGroup(SegmentName name, FileWindow window, long position) throws IOException {
        for (long next = Groups.nextHeader(window, position, name);
                next >= 0;
                next = Groups.nextHeader(window, next + 1, name)) {
            GroupHeader header = Groups.headerAt(window, next, name);
            if (header != null
                    && header.generation() == name.generation()
                    && header.previous().isAfter(at)) {
                return new Later(header.previous(), next);
            }
        }
        return null;
    }

    private void noteTornTail(Corruption cause) {
        notes.add("The write after " + at + " is incomplete, as after a crash, and the next start drops it: "
                + cause.getMessage() + ".");
    }

    private DataDirectoryException damaged(Corruption cause, @Nullable Zxid end) {
        return new DataDirectoryException(
                "The record after " + at + " cannot be read. In " + disk.describe() + ", " + cause.getMessage()
                        + ". Use another node's directory"
                        + (end == null ? "" : ", or list any later records from " + new Zxid(end.value() + 1)),
                cause);
    }
}
