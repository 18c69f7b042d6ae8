package io.zab.runtime.apply;

import io.zab.Snapshot;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Exports;
import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/**
 * Writes the full copy that a peer needs if this node's base is a checkpoint. It takes the place of snapshots meanwhile, so no
 * checkpoint purges the log that must follow the copy.
 */
final class ExportWriter {
    private static final long MIB = 1 << 20;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The state may have shrunk after this time. */
    private static final long LACK_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final StateMachineRunner runner;
    private final NodeStore files;
    private final NodeLog log;

    /** What the last attempt had written when it ran out of space, and when. One export runs at a time. */
    private volatile long lackingBytes;

    private volatile long lackedNanos;

    ExportWriter(StateMachineRunner runner, NodeStore files, NodeLog log) {
        this.runner = runner;
        this.files = files;
        this.log = log;
    }

    /** Takes the views, and returns the task that writes them. Apply thread. */
    Runnable capture(SnapshotHeader header, ViewJobs.Job job) {
        Snapshot view = runner.copy(job.views);
        int format = runner.snapshotFormat();
        files.store().exports().begin(header.zxid());
        return () -> write(header, format, view, job);
    }

    private void write(SnapshotHeader header, int format, Snapshot view, ViewJobs.Job job) {
        if (!files.users().enter()) {
            return;
        }
        Exports exports = files.store().exports();
        long began = System.nanoTime();
        log.info("writing a full copy of the state at " + header.zxid()
                + (exports.failure() == null ? " for a peer that the log cannot bring up to date" : " again"));
        try {
            Progress progress = new Progress(header.zxid());
            long bytes;
            try (OutputStream file = exports.write(header, format)) {
                bytes = ViewOutput.writeView(view, file, job.and(exports::requireCurrent), progress);
            }
            exports.finish();
            log.info("wrote the full copy at " + header.zxid() + ": " + (bytes >> 20) + " MiB in "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
        } catch (Throwable t) {
            if (exports.fail(t) && !job.isCancelled()) {
                log.warn(
                        "the full copy at " + header.zxid() + " could not be written, so another voter must send it. "
                                + advise(t) + "; this node retries",
                        t);
            }
        } finally {
            files.users().leave();
        }
    }

    static String advise(Throwable failure) {
        return failure instanceof StateMachineRunner.SnapshotFailure
                ? "Fix the cause of the exception in snapshot()"
                : "The copy needs free space for the whole state. Check the disk and writeTo";
    }

    /** Runs once per MiB. */
    private final class Progress implements ViewOutput.Check {
        private final Zxid position;
        private final long floorBytes = files.space().exportReserveBytes();
        private long bytes;
        private long reportedNanos = System.nanoTime();

        /** Throws if the export would only fill the disk again. */
        Progress(Zxid position) throws IOException {
            this.position = position;
            if (lackingBytes > 0 && reportedNanos - lackedNanos < LACK_NANOS) {
                files.space().require(floorBytes + lackingBytes);
            }
        }

        @Override
        public void run() throws IOException {
            bytes += MIB;
            long now = System.nanoTime();
            try {
                files.space().require(floorBytes);
            } catch (IOException full) {
                lackingBytes = bytes + bytes / 8;
                lackedNanos = now;
                throw full;
            }
            if (now - reportedNanos >= REPORT_NANOS) {
                reportedNanos = now;
                log.info("writing the full copy at " + position + ": " + bytes / MIB + " MiB so far");
            }
        }
    }
}
