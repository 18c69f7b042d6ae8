package io.zab.runtime.apply;

import io.zab.Snapshot;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.ondisk.ApplyControl;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.NodeMetrics;
import io.zab.runtime.support.RuntimeMark;
import io.zab.storage.Checkpoint;
import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes a snapshot or a checkpoint. The peer decides when to publish it. After a failure, the log grows until the retry. */
public final class SnapshotWriter {
    private final StateMachineRunner runner;
    private final ApplyControl control;
    private final SnapshotPolicy policy;
    private final NodeStore files;
    private final NodeScope scope;
    private volatile Zxid failedAt = Zxid.NONE;
    private volatile @Nullable Throwable lastFailure;
    private volatile boolean writingShrunk;

    SnapshotWriter(
            StateMachineRunner runner, ApplyControl control, SnapshotPolicy policy, NodeStore files, NodeScope scope) {
        this.runner = runner;
        this.control = control;
        this.policy = policy;
        this.files = files;
        this.scope = scope;
    }

    /** Returns why a snapshot at or after that position has failed, or null. Any thread. */
    public @Nullable Throwable failureSince(Zxid position) {
        return failedAt.isBefore(position) ? null : lastFailure;
    }

    /** Returns whether the snapshot of a state that has shrunk is being written. Any thread. */
    boolean isWritingShrunk() {
        return writingShrunk;
    }

    /** Takes the views, and returns the task that writes them. Apply thread. */
    Runnable capture(SnapshotHeader header, ViewJobs.Job job) {
        long reportedBytes = runner.stateBytes();
        boolean checkpoint = runner.machines().takesCheckpoints();
        boolean shrunk = policy.hasShrunk() && !checkpoint;
        writingShrunk = shrunk;
        policy.onSnapshot(reportedBytes);
        Zxid zxid = header.zxid();
        Snapshot view = runner.snapshot(job.views, checkpoint);
        int format = checkpoint ? Checkpoint.SNAPSHOT_FORMAT : runner.snapshotFormat();
        return () -> {
            long began = System.nanoTime();
            NodeMetrics.Span span = scope.log().metrics().beginSnapshot(zxid);
            try {
                long bytes = write(header, format, view, job);
                long nanos = System.nanoTime() - began;
                scope.log().debug("snapshot at {} written in {} ms", zxid, nanos / 1_000_000);
                control.onWritten(nanos);
                policy.onStored(bytes, reportedBytes, nanos);
                scope.mailbox().put(peer -> {
                    if (shrunk) {
                        peer.stateShrunk(zxid);
                    }
                    peer.snapshotWritten(zxid);
                });
                span.end(null);
            } catch (Throwable t) {
                if (!job.isCancelled() || scope.stop().get() == null) {
                    span.end(t);
                }
                onFailure(zxid, job, t);
            } finally {
                writingShrunk = false;
            }
        };
    }

    private long write(SnapshotHeader header, int format, Snapshot view, ViewJobs.Job job) throws IOException {
        long logReserveBytes = files.space().logReserveBytes();
        if (!files.users().enter()) {
            throw new IOException("the data directory is closed");
        }
        // Closing makes the file durable. An abandoned snapshot is closed too, but never reported.
        try (OutputStream file = files.store().writeSnapshot(header, format)) {
            return ViewOutput.writeView(view, file, job, () -> files.space().require(logReserveBytes));
        } catch (Throwable t) {
            try {
                files.store().discardSnapshot(header.zxid());
            } catch (IOException e) {
                t.addSuppressed(e);
            }
            throw t;
        } finally {
            files.users().leave();
        }
    }

    private void onFailure(Zxid zxid, ViewJobs.Job job, Throwable cause) {
        if (job.isCancelled()) {
            RuntimeMark.SNAPSHOT_GIVEN_UP.hit(); // The node closes, or restores a newer snapshot.
            return;
        }
        lastFailure = cause;
        failedAt = zxid;
        long seconds = TimeUnit.NANOSECONDS.toSeconds(control.onFailed(System.nanoTime()));
        RuntimeMark.SNAPSHOT_FAILED.hit();
        String retry =
                "the node keeps running and its log grows. The next attempt is in " + seconds + " s at the earliest";
        scope.log().warn("the snapshot at " + zxid + " could not be written; " + retry, cause);
    }
}
