package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.MalformedBatchException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the batches of a {@link LogFile}, up to the first that is torn, corrupt or out of sequence. It ignores what is appended meanwhile. */
final class LogReader implements Closeable {
    private static final int WINDOW_BYTES = 256 << 10;

    private final Path path;
    private final FileChannel channel;
    private final long size;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;
    private long offset;
    private Zxid last;

    /**
     * Corruption before the end of a file, which later intact batches prove.
     *
     * @param later the last record of those
     */
    record Damage(String description, Zxid later) {}

    LogReader(LogFile file) throws IOException {
        this(file.path(), file.headBytes(), file.start().zxid());
    }

    /** Starts at the offset of the batch that follows {@code last}. */
    LogReader(Path path, long offset, Zxid last) throws IOException {
        this.path = path;
        this.offset = offset;
        this.last = last;
        this.channel = FileChannel.open(path);
        try {
            this.size = channel.size();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Returns the position of the file's last readable batch, or else its start. */
    static Position endOf(LogFile file) throws IOException {
        try (LogReader reader = new LogReader(file)) {
            Position end = file.start();
            for (Batch batch = reader.next(); batch != null; batch = reader.next()) {
                end = Position.after(batch);
            }
            return end;
        }
    }

    /** Returns the offset of the next batch. */
    long offset() {
        return offset;
    }

    @Nullable
    Batch next() throws IOException {
        Batch batch = batchAt(offset, last);
        if (batch == null || !batch.previous().equals(last)) {
            return null;
        }
        offset += batch.lengthBytes();
        last = batch.last();
        return batch;
    }

    /** Call it when {@link #next} has returned null. Returns null if the file ends there, or is only torn. */
    @Nullable
    Damage damage() throws IOException {
        Zxid found = last;
        Batch first = null;
        long at = offset;
        while (at + Batch.HEADER_BYTES <= size) {
            Batch batch = batchAt(at, found);
            if (batch != null) {
                first = first == null ? batch : first;
                found = batch.last();
            }
            at += batch == null ? 1 : batch.lengthBytes();
        }
        return first == null
                ? null
                : new Damage(
                        path + " is corrupt at byte " + offset + ": the records between " + last + " and "
                                + first.first() + " cannot be read",
                        found);
    }

    /** Checks the zxids before the length is trusted, so that corrupt bytes cause no large read. */
    private @Nullable Batch batchAt(long at, Zxid after) throws IOException {
        if (!load(at, Batch.HEADER_BYTES)) {
            return null;
        }
        int index = (int) (at - windowStart);
        int length = window.getInt(index);
        long previous = window.getLong(index + 8);
        long first = window.getLong(index + 16);
        if (length < Batch.HEADER_BYTES
                || previous < after.value()
                || first <= previous
                || !new Zxid(previous).isFollowedBy(new Zxid(first))
                || !load(at, length)) {
            return null;
        }
        try {
            return Batch.read(window.array(), (int) (at - windowStart), length);
        } catch (MalformedBatchException _) {
            return null;
        }
    }

    /** Returns whether the window has these bytes. Each window is a new array, because batches keep theirs. */
    private boolean load(long at, int length) throws IOException {
        if (at + length > size) {
            return false;
        }
        if (at < windowStart || at + length > windowStart + window.limit()) {
            window = ByteBuffer.allocate((int) Math.min(size - at, Math.max(length, WINDOW_BYTES)));
            windowStart = at;
            int read = 0;
            while (window.hasRemaining() && read >= 0) {
                read = channel.read(window, at + window.position());
            }
            window.flip();
        }
        return at + length <= windowStart + window.limit();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
