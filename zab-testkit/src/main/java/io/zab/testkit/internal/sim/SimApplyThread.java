package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import io.zab.message.PeerEntry;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.protocol.ondisk.ApplyControl;
import io.zab.protocol.ondisk.ApplyControl.Kind;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Simulates the apply thread and the snapshot thread of a process, under the real {@link ApplyControl}. */
final class SimApplyThread implements Applier.Sink, ApplyControl.Driver {
    private final SimProcess process;
    private final Environment environment;
    private final ModelPeer model;
    private final Store store;
    private final Applier applier;
    private final ApplyControl control;
    private final Deque<Object> waiting = new ArrayDeque<>();
    private final SimReads reads;
    private final SimReads renewals;
    private final Application application;
    /** Null unless the run has databases. */
    private final @Nullable SimMounts mounts;

    private final @Nullable SimExports exports;
    /** The last applied or restored record, which may be inside a batch. */
    private Zxid position = Zxid.NONE;

    private boolean applying;
    private long queuedBytes;
    private int sinceSnapshot;
    private int snapshots;
    private @Nullable Kind writing;
    private Zxid taken = Zxid.NONE;
    private boolean timerSet;
    private int failIn;
    private byte[] answer = {};
    private @Nullable IOException unopened;

    SimApplyThread(
            SimProcess process,
            Environment environment,
            Store store,
            PeerId id,
            BootId boot,
            @Nullable SimMounts mounts)
            throws IOException {
        this.mounts = mounts;
        this.exports =
                mounts == null ? null : new SimExports(process, environment, store.exports(), mounts, this::wake);
        this.process = process;
        this.environment = environment;
        this.model = process.model();
        this.store = store;
        this.application = environment.application(id);
        this.renewals = new SimReads(process, application);
        this.reads = new SimReads(process, application);
        SnapshotHeader snapshot = store.recovered().snapshot();
        this.applier = new Applier(id, boot, snapshot);
        this.control = new ApplyControl(applier, this, process.clock());
    }

    Application application() {
        return application;
    }

    boolean busy() {
        return applying || writing != null;
    }

    /** Whether the apply thread has work, regardless of the snapshot thread. */
    boolean isApplying() {
        return applying;
    }

    void offer(Batch batch) {
        waiting.add(batch);
        queuedBytes += batch.lengthBytes();
        process.queued("its apply thread", queuedBytes, process.bounds().apply());
        plan();
    }

    void offer(SnapshotHeader header) {
        waiting.add(header);
        plan();
    }

    void offer(SimReads.IndexedRead read) {
        waiting.add(read);
        plan();
    }

    void renew(SimRead renewal, Zxid point) {
        renewal.awaited = point;
        renewals.add(new SimReads.IndexedRead(renewal, point));
        wake();
    }

    Zxid position() {
        return position;
    }

    /** Makes the state machine throw on the n-th transaction from now. */
    void failAt(int transaction) {
        failIn = transaction;
    }

    Zxid snapshotForEmptyPeer() {
        wake();
        return control.requestForEmptyPeer(writing != null, process.clock());
    }

    private void plan() {
        if (!waiting.isEmpty()) {
            wake();
        } else if (!timerSet && control.idleNanos(process.clock()) != Long.MAX_VALUE) {
            timerSet = environment.wakeAfter(process, Math.max(0, control.idleNanos(process.clock())), () -> {
                timerSet = false;
                wake();
            });
        }
    }

    private void wake() {
        if (!applying && !waitsForView()) {
            applying = true;
            environment.schedule(process, Environment.Work.APPLY, () -> onDatabase(this::applyWaiting));
        }
    }

    private boolean waitsForView() {
        return mounts != null && writing != null && waiting.peek() instanceof SnapshotHeader;
    }

