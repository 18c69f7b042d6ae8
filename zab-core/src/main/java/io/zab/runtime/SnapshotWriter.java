package io.zab.runtime;

import io.zab.Snapshot;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.RecordKind;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.storage.Store;
import io.zab.transport.Waiting;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Takes a snapshot after so many transactions or bytes of log. The view is taken on the apply thread, between two batches; it is written by a thread that lives
 * as long as the writing. The peer decides when it is published. One that fails costs nothing but the place in the log: it is tried again later.
 */
final class SnapshotWriter {
    /** After a first failure, and twice as long after each that follows it. */
    private static final long RETRY_SECONDS = 10;

    private static final int DOUBLINGS_MAX = 6;

    /** After so long it is said that one is still being written, if another is due. */
    private static final long LONG_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * What the record of an epoch, or of a process that has started, weighs, in transactions. Each leaves an entry or a file that only a snapshot removes, and in a cluster that is hardly used nothing
     * else may come for years.
     */
    private static final long CHANGE_WEIGHT = 1000;

    /** So much is written between two looks at the room that is left. */
    private static final long LOOK_BYTES = 1 << 20;

    private final StateMachineRunner runner;
    private final Store store;
    private final StoreUsers users;
    private final Mailbox<Input> protocol;
    private final DiskSpace space;
    private final NodeLog log;
    private final long everyTransactions;
    private final long everyBytes;

    private volatile boolean closed;
    private volatile @Nullable Thread writing;
    private volatile boolean failed;
    private final AtomicInteger failures = new AtomicInteger();
    private volatile long failedNanos;

    // Apply thread.
    private long transactions;
    private long bytes;
    private long notBeforeNanos = System.nanoTime();
    private long takenNanos;

    SnapshotWriter(
            StateMachineRunner runner,
            Store store,
            StoreUsers users,
            Mailbox<Input> protocol,
            DiskSpace space,
            NodeLog log,
            long everyTransactions,
            long everyBytes) {
        this.runner = runner;
        this.store = store;
        this.users = users;
        this.protocol = protocol;
        this.space = space;
        this.log = log;
        this.everyTransactions = everyTransactions;
        this.everyBytes = everyBytes;
    }

    /** Apply thread: a batch has been applied. Takes a snapshot if it is time; what the state machine throws comes through. */
    void applied(Batch batch, Applier applier) {
        transactions += weight(batch);
        bytes += batch.lengthBytes();
        if (failed) {
            failed = false;
            notBeforeNanos = failedNanos + TimeUnit.SECONDS.toNanos(retrySeconds());
            // As it was when the one that failed was taken, or more: it is due at once when the time has come.
            transactions = Math.max(transactions, everyTransactions);
        }
        if ((transactions >= everyTransactions || bytes >= everyBytes) && isFree()) {
            SnapshotHeader header = applier.snapshotHeader();
            if (header != null) {
                take(header);
            }
        }
    }

    private long weight(Batch batch) {
        boolean change = batch.kind() == RecordKind.EPOCH || batch.kind() == RecordKind.BIRTH;
        return change ? Math.max(batch.count(), Math.min(CHANGE_WEIGHT, everyTransactions / 100)) : batch.count();
    }

    private long retrySeconds() {
        return RETRY_SECONDS << Math.min(Math.max(0, failures.get() - 1), DOUBLINGS_MAX);
    }

    /** Apply thread: the state was replaced by a snapshot; the log begins anew. */
    void restored() {
        transactions = 0;
        bytes = 0;
    }

    private boolean isFree() {
        long now = System.nanoTime();
        Thread thread = writing;
        if (thread != null) {
            RuntimeMark.SNAPSHOT_STILL_WRITTEN.hit();
        }
        if (thread != null && now - takenNanos >= LONG_NANOS) {
            takenNanos = now;
            log.warn(
                    "a snapshot is still being written, and another one is due: the log grows until it has ended; "
                            + Waiting.at(thread),
                    null);
        }
        return thread == null && !closed && now - notBeforeNanos >= 0;
    }

