package io.zab.runtime.apply;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.concurrent.Wakeups;
import io.zab.message.Batch;
import io.zab.message.PeerEntry;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.CheckRecord;
import io.zab.runtime.mount.MountedDatabase;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.FatalErrorHandler;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.RoundRunner;
import io.zab.runtime.support.RuntimeMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the state machine. It applies committed batches in order, completes this node's own proposals, runs reads
 * between batches, and reports its progress to the protocol.
 *
 * <p>A slow application does not delay heartbeats, and the protocol limits how much work is queued here.
 */
public final class ApplyThread implements Runnable {
    /** The longest interval between progress reports while there is a backlog. */
    private static final long REPORT_NANOS = 1_000_000;

    /** How long to wait for a newer snapshot if the one to restore cannot be opened. */
    private static final long LATER_SNAPSHOT_NANOS = 10_000_000_000L;

    /** The recipes' transactions wake waiting callers. They are short, and run no code of the application. */
    private static final int RECIPES_MOUNT = 256;

    /** How often an idle thread tries to start an urgent snapshot that had to wait. */
    private static final long SNAPSHOT_RETRY_NANOS = 50_000_000;

    private static final byte[] NO_RESULT = {};

    /** Receives the records that decide when a mount becomes active. */
    public interface Announcements {
        default void onAnnouncement(PeerId peer, Announcement announcement) {}

        default void onUnreadable(PeerId peer) {}

        default void onRegistration(PeerId peer) {}

        default void onRestore(SnapshotHeader header) {}
    }

    /** Follows the log to compare and repair the replicas. */
    public interface Checks {
        /** The state machines are still empty. */
        default void onStart() {}

        default void onTransaction(int bytes) {}

        default void onRecord(PeerId peer, CheckRecord record) {}

        default void onRegistration(PeerId peer) {}

        default void onRestore() {}

        /** Returns whether a repair has used this position for its snapshot. */
        default boolean afterBatch(Zxid position) {
            return false;
        }
    }

    /** Thrown to leave a long batch, or the wait before a restore, when the node closes. */
    private static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;

