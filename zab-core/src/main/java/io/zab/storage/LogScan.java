package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.MalformedBatchException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the whole log and determines its valid content, without modifying it.
 *
 * <pre>
 *   older generations, up to meta.start | meta's generation: proven ... bound | unproven ... last | torn tail
 * </pre>
 *
 * <p>Records up to the durable bound are <i>proven</i>: a later write shows that they were fsynced. Invalid bytes count
 * as a torn tail only if they are in the newest segment, lie after the bound, and no later group is found at or after
 * their position. In that case the data was never reported durable. Any other invalid content is {@link Corruption},
 * because truncating there could lose acknowledged records. In a recycled segment, bytes without its salt count as
 * zeros.
 */
final class LogScan {
    /** G1 gives each array of 512 KiB or more its own regions, so a larger window would touch the whole heap. */
    private static final int WINDOW_BYTES = 128 * 1024;

    /** The window grows to a whole group up to this size. That is cheap, because later groups reuse the array. */
    private static final int REUSED_BYTES_MAX = 16 * 1024 * 1024;

    private final Disk disk;
    private final Meta meta;
    private final List<SegmentName> names;
    private final List<Segment> segments = new ArrayList<>();
    private final List<String> leftovers;
    private final List<Batch> unproven = new ArrayList<>();
    private final LogSummary summary;
    private boolean baseSeen;
    private Zxid at = Zxid.NONE;
    private Zxid bound;
    private long generation;
    private long groupNumber;
    private @Nullable Torn torn;

    /** The start of an incompletely written tail. */
    record Torn(String file, long offset, String why) {}

    private LogScan(Disk disk, Meta meta, LogSummary summary) throws IOException {
        this.disk = disk;
        this.meta = meta;
        this.bound = meta.bound();
        this.summary = summary;
        SegmentChain chain = SegmentChain.of(disk, meta);
        this.names = chain.segments();
        this.leftovers = chain.leftovers();
    }

    /**
     * Reads the log that {@code meta} describes. The caller must close the segments.
     *
     * @throws Corruption if crashes alone cannot explain the log's content
     */
    static LogScan read(Disk disk, Meta meta, LogSummary summary) throws IOException {
        LogScan scan = new LogScan(disk, meta, summary);
        try {
            scan.readSegments();
            scan.check();
            return scan;
        } catch (IOException | RuntimeException e) {
            scan.close();
            throw e;
        }
    }