    private void take(SnapshotHeader header) {
        Snapshot view = runner.snapshot(header.zxid());
        int format = runner.snapshotFormat();
        transactions = 0;
        bytes = 0;
        takenNanos = System.nanoTime();
        Thread thread = NodeThreads.create(log.threadName("snapshot"), () -> write(header, format, view));
        writing = thread;
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            // There is no thread to be had: as any snapshot that fails, it costs the node nothing.
            writing = null;
            failed(header.zxid(), e);
        }
    }

    private void write(SnapshotHeader header, int format, Snapshot view) {
        long began = System.nanoTime();
        try {
            if (!users.enter()) {
                return;
            }
            try {
                writeFile(header, format, view);
            } catch (Throwable t) {
                discard(header.zxid(), t);
                throw t;
            } finally {
                users.leave();
            }
            log.debug("snapshot at {} written in {} ms", header.zxid(), (System.nanoTime() - began) / 1_000_000);
            Zxid zxid = header.zxid();
            failures.set(0);
            protocol.put(peer -> peer.snapshotWritten(zxid));
        } catch (Throwable t) {
            failed(header.zxid(), t);
        } finally {
            writing = null;
        }
    }

    private void failed(Zxid zxid, Throwable why) {
        failures.incrementAndGet();
        failedNanos = System.nanoTime();
        failed = true;
        if (closed) {
            RuntimeMark.SNAPSHOT_GIVEN_UP.hit();
        } else {
            RuntimeMark.SNAPSHOT_FAILED.hit();
            log.warn(
                    "the snapshot at " + zxid
                            + " could not be written; the node goes on, the log grows, and it is tried again in "
                            + retrySeconds() + " s at the earliest",
                    why);
        }
    }

    /** What is half written may be large, and what kept it from being written may be a full disk. */
    private void discard(Zxid zxid, Throwable because) {
        try {
            store.discardSnapshot(zxid);
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }

    private void writeFile(SnapshotHeader header, int format, Snapshot view) throws IOException {
        long leftToLog = space.leftToLog();
        Output output = new Output(store.writeSnapshot(header, format), leftToLog);
        // Closing is what makes it durable; one that was given up is closed, too, but never reported.
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(output, 1 << 16))) {
            view.writeTo(out);
            // The application may have closed it, and written on: that would be left in the buffer.
            out.flush();
        }
        output.requireWhole();
    }

    /** Gives up what is being written. Any thread. */
    void close() {
        closed = true;
    }

    /** The thread that writes, null if none does. */
    @Nullable
    Thread thread() {
        return writing;
    }

    /**
     * Where the application writes to. It takes nothing more once the node closes, nor after a failure: a {@link java.io.PrintStream} keeps that to itself, and what it
     * writes next would stand behind a gap.
     */
    private final class Output extends OutputStream {
        private final OutputStream file;
        private final long leftToLog;
        private long unlookedBytes;
        private @Nullable Throwable failure;

        Output(OutputStream file, long leftToLog) {
            this.file = file;
            this.leftToLog = leftToLog;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            requireWhole();
            try {
                leaveRoomForTheLog(length);
                file.write(bytes, offset, length);
            } catch (Throwable t) {
                failure = t;
                throw t;
            }
        }

        @Override
        public void close() throws IOException {
            try {
                file.close();
            } catch (Throwable t) {
                failure = t;
                throw t;
            }
        }

        private void leaveRoomForTheLog(int length) throws IOException {
            unlookedBytes += length;
            if (unlookedBytes >= LOOK_BYTES) {
                unlookedBytes = 0;
                space.require(leftToLog);
            }
        }

        /** Also for who has written to the end and noticed nothing. */
        void requireWhole() throws IOException {
            if (closed) {
                throw new IOException("the node closes");
            }
            if (failure != null) {
                throw new IOException("a part of it could not be written: " + failure, failure);
            }
        }
    }
}