    /** Runs work that may commit the database. */
    private void onDatabase(Runnable work) {
        process.onDisk(() -> {
            try {
                work.run();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        });
    }

    private static void unchecked(SimProcess.DiskWork work) {
        try {
            work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void applyWaiting() {
        applying = false;
        if (waitsForView()) {
            return;
        }
        runRenewals();
        Object first = waiting.poll();
        if (first instanceof SnapshotHeader header) {
            restore(header);
        } else if (first != null) {
            Zxid before = applier.applied();
            try {
                take(first);
                while (!waiting.isEmpty()
                        && !(waiting.peek() instanceof SnapshotHeader)
                        && !environment.isApplyBusy(process)) {
                    take(waiting.remove());
                }
            } catch (ApplyFailure _) {
                if (unopened == null) {
                    process.stateMachineFailed();
                } else {
                    process.storageFailed(unopened);
                }
                return;
            }
            Zxid zxid = applier.applied();
            if (!zxid.equals(before)) {
                @Nullable PeerEntry own = applier.own();
                process.input(quorumPeers -> quorumPeers.peer().applied(zxid, own));
            }
        }
        if (process.dead()) {
            return;
        }
        if (mounts != null) {
            unchecked(mounts::commit);
        }
        control.afterRound(process.clock());
        reads.report();
        renewals.report();
        plan();
    }

    private void take(Object next) {
        if (next instanceof Batch batch) {
            apply(batch);
        } else {
            reads.add((SimReads.IndexedRead) next);
            runReads();
        }
    }

    private void runRenewals() {
        if (control.mayRead()) {
            renewals.runThrough(position, () -> {});
        }
    }

    private void runReads() {
        runRenewals();
        if (control.mayRead()) {
            reads.runThrough(applier.applied(), () -> {
                if (mounts != null) {
                    unchecked(mounts::read);
                }
            });
        }
    }

    private void apply(Batch batch) {
        if (!control.mayApply()) {
            throw new ApplyFailure();
        }
        queuedBytes -= batch.lengthBytes();
        applier.apply(batch, this);
        position = batch.last();
        if (mounts != null) {
            unchecked(() -> mounts.afterBatch(applier.place()));
        }
        environment.note(process.id(), "apply", batch, batch.last().value());
        environment.model().applied(model, batch, application.digest(batch.last()));
        runReads();
        int interval = environment.snapshotEvery();
        control.afterBatch(sinceSnapshot >= interval, sinceSnapshot > interval / 4, process.clock());
    }

    @Override
    public byte[] transaction(int mount, Transaction transaction) {
        if (failIn > 0 && --failIn == 0) {
            throw new ApplyFailure();
        }
        runRenewals();
        sinceSnapshot++;
        environment.model().listeners().effect(model, transaction);
        if (mounts != null) {
            mounts.apply(transaction);
        }
        answer = application.apply(transaction);
        position = transaction.zxid();
        return answer;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // two requests may have equal results
    public void completed(long sequence, Zxid zxid, @Nullable Object result) {
        if (result != answer) {
            throw new Violation(
                    "ClientGuarantees", "S26", model + " completed " + zxid + " with the result of another request");
        }
        process.clients().completed(sequence, zxid);
    }

    // ---- Snapshots

    private void restore(SnapshotHeader header) {
        try {
            restoreFrom(header);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains(SimDisk.FAILURE)) {
                process.storageFailed(e);
            } else {
                // A snapshot from the next leader replaced this one while it was queued. That one is restored next.
                environment.note(process.id(), "no longer there", header, 1);
                unopened = e;
                control.onUnopened(process.clock());
                awaitLater(e);
            }
            return;
        }
        unopened = null;
        control.onRestored(header);
        position = header.zxid();
        sinceSnapshot = 0;
        Zxid zxid = header.zxid();
        @Nullable PeerEntry own = applier.own();
        environment.note(process.id(), "restored", zxid, zxid.value());
        process.input(quorumPeers -> quorumPeers.restored(zxid, own));
        runReads();
    }

    /**
     * Waits for the replacement snapshot. The runtime gives up after ten seconds; the simulator fails only if the model
     * shows corruption.
     */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private void awaitLater(IOException e) {
        environment.schedule(process, Environment.Work.SNAPSHOT, () -> {
            if (unopened == e && model.corrupt()) {
                process.storageFailed(e);
            } else if (unopened == e) {
                awaitLater(e);
            }
        });
    }

    private void restoreFrom(SnapshotHeader header) throws IOException {
        try (DataInputStream in = store.openSnapshot(header.zxid())) {
            if (mounts != null && exports != null) {
                exports.drop();
                mounts.restore(store.snapshotFormat(header.zxid()), in, header);
            }
            application.restore(in);
        }
        environment.model().restored(model, header.zxid(), application.digest(header.zxid()));
    }

    @Override
    public boolean isAhead() {
        return mounts != null && mounts.isAhead();
    }

    @Override
    public boolean isExportWanted() {
        return exports != null && exports.isWanted();
    }

    @Override
    public boolean owesSnapshot() {
        return mounts != null && mounts.owesCheckpoint();
    }

    @Override
    public @Nullable Kind blockerOf(Kind wanted) {
        return writing;
    }

    @Override
    public void start(Kind kind, SnapshotHeader header) {
        boolean misplaced =
                kind == Kind.SNAPSHOT && (isExportWanted() || header.zxid().equals(taken));
        if (writing != null || unopened != null || isAhead() || misplaced) {
            throw Violation.of("D4", "%s begins a view (%s) at %s out of turn", model, kind, header.zxid());
        }
        writing = kind;
        if (kind == Kind.EXPORT && mounts != null && exports != null) {
            unchecked(() -> exports.start(header, mounts.fullCopy(application.snapshot()), this::endView));
        } else {
            unchecked(() -> takeSnapshot(header));
        }
    }

    private void endView() {
        writing = null;
        if (mounts != null) {
            mounts.endView();
            plan();
        }
    }

    private void takeSnapshot(SnapshotHeader header) throws IOException {
        SimMounts.View view = mounts == null
                ? new SimMounts.View(1, application.snapshot())
                : mounts.snapshot(header.zxid(), application.snapshot());
        taken = header.zxid();
        sinceSnapshot = 0;
        environment.model().listeners().snapshotTaken(model, header);
        if (snapshots++ == 0) {
            DeduplicationTrial.of(process, header);
        }
        environment.schedule(process, Environment.Work.SNAPSHOT, () -> beginSnapshot(header, view));
    }

    private void beginSnapshot(SnapshotHeader header, SimMounts.View view) {
        writing(header, () -> {
            DataOutputStream out = new DataOutputStream(store.writeSnapshot(header, view.format()));
            view.bytes().writeTo(out);
            environment.schedule(process, Environment.Work.SNAPSHOT, () -> endSnapshot(header, out));
        });
    }

    private void endSnapshot(SnapshotHeader header, OutputStream out) {
        writing(header, () -> {
            out.close();
            control.onWritten(0);
            endView();
            Zxid zxid = header.zxid();
            environment.note(process.id(), "wrote snapshot", zxid, zxid.value());
            boolean shrunk = environment.shrinksState() && mounts == null;
            process.input(quorumPeers -> {
                if (shrunk) {
                    quorumPeers.peer().stateShrunk(zxid);
                }
                quorumPeers.peer().snapshotWritten(zxid);
            });
        });
    }

    /** Runs one step of a snapshot write. A failure discards only this snapshot; a later one is attempted. */
    private void writing(SnapshotHeader header, SimProcess.DiskWork work) {
        process.onDisk(() -> {
            try {
                work.run();
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).contains(SimDisk.FAILURE) && !model.corrupt()) {
                    throw Violation.of(
                            "Storage", "%s failed to write a snapshot without an injected disk fault: %s", model, e);
                }
                control.onFailed(process.clock());
                endView();
                environment.note(
                        process.id(), "snapshot failed", e, header.zxid().value());
                store.discardSnapshot(header.zxid());
            }
        });
    }

    /** An injected state machine failure. */
    private static final class ApplyFailure extends RuntimeException {
        private static final long serialVersionUID = 1;

        ApplyFailure() {
            super("the state machine fails", null, false, false);
        }
    }
}
