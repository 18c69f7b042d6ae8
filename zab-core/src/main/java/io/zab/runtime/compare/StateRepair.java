package io.zab.runtime.compare;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Snapshot;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.protocol.control.CheckRecord.Repair;
import io.zab.protocol.ondisk.ApplyControl.Kind;
import io.zab.runtime.apply.SnapshotRestore;
import io.zab.runtime.apply.ViewJobs;
import io.zab.runtime.log.DiskSpace;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.MountedDatabase;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.mount.SkippedState;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.status.NodeScope;
import io.zab.storage.Checkpoint;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.storage.RepairFiles;
import io.zab.storage.Store;
import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces this node's state with the one that another node has at the same log position. The copy becomes an ordinary
 * local snapshot, so the log and the accepted epoch stay as they are, and the node keeps voting. Apply thread.
 */
public final class StateRepair {
    private static final long POLL_NANOS = 100_000_000;

    private final CheckContext context;
    private final NodeScope scope;
    private final StateTransfer transfer;
    private final Applier applier;
    private final Store store;
    private final DiskSpace space;

    public StateRepair(CheckContext context, StateTransfer transfer, Applier applier) {
        this.context = context;
        this.scope = context.scope();
        this.transfer = transfer;
        this.applier = applier;
        this.store = context.files().store();
        this.space = context.files().space();
    }

    void send(Repair request, Zxid position) {
        ViewOutput.Check deadline = deadlineOf(request);
        try {
            if (context.machines().snapshotFormat() == SkippedState.SNAPSHOT_FORMAT) {
                throw new IOException("it is incomplete. Name a voter");
            }
            requireNoView();
            context.views()
                    .jobs
                    .start(Kind.REPAIR, job -> capture(request.node(), position, deadline.and(job), job), () -> {});
        } catch (Throwable t) {
            transfer.new Channel(request.node(), position, deadline).abort(describe(t));
        }
    }

    private List<Runnable> capture(PeerId receiver, Zxid position, ViewOutput.Check cancel, ViewJobs.Job job) {
        StateTransfer.Channel channel = transfer.new Channel(receiver, position, cancel);
        int format = context.machines().snapshotFormat();
        Snapshot view = Objects.requireNonNull(context.machines().snapshot(job.views));
        return List.of(() -> {
            try {
                channel.write(format);
                ViewOutput.writeView(view, channel, cancel, () -> {});
                channel.finish();
            } catch (Throwable t) {
                channel.abort(describe(t));
            }
        });
    }

    /** Returns an empty string once the copy is in use and durable, or else why the state is unchanged. */
    String receive(Repair request) {
        if (!context.files().users().enter()) {
            return "the node has stopped";
        }
        try {
            SnapshotHeader header = Objects.requireNonNull(applier.snapshotHeader());
            String kept;
            try {
                kept = replace(request, header);
            } catch (IOException | ExecutionException e) {
                scope.log().warn("the repair from node " + request.source() + " failed; the state is unchanged", e);
                store.discardSnapshot(header.zxid());
                return describe(e);
            }
            scope.mailbox().put(peer -> peer.snapshotWritten(header.zxid()));
            // This waits only for the node's own disk, whose stalls are monitored.
            while (store.durableSnapshot().isBefore(header.zxid())) {
                context.requireRunning();
                Thread.sleep(10);
            }
            context.machines().database().endRepair();
            scope.log()
                    .info("repaired from node " + request.source() + " at " + header.zxid()
                            + ". The earlier state is in " + kept);
            return "";
        } catch (IOException | InterruptedException e) {
            scope.stop().stop(Reason.STORAGE_FAILED, "the snapshot of a repair could not be stored: " + e, e);
            return describe(e);
        } finally {
            context.files().users().leave();
            scope.board().publishProgress("");
        }
    }

