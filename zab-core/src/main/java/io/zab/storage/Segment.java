package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** One file of the log: consecutive groups of one generation, followed by zeros. Confined to the log thread. */
final class Segment {
    private final SegmentName name;
    private final String path;
    private final DiskFile file;
    private final BatchIndex index = new BatchIndex();
    private Zxid last;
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
        DiskFile file = disk.open(name.path(), false);
        try {
            return new Segment(name, file);
        } catch (IOException | RuntimeException e) {
            DiskFile.closeAfter(file, e);
            throw e;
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

    /** Registers the next batch, which is stored at {@code position}. */
    void register(Batch batch, long position, long groupEnd) {
        index.offer(batch.previous(), position, groupEnd);
        last = batch.last();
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
        for (; at < GroupHeader.align(groupEnd); at++) {
            if (!staging.hasRemaining()) {
                written += drain(staging, written);
            }
            staging.put((byte) 0);
        }
        written += drain(staging, written);
        preallocation.onGroup(written - position);
        if (written > filled) {
            filled = preallocation.sizeFor(written);
            file.setSize(filled);
        }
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
        return end > 0 && (file.size() < end || Groups.headerAt(new FileWindow(file, GroupHeader.BYTES), 0) == null);
    }

    void close() throws IOException {
        file.close();
    }
}
