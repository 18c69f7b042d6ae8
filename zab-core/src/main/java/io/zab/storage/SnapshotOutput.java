package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Writes a snapshot under a temporary name. Closing the stream fsyncs the file and reads it back to verify it. After a
 * failed write the file stays incomplete, even when closed.
 */
final class SnapshotOutput extends OutputStream {
    private static final int FIRST_BYTES = 4096;
    /** Fsync at this interval. The log's fsync on the same disk can wait until all of these bytes are written. */
    private static final long SYNC_BYTES = 4 << 20;
    /** The interval for a backup or a restored directory, whose disk may be a share with a slow fsync. */
    private static final long RARE_SYNC_BYTES = 32 << 20;

    private static final int MAX_BYTES = SnapshotFormat.CHUNK_HEAD_BYTES + SnapshotFormat.CHUNK_BYTES;

    private final Disk disk;
    private final String name;
    private final Zxid zxid;
    private final DiskFile file;
    /** Grows up to a full chunk, because most snapshots are smaller than that. */
    private byte[] chunk = new byte[FIRST_BYTES];

    private int filled = SnapshotFormat.CHUNK_HEAD_BYTES;
    private long syncBytes = SYNC_BYTES;
    private long position;
    private long synced;
    private long chunks;
    private long total;
    private boolean failed;
    private boolean closed;
    private volatile boolean abandoned;

    SnapshotOutput(Disk disk, String name, SnapshotHeader header) throws IOException {
        this(disk, name, header, 1);
    }

    SnapshotOutput(Disk disk, String name, SnapshotHeader header, int format) throws IOException {
        this(disk, name, header, format, 0);
    }

    SnapshotOutput(Disk disk, String name, SnapshotHeader header, int format, long highestEpoch) throws IOException {
        this.disk = disk;
        this.name = name;
        this.zxid = header.zxid();
        this.file = disk.open(name, true);
        try {
            file.setSize(0);
            ByteBuffer head = SnapshotFormat.encodeHead(header, format, highestEpoch);
            position = head.remaining();
            file.write(0, head);
        } catch (IOException | RuntimeException e) {
            // Do not leak the file: on a full disk, for example, this is retried repeatedly.
            DiskFile.closeAfter(file, e);
            throw e;
        }
    }

    /** Lengthens the interval between fsyncs, for a file outside a running node's directory. */
    void syncRarely() {
        syncBytes = RARE_SYNC_BYTES;
    }

    /**
     * Prevents further writes, because the directory is about to be unlocked. May be called from any thread, even after
     * {@link #close}.
     */
    void abandon() throws IOException {
        abandoned = true;
        file.close();
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            throw new IOException("The snapshot is closed");
        }
        int at = offset;
        int left = length;
        while (left > 0) {
            if (filled == chunk.length) {
                chunk = Arrays.copyOf(chunk, Math.min(MAX_BYTES, 4 * chunk.length));
            }
            int count = Math.min(left, chunk.length - filled);
            System.arraycopy(bytes, at, chunk, filled, count);
            filled += count;
            at += count;
            left -= count;
            if (filled == MAX_BYTES) {
                writeChunk();
            }
        }
    }

    private void writeChunk() throws IOException {
        int length = filled - SnapshotFormat.CHUNK_HEAD_BYTES;
        int checksum = SnapshotFormat.chunkChecksum(zxid, chunks, length, chunk, SnapshotFormat.CHUNK_HEAD_BYTES);
        put(ByteBuffer.wrap(chunk, 0, filled).putInt(0, length).putInt(4, checksum));
        chunks++;
        total += length;
        filled = SnapshotFormat.CHUNK_HEAD_BYTES;
    }

    private void put(ByteBuffer bytes) throws IOException {
        if (failed) {
            throw new IOException("The snapshot " + name + " is incomplete because an earlier write failed");
        }
        int length = bytes.remaining();
        failed = true; // cleared on success
        if (abandoned) {
            throw new IOException("The snapshot " + name + " was abandoned because the store is closed");
        }
        file.write(position, bytes);
        position += length;
        if (position - synced >= syncBytes) {
            file.sync();
            synced = position;
        }
        failed = false;
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try (file) {
            if (filled > SnapshotFormat.CHUNK_HEAD_BYTES) {
                writeChunk();
            }
            byte[] sum = ByteBuffer.allocate(Long.BYTES).putLong(0, total).array();
            ByteBuffer end = ByteBuffer.allocate(SnapshotFormat.END_BYTES);
            end.putInt(4, SnapshotFormat.chunkChecksum(zxid, chunks, 0, sum, 0)).putLong(8, total);
            put(end);
            // Sync the content before the name, so that a file found after a power loss is complete.
            file.sync();
            SnapshotInput.verify(file, name, zxid);
        }
        disk.syncDirectory(name.substring(0, Math.max(0, name.lastIndexOf('/'))));
    }
}