    void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
    }

    private void readSegments() throws IOException {
        for (int i = 0; i < names.size(); i++) {
            SegmentName name = names.get(i);
            if (i == 0) {
                startAt(name.start());
            }
            Segment segment = Segment.open(disk, name);
            segments.add(segment);
            if (name.generation() != generation) {
                generation = name.generation();
                groupNumber = 0;
            }
            Zxid stop = i + 1 < names.size() ? names.get(i + 1).start() : null;
            readGroups(segment, i, stop);
        }
    }

    /** Starts the scan. The first group may have any number, because earlier segments may have been deleted. */
    private void startAt(Zxid start) {
        at = start;
        baseSeen = start.equals(meta.base());
        summary.startAt(start);
    }

    private void readGroups(Segment segment, int index, @Nullable Zxid stop) throws IOException {
        FileWindow window = new FileWindow(segment.file(), WINDOW_BYTES);
        while (stop == null || at.isBefore(stop)) {
            long position = GroupHeader.align(segment.end());
            GroupHeader header = Groups.headerAt(window, position, segment.name());
            if (header == null) {
                // An empty recycled segment counts as torn. A new generation then replaces it, so that no
                // second segment gets the same start.
                boolean empty = position == 0 && segment.name().isRecycled();
                if (!empty && Groups.endAt(window, position, segment.name())) {
                    onEndOfGroups(index, position, stop);
                } else {
                    classifyInvalid(index, position, position, "no group header with a valid checksum");
                }
                return;
            }
            String mismatch = mismatch(header, segment.name(), index);
            if (mismatch != null) {
                classifyInvalid(index, position, position, mismatch);
                return;
            }
            SegmentChain.checkSlot(header, meta);
            if (unproven.isEmpty()) {
                // Loading up to the next header at once lets one array serve all proven groups.
                window.reclaim();
                long span = GroupHeader.align((long) GroupHeader.BYTES + header.length()) + GroupHeader.BYTES;
                window.load(position, (int) Math.min(span, REUSED_BYTES_MAX));
            }
            List<Groups.Placed> batches;
            try {
                batches = Groups.read(segment.path(), window, position, header, stop == null ? header.last() : stop);
            } catch (Corruption e) {
                classifyInvalid(index, position, e.offset(), e.reason());
                return;
            }
            addGroup(segment, header, position, batches);
        }
    }

    /** Returns why a header with a valid checksum cannot belong to the next group, or null if it can. */
    private @Nullable String mismatch(GroupHeader header, SegmentName name, int index) {
        if (header.generation() != name.generation()) {
            return "unexpected group of generation " + header.generation();
        }
        boolean first = groupNumber == 0 && name.start().equals(meta.start()) && isCurrent(name);
        if ((groupNumber > 0 || first) && header.number() != groupNumber + 1) {
            return "found group number " + header.number() + " but expected " + (groupNumber + 1);
        }
        if (!header.previous().equals(at)) {
            return "the group follows " + header.previous() + " but should follow " + at;
        }
        boolean nextIsSame = index + 1 < names.size() && names.get(index + 1).generation() == name.generation();
        if (nextIsSame && header.last().isAfter(names.get(index + 1).start())) {
            return "the group ends at " + header.last() + ", but the next segment starts at "
                    + names.get(index + 1).start();
        }
        return null;
    }

    private void addGroup(Segment segment, GroupHeader header, long position, List<Groups.Placed> batches)
            throws Corruption {
        boolean current = isCurrent(segment.name());
        if (current) {
            bound = Zxid.max(bound, header.bound());
        }
        long groupEnd = position + GroupHeader.BYTES + header.length();
        for (Groups.Placed placed : batches) {
            Batch batch = placed.batch();
            segment.register(batch, placed.position(), groupEnd);
            addToSummary(segment.path(), placed);
            at = batch.last();
            baseSeen |= at.equals(meta.base());
            if (current) {
                unproven.add(batch);
            }
        }
        unproven.removeIf(batch -> !batch.last().isAfter(bound));
        groupNumber = header.number();
    }

    private void addToSummary(String file, Groups.Placed placed) throws Corruption {
        try {
            summary.add(placed.batch());
        } catch (MalformedBatchException | BufferUnderflowException e) {
            throw new Corruption(file, placed.position(), "cannot decode the configuration or seal record: " + e);
        }
    }

    private boolean isCurrent(SegmentName name) {
        return name.generation() == meta.generation();
    }

    /** Handles the end of a segment's groups. */
    private void onEndOfGroups(int index, long position, @Nullable Zxid stop) throws IOException {
        if (stop != null) {
            classifyInvalid(
                    index,
                    position,
                    position,
                    "the segment ends at " + at + ", but the next segment starts at " + stop);
        }
    }

    /** Classifies invalid bytes as a torn tail or as corruption. */
    private void classifyInvalid(int index, long group, long offset, String reason) throws IOException {
        String file = names.get(index).path();
        if (at.isBefore(bound)) {
            throw new Corruption(
                    file, offset, reason + ", after " + at + "; everything up to " + bound + " was durable");
        }
        if (index < names.size() - 1) {
            throw new Corruption(
                    file,
                    offset,
                    reason + ", after " + at + "; this is not a torn tail, because a later segment exists");
        }
        if (isFollowedByGroup(group)) {
            throw new Corruption(
                    file, offset, reason + ", after " + at + "; this is not a torn tail, because a later group exists");
        }
        torn = new Torn(file, offset, reason);
    }

    /**
     * Whether a later group than the expected one is found after {@code position}, or at it because of a misdirected
     * write. Either proves that the expected group was once durable.
     */
    private boolean isFollowedByGroup(long position) throws IOException {
        Segment newest = segments.getLast();
        DiskFile file = newest.file();
        FileWindow window = new FileWindow(file, WINDOW_BYTES);
        long size = file.size();
        for (long p = position; p < size; p = GroupHeader.align(p + 1)) {
            GroupHeader header = Groups.headerAt(window, p, newest.name());
            long expected = p == position ? groupNumber + 1 : groupNumber;
            if (header != null && header.generation() == meta.generation() && header.number() > expected) {
                return true;
            }
        }
        return false;
    }

    /** Checks that the log, accepted epoch, durable bound and snapshot are consistent. */
    private void check() throws IOException {
        Segment newest = segments.getLast();
        if (at.isBefore(bound)) {
            throw new Corruption(
                    newest.path(), newest.end(), "the log ends at " + at + ", but was durable up to " + bound);
        }
        if (at.epoch() > meta.promise().epoch()) {
            throw new Corruption(
                    newest.path(),
                    newest.end(),
                    "the log ends at " + at + ", but the accepted epoch is only "
                            + meta.promise().epoch());
        }
        SegmentName first = segments.getFirst().name();
        if (first.start().isAfter(meta.base())) {
            throw new Corruption(
                    first.path(),
                    0,
                    "the oldest segment starts at " + first.start()
                            + (meta.base().equals(Zxid.NONE)
                                    ? ", and there is no snapshot"
                                    : ", after the snapshot at " + meta.base()));
        }
        if (!baseSeen) {
            throw new Corruption(
                    newest.path(), newest.end(), "no batch in the log ends at the snapshot's zxid " + meta.base());
        }
        if (!bound.equals(unproven.isEmpty() ? at : unproven.getFirst().previous())) {
            throw new Corruption(newest.path(), newest.end(), "no batch ends at the durable bound " + bound);
        }
    }

    /** The segments that hold data, oldest first. The caller owns them. */
    List<Segment> segments() {
        return segments;
    }

    /** Obsolete files left by an interrupted operation. */
    List<String> leftovers() {
        return leftovers;
    }

    /** The end of the history. */
    Zxid last() {
        return at;
    }

    /** The zxid up to which the log is known to have been fsynced. */
    Zxid bound() {
        return bound;
    }

    /** The batches after the bound, in order. They are intact but may never have been fsynced. */
    List<Batch> unproven() {
        return unproven;
    }

    /** The torn tail, or null. */
    @Nullable
    Torn torn() {
        return torn;
    }

    /** The number of the last group of meta's generation, 0 if it has none. */
    long groupNumber() {
        return generation == meta.generation() ? groupNumber : 0;
    }

    LogSummary summary() {
        return summary;
    }
}