        Stopped() {
            super("the node is closing", null, false, false);
        }
    }

    private final Applier applier;
    private final StateMachineRunner runner;
    private final Completions completions;
    private final ReadRunner reads;
    private final SnapshotWriter snapshots;
    private final StatusBoard board;
    private final Mailbox<List<ApplyWork>> work = new Mailbox<>();
    private final RoundRunner protocol;
    private final FatalErrorHandler fatalErrors;
    private final Announcements announcements;
    private final ApplyProgress progress = new ApplyProgress();
    private final Wakeups wakeups = new Wakeups();
    private final Applier.Sink sink;
    private final MountedDatabase database;
    private volatile boolean closed;
    private Checks checks = new Checks() {};
    private volatile ObjIntConsumer<Transaction> observer = (transaction, mount) -> {};

    private long reportedNanos;
    private boolean unreported;
    /** Set if a snapshot could not be opened: either a newer one replaced it and will follow, or the store failed. */
    private @Nullable SnapshotUnopened openFailure;

    private long openFailureDeadlineNanos;

    public ApplyThread(
            Applier applier,
            StateMachineRunner runner,
            Completions completions,
            ReadRunner reads,
            SnapshotWriter snapshots,
            StatusBoard board,
            RoundRunner protocol,
            FatalErrorHandler fatalErrors,
            Announcements announcements) {
        this.announcements = announcements;
        this.applier = applier;
        this.runner = runner;
        this.completions = completions;
        this.reads = reads;
        this.snapshots = snapshots;
        this.board = board;
        this.protocol = protocol;
        this.fatalErrors = fatalErrors;
        this.sink = new OwnSink();
        this.database = runner.database();
        reads.beforeEach(database::commit);
    }

    /** Call this before the thread starts. */
    public void attach(Checks replicaChecks) {
        checks = replicaChecks;
    }

    /** See {@link io.zab.protocol.DriverControl#observeTransactions}. Any thread. */
    public void observe(ObjIntConsumer<Transaction> transactions) {
        observer = transactions;
    }

    public ApplyProgress progress() {
        return progress;
    }

    /** Queues the work of one protocol round. The caller must not modify the list afterwards. Protocol thread. */
    public void enqueue(List<ApplyWork> round) {
        for (ApplyWork each : round) {
            if (each instanceof ApplyWork.Apply apply) {
                progress.onQueued(apply.batch().count());
            }
        }
        work.put(round);
    }

    /** See {@link io.zab.protocol.DriverSettings#snapshotForEmptyPeer}. Protocol thread. */
    public Zxid snapshotForEmptyPeer() {
        Zxid position = snapshots.requestForEmptyPeer();
        wake();
        return position;
    }

    /** Makes the thread check whether a snapshot or an export is due. Any thread. */
    public void wake() {
        work.put(List.of());
    }

    /** Stops after the current transaction. The next start applies the remaining committed ones. Any thread. */
    public void close() {
        closed = true;
        work.close();
    }

    @Override
    public void run() {
        boolean healthy = false;
        try {
            checks.onStart();
            while (!work.ended()) {
                SnapshotUnopened overdue = expiredOpenFailure();
                for (List<ApplyWork> round : next()) {
                    for (ApplyWork next : round) {
                        execute(next);
                    }
                }
                report();
                database.commit();
                if (openFailure == null && database.isExportWanted()) {
                    progress.onBusy();
                    snapshots.tryExport(applier);
                } else if (openFailure == null && snapshots.isUrgent(applier)) {
                    progress.onBusy();
                    snapshots.tryTake(applier);
                }
                if (overdue != null && overdue == openFailure && !work.ended()) {
                    throw overdue;
                }
            }
            healthy = true;
        } catch (Stopped e) {
            healthy = true;
            RuntimeMark.CLOSED_WITHIN_A_BATCH.hit();
        } catch (StateMachineFailure e) {
            RuntimeMark.STATE_MACHINE_FAILED.hit();
            fatalErrors.stop(Reason.STATE_MACHINE_FAILED, String.valueOf(e.getMessage()), cause(e));
        } catch (StoreFailure e) {
            fatalErrors.stop(Reason.STORAGE_FAILED, String.valueOf(e.getMessage()), cause(e));
        } catch (Throwable t) {
            fatalErrors.stop(Reason.INVARIANT_BROKEN, "the apply thread failed: " + t, t);
        } finally {
            wakeups.release();
            // Complete the requests that were applied, even if a later one failed.
            completions.flush();
            reads.flush();
            database.stop(runner.views(), healthy);
        }
    }

    private List<List<ApplyWork>> next() {
        progress.onIdle();
        if (openFailure != null) {
            return work.take(openFailureDeadlineNanos);
        }
        return snapshots.isUrgent(applier) ? work.take(System.nanoTime() + SNAPSHOT_RETRY_NANOS) : work.take();
    }

    /** Returns the open failure once its wait has expired. Reads do not extend the wait, but queued work runs first. */
    private @Nullable SnapshotUnopened expiredOpenFailure() {
        return openFailure != null && System.nanoTime() - openFailureDeadlineNanos >= 0 ? openFailure : null;
    }

    private static Throwable cause(Throwable e) {
        return e.getCause() == null ? e : e.getCause();
    }

    private void execute(ApplyWork next) {
        progress.onBusy();
        if (next instanceof ApplyWork.Apply apply) {
            apply(apply.batch());
        } else if (next instanceof ApplyWork.Restore restore) {
            restore(restore.header());
        } else if (next instanceof ApplyWork.Read read) {
            reads.add(read);
            runReads();
        } else if (next instanceof ApplyWork.ForgetReads) {
            reads.forgetExpired();
            runReads();
        }
    }

    /** Runs the reads that are due, unless a restore is outstanding or the state machines are at different positions. */
    private void runReads() {
        if (!closed && openFailure == null && !database.isAhead()) {
            reads.runThrough(applier.applied());
        }
    }

    private void apply(Batch batch) {
        if (openFailure != null) {
            throw openFailure;
        }
        // Deliver finished reads first, because the batch may be slow or hang.
        reads.flush();
        applier.apply(batch, sink);
        wakeups.release();
        database.afterBatch(applier.place());
        progress.onBatch(batch.count());
        board.publishApplied(applier.applied());
        unreported = true;
        runReads();
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            report();
        }
        if (!checks.afterBatch(applier.applied())) {
            snapshots.onApplied(batch, progress.meanNanos(), applier);
        }
    }

    private void restore(SnapshotHeader header) {
        report();
        progress.onIdle();
        if (!runner.endViews(() -> closed, board::publishProgress)) {
            throw new Stopped();
        }
        StateMachineRunner.Restored restored;
        try {
            restored = runner.restore(header.zxid(), board::publishProgress);
            openFailure = null;
        } catch (SnapshotUnopened e) {
            // While this restore was queued, a newer leader's snapshot may have replaced the file, so wait for that
            // one. A restore that fails midway is fatal instead, because reads would see a partial state.
            openFailure = e;
            RuntimeMark.SNAPSHOT_UNOPENED.hit();
            openFailureDeadlineNanos = System.nanoTime() + LATER_SNAPSHOT_NANOS;
            return;
        }
        progress.onBusy();
        database.endRestore(header.place());
        applier.restored(header);
        announcements.onRestore(header);
        checks.onRestore();
        board.publishApplied(header.zxid());
        snapshots.onRestored(header.zxid(), restored);
        PeerEntry own = applier.own();
        completions.releaseApplied(own);
        protocol.deliver(peer -> peer.restored(header.zxid(), own));
        runReads();
    }

    private void report() {
        reportedNanos = System.nanoTime();
        PeerEntry own = applier.own();
        completions.releaseApplied(own);
        wakeups.defer(reportedNanos);
        completions.flush();
        wakeups.release();
        reads.flush();
        if (unreported) {
            unreported = false;
            Zxid applied = applier.applied();
            protocol.deliverProgress(peer -> peer.applied(applied, own));
        }
    }

    private final class OwnSink implements Applier.Sink {
        private long startedNanos;
        private @Nullable Object mountResult;

        @Override
        public byte[] transaction(int mount, Transaction transaction) {
            if (closed) {
                throw new Stopped();
            }
            startedNanos = System.nanoTime();
            completions.flushOverdue(startedNanos);
            if (mount == RECIPES_MOUNT) {
                wakeups.defer(startedNanos);
            } else {
                wakeups.release();
            }
            Object result = runner.apply(mount, transaction);
            progress.onTransaction(mount, System.nanoTime() - startedNanos);
            mountResult = result;
            checks.onTransaction(transaction.payload().limit());
            observer.accept(transaction, mount);
            return mount == 0 && result instanceof byte[] bytes ? bytes : NO_RESULT;
        }

        @Override
        public void announced(PeerId peer, ByteBuffer payload) {
            try {
                Announcement announcement = Announcement.decode(payload);
                if (announcement instanceof CheckRecord record) {
                    checks.onRecord(peer, record);
                } else {
                    announcements.onAnnouncement(peer, announcement);
                }
            } catch (IOException e) {
                announcements.onUnreadable(peer);
            }
        }

        @Override
        public void registered(PeerId peer) {
            announcements.onRegistration(peer);
            checks.onRegistration(peer);
        }

        @Override
        public void completed(long sequence, Zxid zxid, byte[] result) {
            completions.completed(sequence, zxid, result, mountResult, startedNanos);
        }
    }
}
