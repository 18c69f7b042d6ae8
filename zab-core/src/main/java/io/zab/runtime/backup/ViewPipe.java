package io.zab.runtime.backup;

import io.zab.Snapshot;
import io.zab.runtime.support.Threads;
import io.zab.storage.ViewOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a view on a thread of its own, a few chunks ahead of the thread that calls {@link #writeTo}. The view's writes can
 * therefore fail, and release it, while that other thread hangs.
 */
final class ViewPipe implements Snapshot {
    private static final long POLL_MILLIS = 20;
    private static final int CHUNKS_MAX = 8;
    private static final byte[] WAKE_UP = {};

    private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);
    private final ViewOutput.Check wanted;
    private final LongConsumer waits;
    private final Thread thread;
    private volatile @Nullable Throwable failure;
    private volatile boolean ended;

    /** @param waits receives the nanoseconds for which the full pipe has blocked the view, in short steps */
    ViewPipe(String name, Snapshot view, ViewOutput.Check wanted, LongConsumer waits) {
        this.wanted = wanted;
        this.waits = waits;
        this.thread = Threads.daemon(name, () -> fill(view));
    }

    Thread thread() {
        return thread;
    }

    private void fill(Snapshot view) {
        try {
            ViewOutput.writeView(view, new Inlet(), wanted, () -> {});
        } catch (Throwable t) {
            failure = t;
        } finally {
            ended = true;
            var _ = chunks.offer(WAKE_UP); // The reader of a full pipe is not asleep.
        }
    }

    /** Passes on the view's bytes, and then its exception. */
    @Override
    public void writeTo(DataOutputStream out) throws IOException {
        try {
            while (!ended || !chunks.isEmpty()) {
                byte[] chunk = chunks.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
                if (chunk != null) {
                    out.write(chunk);
                } else {
                    wanted.run();
                }
            }
        } catch (InterruptedException _) {
            throw interrupted();
        }
        Throwable thrown = failure;
        if (thrown instanceof RuntimeException e) {
            throw e;
        } else if (thrown instanceof Error e) {
            throw e;
        } else if (thrown != null) {
            throw thrown instanceof IOException e ? e : new IOException(thrown);
        }
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("the backup was interrupted");
    }

    /** Receives at most one chunk of a snapshot file at a time. */
    private final class Inlet extends OutputStream {
        private boolean closed;

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (closed) {
                throw new IOException("The snapshot is closed");
            }
            byte[] chunk = Arrays.copyOfRange(bytes, offset, offset + length);
            try {
                boolean added = chunks.offer(chunk);
                while (!added) {
                    wanted.run();
                    long start = System.nanoTime();
                    added = chunks.offer(chunk, POLL_MILLIS, TimeUnit.MILLISECONDS);
                    // Any time beyond the timeout was a pause of this process.
                    waits.accept(Math.min(System.nanoTime() - start, TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)));
                }
            } catch (InterruptedException _) {
                throw interrupted();
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
