package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The log: a sequence of contiguous segments, followed by appended batches that are not yet written. Confined to the
 * log thread.
 *
 * <pre>
 *   base ... segment | segment | newest segment ... written = durable | pending ... last
 * </pre>
 *
 * <p>This class does not use {@code meta}. {@link DiskStore} orders log writes and meta writes.
 */
final class SegmentedLog implements AutoCloseable {
    /** Small enough to stay in the processor's cache between the copy and the write. */
    private static final int STAGING_BYTES = 256 * 1024;
    /** A multiple of the sector size, as are all larger buffers, so a group and its padding fit in one write. */
    private static final int FIRST_STAGING_BYTES = 4096;

    private static final int WINDOW_BYTES = 128 * 1024;
    /** Bounds the heap that one read needs, which for tiny batches is several times their length. */
    private static final int READ_BATCHES_MAX = 4096;

    private final Disk disk;
    private final long segmentBytes;
    private final Preallocation preallocation;
    private final AtomicLong syncs;
    private final List<Segment> segments;
    private final List<Batch> pending = new ArrayList<>();
    private ByteBuffer staging = ByteBuffer.allocate(0);
    /** The file of a prepared segment that is not yet in use. */
    private @Nullable DiskFile prepared;

    private long groupNumber;
    private Zxid last;
    private Zxid durable;

