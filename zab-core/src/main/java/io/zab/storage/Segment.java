package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One file of the log: consecutive groups of one generation, followed by zeros or stale bytes. Confined to the log
 * thread.
 */
final class Segment {
    private static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private SegmentName name;
    private String path;
    private final DiskFile file;
    private final BatchIndex index = new BatchIndex();
    private Zxid last;
    private long lastBatchAt;
    private long end;
    private long filled;

    Segment(SegmentName name, DiskFile file) throws IOException {
        this.name = name;
        this.path = name.path();
        this.file = file;
        this.last = name.start();
        this.filled = file.size();
    }

    /** Opens an existing segment file. */
    static Segment open(Disk disk, SegmentName name) throws IOException {
        return in(disk.open(name.path(), false), name);
    }

    /** Takes ownership of an open file, and closes it on failure. */
    static Segment in(DiskFile file, SegmentName name) throws IOException {
        try {
            return new Segment(name, file);
        } catch (IOException | RuntimeException e) {
            DiskFile.closeAfter(file, e);
            throw e;
        }
    }

    /** Gives the file its final name, if it still has that of a spare. The caller must sync the folder. */
    void completeRename(Disk disk) throws IOException {
        if (name.namedAsSpare()) {
            disk.mark(StorageMark.SEGMENT_FOUND_IN_A_SPARE);
            name = name.renamed();
            disk.rename(path, name.path());
            path = name.path();
        }
    }

    SegmentName name() {
        return name;
    }

    String path() {
        return path;
    }

    DiskFile file() {
        return file;
    }

    BatchIndex index() {
        return index;
    }

    /** The zxid of the last valid record, or the segment's start if it is empty. */
    Zxid last() {
        return last;
    }

    /** The byte offset at which the data ends. */
    long end() {
        return end;
    }

    long fileBytes() {
        return filled;
    }

    /** Registers the next batch, which is stored at {@code position}. */
    void register(Batch batch, long position, long groupEnd) {
        index.offer(batch.previous(), position, groupEnd);
        last = batch.last();
        lastBatchAt = position;
        end = position + batch.lengthBytes();
    }

    /**
     * Appends a group without fsyncing it.
     *
     * @param staging the buffer in which the group is assembled; a group that fits needs only one write
     */
    void write(GroupHeader header, List<Batch> batches, ByteBuffer staging, Preallocation preallocation)
            throws IOException {
        long position = GroupHeader.align(end);
        long groupEnd = position + GroupHeader.BYTES + header.length();
        long at = position + GroupHeader.BYTES;
        for (Batch batch : batches) {
            register(batch, at, groupEnd);
            at += batch.lengthBytes();
        }
        staging.clear();
        header.put(staging);
        long written = position;
        for (Batch batch : batches) {
            ByteBuffer bytes = batch.bytes();
            while (bytes.hasRemaining()) {
                if (!staging.hasRemaining()) {
                    written += drain(staging, written);
                }
                int count = Math.min(bytes.remaining(), staging.remaining());
                staging.put(bytes.slice(bytes.position(), count));
                bytes.position(bytes.position() + count);
            }
        }
        // Pad the last sector with zeros. Bytes left there by a misdirected write would make the group look torn.
        for (long padded = paddedEnd(groupEnd); at < padded; ) {
            if (!staging.hasRemaining()) {
                written += drain(staging, written);
            }
            int count = (int) Math.min(padded - at, staging.remaining());
            staging.put(ZEROS, 0, count);
            at += count;
        }
        written += drain(staging, written);
        preallocation.onGroup(written - position);
        if (written > filled) {
            filled = preallocation.sizeFor(written);
            file.setSize(filled);
        }
    }

    /**
     * A recycled file may have left the page cache, and the kernel would read a page before it changed a part of it.
     */
    private long paddedEnd(long groupEnd) {
        long pageEnd = Math.ceilDiv(groupEnd, PAGE_BYTES) * PAGE_BYTES;
        return name.isRecycled() && pageEnd <= filled ? pageEnd : GroupHeader.align(groupEnd);
    }

    private int drain(ByteBuffer staging, long position) throws IOException {
        staging.flip();
        int count = staging.remaining();
        file.write(position, staging);
        staging.clear();
        return count;
    }

    /** Durably truncates the segment after {@code to}, which must end a batch. No more writes may follow. */
    void truncateAfter(Zxid to) throws IOException {
        end = to.equals(name.start()) ? 0 : endOf(to);
        last = to;
        lastBatchAt = 0;
        file.setSize(end);
        file.sync();
        filled = end;
    }

    /** Releases the preallocated space after the last group. No more writes may follow. */
    void trim() throws IOException {
        if (end < filled) {
            file.setSize(end);
            filled = end;
        }
    }

    /**
     * Returns the file offset just after the batch that ends at {@code batchEnd}.
     *
     * @throws IllegalStateException if no batch ends there
     */
    long endOf(Zxid batchEnd) throws IOException {
        int entry = index.floor(new Zxid(batchEnd.value() - 1));
        SegmentCursor cursor = new SegmentCursor(this, index.before(entry), 64 * 1024);
        while (cursor.hasNext()) {
            Zxid reached = cursor.next().last();
            if (reached.equals(batchEnd)) {
                return cursor.position();
            }
            if (reached.isAfter(batchEnd)) {
                break;
            }
        }
        throw new IllegalStateException(batchEnd + " is not the end of a batch in " + path());
    }

    /**
     * Whether written data has disappeared from the file. The length alone does not show this: a write after an
     * external truncation restores the length, but not the first header.
     */
    boolean wasTruncated() throws IOException {
        return end > 0
                && (file.size() < end || Groups.headerAt(new FileWindow(file, GroupHeader.BYTES), 0, name) == null);
    }

    /** Whether a copy has taken the file's name, and lacks the last batch. */
    boolean wasReplaced(Disk disk) throws IOException {
        return ReplacedFiles.lackWrite(disk, path, file, lastBatchAt, end);
    }

    void close() throws IOException {
        file.close();
    }
}
