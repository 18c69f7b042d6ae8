package io.zab.storage;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.stream.IntStream;

/**
 * Runs a state machine's {@code restore}, and tells lost state from a trailer that a decompressor did not need.
 *
 * <p>Readers such as {@code GZIPInputStream} fetch blocks, and fetch their trailer only if it lies in the same block as the last
 * value. So if less than a block stays unread, the restore runs again on a stream that keeps the last block together. A reader of
 * blocks then takes all bytes, whereas a plain reader that skips a value skips it again. The first attempt makes no short read.
 */
public final class WholeRestore {
    /** It holds the trailers of gzip, of deflate and of a small zip file, whatever the reader's block size is. */
    private static final int TAIL_BYTES = 256;

    /** A smaller read is taken for a header, and not for a block. */
    private static final int BLOCK_BYTES_MIN = 64;

    /** A state machine's {@code restore}. */
    public interface Target {
        void restore(DataInputStream in) throws IOException;
    }

    /** Opens the state once more, and prepares the state machine for another restore. */
    public interface Again {
        InputStream open() throws IOException;
    }

    private WholeRestore() {}

    /** Reads {@code state} to its end without closing it. Returns the number of bytes that the state machine left unread. */
    public static long run(Target target, InputStream state, Again again) throws IOException {
        Input first = new Input(state, 0, 0);
        long unread = first.restore(target);
        long length = first.position + unread;
        for (int tail : IntStream.of(TAIL_BYTES, first.blockBytes).distinct().toArray()) {
            if (unread > 0 && unread < tail) {
                try (InputStream reopened = again.open()) {
                    if (new Input(reopened, length - tail, length).restore(target) == 0) {
                        return 0;
                    }
                } catch (IOException | RuntimeException _) {
                    // The short read may have confused a plain reader, so the first attempt has the true result.
                    return unread;
                }
            }
        }
        return unread;
    }

    /** Ends no read between the start of the tail and the end, if it began before the tail. Closing it has no effect. */
    private static final class Input extends InputStream {
        private final InputStream state;
        private final long tailStart;
        private final long end;
        private long position;
        private int blockBytes;

        Input(InputStream state, long tailStart, long end) {
            this.state = state;
            this.tailStart = tailStart;
            this.end = end;
        }

        long restore(Target target) throws IOException {
            target.restore(new DataInputStream(this));
            return state.transferTo(OutputStream.nullOutputStream());
        }

        @Override
        public int available() throws IOException {
            return state.available();
        }

        @Override
        public int read() throws IOException {
            int value = state.read();
            position += value < 0 ? 0 : 1;
            return value;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length >= BLOCK_BYTES_MIN) {
                blockBytes = length;
            }
            boolean splitsTail = position < tailStart && position + length > tailStart && position + length < end;
            int count = state.read(bytes, offset, splitsTail ? (int) (tailStart - position) : length);
            position += Math.max(0, count);
            return count;
        }
    }
}