    /**
     * Creates a log from recovered segments.
     *
     * @param segments the durable segments, oldest first; may be empty
     * @param last the last zxid of the history
     * @param groupNumber the number of this generation's last group, or 0 if it has none
     */
    SegmentedLog(Disk disk, long segmentBytes, AtomicLong syncs, List<Segment> segments, Zxid last, long groupNumber) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.preallocation = new Preallocation(segmentBytes);
        this.syncs = syncs;
        this.segments = new ArrayList<>(segments);
        this.last = last;
        this.durable = last;
        this.groupNumber = groupNumber;
    }

    /** The zxid before the first record that can be read. */
    Zxid base() {
        return segments.getFirst().name().start();
    }

    /** The size of the written groups. */
    long bytes() {
        return segments.stream().mapToLong(Segment::end).sum();
    }

    /** The last zxid, including pending batches. */
    Zxid last() {
        return last;
    }

    /** Everything up to here survives a power loss. */
    Zxid durable() {
        return durable;
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Whether the next group needs a new segment. */
    boolean isSegmentFull() {
        return newest().end() >= segmentBytes;
    }

    private Segment newest() {
        return segments.getLast();
    }

    /** Queues a batch for the next group, without copying it. */
    void append(Batch batch) {
        if (!batch.previous().equals(last)) {
            throw new IllegalStateException(
                    "Batch " + batch + " follows " + batch.previous() + ", but the log ends at " + last);
        }
        pending.add(batch);
        last = batch.last();
    }

    /** Writes all pending batches as one group and fsyncs it. */
    void writePending(long metaNumber) throws IOException {
        writeGroup(newest(), pending, durable, groupNumber + 1, metaNumber);
        // Advance only after the fsync: this value is reported as durable and goes into the next group's header.
        durable = last;
        groupNumber++;
        pending.clear();
    }

    private void writeGroup(Segment segment, List<Batch> batches, Zxid bound, long number, long metaNumber)
            throws IOException {
        long length = 0;
        for (Batch batch : batches) {
            length += batch.lengthBytes();
        }
        GroupHeader header = new GroupHeader(
                segment.name().generation(),
                number,
                metaNumber,
                bound,
                batches.getFirst().previous(),
                batches.getLast().last(),
                Math.toIntExact(length),
                GroupHeader.batchCheck(segment.name().salt(), batches),
                segment.name().salt());
        ensureStaging(GroupHeader.BYTES + length);
        segment.write(header, batches, staging, preallocation);
        segment.file().sync();
        syncs.incrementAndGet();
    }

    private void ensureStaging(long wanted) {
        long capacity = Math.clamp(Long.highestOneBit(wanted - 1) * 2, FIRST_STAGING_BYTES, STAGING_BYTES);
        if (staging.capacity() < capacity) {
            staging = ByteBuffer.allocate((int) capacity);
        }
    }

    /**
     * Creates an empty segment with a durable name. Its content is ignored until {@code meta} refers to it. After that,
     * {@link #roll}, {@link #replaceTail} or {@link #replaceAll} starts using it.
     *
     * <p>The folder sync also makes earlier deletions durable, so no file of an abandoned generation can reappear.
     */
    Segment prepare(SegmentName name) throws IOException {
        return prepare(name, disk.open(name.path(), true));
    }

    /** Like {@link #prepare(SegmentName)}, with the file already open. */
    Segment prepare(SegmentName name, DiskFile file) throws IOException {
        prepared = file;
        file.setSize(0);
        syncFolder();
        return new Segment(name, file);
    }

    /** Durably copies batches of this log into a segment of the next generation. */
    void copyInto(Segment next, List<Batch> batches, long metaNumber) throws IOException {
        if (batches.isEmpty()) {
            return;
        }
        writeGroup(next, batches, next.name().start(), 1, metaNumber);
    }

    /** Continues the log in {@code next}, which has the same generation and starts at the last written zxid. */
    void roll(Segment next) throws IOException {
        Segment before = newest();
        if (before.name().equals(next.name())) {
            disk.mark(StorageMark.EMPTY_SEGMENT_RECREATED);
            segments.remove(before); // it was empty and has just been recreated
            before.close();
        } else {
            before.trim();
        }
        switchTo(next);
    }

    /** Like {@link #roll}, but without any disk operation. The previous segment must not be empty. */
    void switchTo(Segment next) {
        segments.add(next);
        prepared = null;
    }

    /**
     * Checks that the log can be truncated after {@code to}.
     *
     * @throws IllegalStateException if {@code to} is neither the base nor the end of a written batch
     */
    void requireBatchEnd(Zxid to) throws IOException {
        if (to.equals(base())) {
            return;
        }
        if (to.isBefore(base()) || to.isAfter(durable)) {
            throw new IllegalStateException(to + " is outside the written log, " + base() + " to " + durable);
        }
        segmentWith(to).endOf(to);
    }

    /** The segment that holds the record at {@code zxid}. */
    private Segment segmentWith(Zxid zxid) {
        for (int i = segments.size() - 1; i >= 0; i--) {
            if (segments.get(i).name().start().isBefore(zxid)) {
                return segments.get(i);
            }
        }
        throw new IllegalStateException(zxid + " is not after the base " + base());
    }

    /**
     * Removes everything after the start of {@code next}, the first segment of a new generation, and continues there.
     * {@code meta} already excludes that data. Removing it durably keeps a later generation from treating it as valid.
     */
    void replaceTail(Segment next) throws IOException {
        Zxid to = next.name().start();
        while (!segments.isEmpty() && !newest().name().start().isBefore(to)) {
            disk.mark(StorageMark.CUT_WHOLE_SEGMENTS);
            remove(newest());
        }
        if (!segments.isEmpty() && newest().last().isAfter(to)) {
            disk.mark(StorageMark.CUT_IN_THE_MIDDLE);
            newest().truncateAfter(to);
            syncs.incrementAndGet();
        }
        startGeneration(next);
    }

    /** Removes all segments after a snapshot install, and continues in {@code next}. */
    void replaceAll(Segment next) throws IOException {
        while (!segments.isEmpty()) {
            remove(newest());
        }
        startGeneration(next);
    }

    private void startGeneration(Segment next) throws IOException {
        syncFolder();
        switchTo(next);
        groupNumber = next.last().equals(next.name().start()) ? 0 : 1;
        last = next.last();
        durable = last;
    }

    /**
     * Drops the segments whose records are all at or before {@code keepFrom}, except the newest segment, and passes
     * their files to {@code spares}, oldest first.
     */
    void retireBefore(Zxid keepFrom, SpareSegments spares) throws IOException {
        while (segments.size() > 1 && !segments.get(1).name().start().isAfter(keepFrom)) {
            disk.mark(StorageMark.OLD_SEGMENTS_DELETED);
            Segment oldest = segments.remove(0);
            oldest.close();
            spares.retire(oldest.path(), oldest.fileBytes());
        }
    }

    private void remove(Segment segment) throws IOException {
        segments.remove(segment);
        segment.close();
        disk.discard(segment.path());
    }

    private void syncFolder() throws IOException {
        disk.syncDirectory(SegmentName.FOLDER);
        syncs.incrementAndGet();
    }

    /**
     * Reads at least one batch after {@code after}, and more while they fit in {@code maxBytes}, up to
     * {@value #READ_BATCHES_MAX}. The batches do not keep the read buffer alive.
     *
     * @param after a batch boundary at or after the base and before the end of the log
     * @throws Corruption if a batch is corrupt
     */
    List<Batch> read(Zxid after, int maxBytes) throws IOException {
        List<Batch> found = new ArrayList<>();
        long remainingBytes = maxBytes;
        Zxid at = after;
        for (int i = firstSegmentAfter(after); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (!at.isBefore(segment.last())) {
                continue;
            }
            SegmentCursor cursor = new SegmentCursor(segment, at, WINDOW_BYTES);
            while (cursor.hasNext()) {
                if (!found.isEmpty() && isFull(found, cursor.peekLength(), remainingBytes)) {
                    return found;
                }
                Batch batch = cursor.next().compact();
                found.add(batch);
                remainingBytes -= batch.lengthBytes();
                at = batch.last();
            }
        }
        addPending(found, at, remainingBytes);
        if (found.isEmpty()) {
            throw new IllegalStateException(after + " is not the end of a batch in the log, " + base() + " to " + last);
        }
        return found;
    }

    private static boolean isFull(List<Batch> found, int nextBytes, long remainingBytes) {
        return nextBytes > remainingBytes || found.size() >= READ_BATCHES_MAX;
    }

    /** Returns the index of the first segment that may hold records after {@code after}. */
    private int firstSegmentAfter(Zxid after) {
        int i = segments.size() - 1;
        while (i > 0 && segments.get(i).name().start().isAfter(after)) {
            i--;
        }
        return i;
    }

    private void addPending(List<Batch> found, Zxid after, long remainingBytes) {
        Zxid at = after;
        long left = remainingBytes;
        for (Batch batch : pending) {
            if (batch.previous().equals(at)) {
                if (!found.isEmpty() && isFull(found, batch.lengthBytes(), left)) {
                    return;
                }
                disk.mark(StorageMark.READ_BEFORE_IT_WAS_WRITTEN);
                found.add(batch);
                left -= batch.lengthBytes();
                at = batch.last();
            }
        }
    }

    /** Returns the segments that a start from this snapshot needs. */
    List<Segment> segmentsAfter(Zxid snapshot) {
        return List.copyOf(segments.subList(firstSegmentAfter(snapshot), segments.size()));
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
        if (prepared != null) {
            prepared.close();
        }
    }
}