    private String replace(Repair request, SnapshotHeader header)
            throws IOException, ExecutionException, InterruptedException {
        requireNoView();
        Zxid position = header.zxid();
        ViewOutput.Check cancel = deadlineOf(request);
        StateTransfer.Channel channel = transfer.new Channel(request.source(), position, cancel);
        int format = Objects.requireNonNull(channel.next())[0];
        try (OutputStream file = store.writeSnapshot(header, format)) {
            ViewOutput.writeView(
                    out -> {
                        long bytes = 0;
                        for (byte[] chunk = channel.next(); chunk != null; chunk = channel.next()) {
                            out.write(chunk);
                            bytes += chunk.length;
                            scope.board().publishProgress((bytes >> 20) + " MiB so far");
                        }
                    },
                    file,
                    cancel,
                    this::requireSpace);
        }
        int ownFormat = context.machines().snapshotFormat();
        MountedDatabase database = context.machines().database();
        String kept;
        boolean keepsFolder = false;
        try {
            kept = keep(header, ownFormat, context.machines()::snapshot, cancel);
        } catch (ExecutionException unreadable) {
            if (database.mount() == MountedDatabase.NO_MOUNT) {
                throw unreadable;
            }
            cancel.run();
            scope.log()
                    .warn(
                            "no backup of this node's state could be written, so the repair keeps its database's folder",
                            unreadable.getCause());
            endViews(cancel);
            ownFormat = Checkpoint.SNAPSHOT_FORMAT;
            kept = keep(header, ownFormat, group -> context.machines().checkpoint(group, database::reference), cancel);
            keepsFolder = true;
        }
        endViews(cancel);
        String folder = keepsFolder ? " and " + database.keepFolder() : "";
        database.beginRepair();
        try {
            SnapshotRestore copy = new SnapshotRestore(position, scope.board()::publishProgress);
            restore(
                    copy,
                    context.machines()::restore,
                    context.disk(),
                    RepairFiles.unpublished(position),
                    position,
                    format);
        } catch (IOException | RuntimeException unreadable) {
            database.abandonRepair();
            restoreKept(context.disk(), context.machines(), kept, position, ownFormat);
            throw new IOException("it cannot restore the copy: " + unreadable.getMessage(), unreadable);
        }
        database.endRestore(header.place());
        return kept + folder;
    }

    private String keep(
            SnapshotHeader header,
            int format,
            Function<OpenViews.Group, @Nullable Snapshot> state,
            ViewOutput.Check cancel)
            throws IOException, ExecutionException, InterruptedException {
        AtomicReference<FutureTask<String>> task = new AtomicReference<>();
        Function<ViewJobs.Job, List<Runnable>> capture = job -> {
            Snapshot view = Objects.requireNonNull(state.apply(job.views));
            FutureTask<String> write = new FutureTask<>(
                    () -> RepairFiles.keep(context.disk(), header, format, view, cancel.and(job), this::requireSpace));
            task.set(write);
            return List.of(write);
        };
        CountDownLatch ended = new CountDownLatch(1);
        try {
            context.views().jobs.start(Kind.REPAIR, capture, ended::countDown);
        } catch (RuntimeException | Error e) {
            throw new ExecutionException(e);
        }
        try {
            while (!ended.await(POLL_NANOS, TimeUnit.NANOSECONDS)) {
                cancel.run();
            }
        } catch (IOException e) {
            throw new IOException("the writeTo of its own state has not returned, and " + e.getMessage(), e);
        }
        return Objects.requireNonNull(task.get()).get();
    }

    /** Returns to the node's own state. A failure stops the node, because its state is then unknown. */
    static void restoreKept(Disk disk, MountTable machines, String path, Zxid position, int format) {
        SnapshotRestore own = new SnapshotRestore(position, _ -> {});
        try {
            restore(
                    own,
                    format == Checkpoint.SNAPSHOT_FORMAT ? machines::restore : machines::restoreBesideDatabase,
                    disk,
                    path,
                    position,
                    format);
        } catch (IOException | RuntimeException e) {
            own.stopOnReadError();
            throw new StateMachineFailure(
                    "the state machine could restore neither the copy nor its own state: " + e
                            + ". This node stops; its data is intact. Fix restore and restart",
                    e);
        }
    }

    private static void restore(
            SnapshotRestore restore, SnapshotRestore.Target machines, Disk disk, String path, Zxid position, int format)
            throws IOException {
        try (DiskFile file = restore.track(() -> disk.open(path, false))) {
            SnapshotRestore.Access<InputStream> state = () -> RepairFiles.read(file, path, position);
            restore.run(machines, format, restore.track(file::size), restore.track(state), state);
        }
    }

    /** Ends the views of queries and backups. Backups begin again after the repair. */
    private void endViews(ViewOutput.Check cancel) throws IOException {
        OpenViews views = context.machines().views();
        try {
            while (!views.cancelAndAwait(System.nanoTime() + POLL_NANOS)) {
                cancel.run();
            }
        } catch (IOException e) {
            throw new IOException("a query or the writeTo of a backup has not returned, and " + e.getMessage(), e);
        }
    }

    private void requireNoView() throws IOException {
        if (context.views().jobs.isBusy(_ -> true)) {
            throw new IOException("it is writing a snapshot. Retry");
        }
    }

    private void requireSpace() throws IOException {
        space.require(space.logReserveBytes());
    }

    private ViewOutput.Check deadlineOf(Repair request) {
        long until = System.nanoTime() + request.timeoutNanos();
        return () -> context.requireBefore(until);
    }

    private static String describe(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isEmpty() ? failure.toString() : message;
    }
}
