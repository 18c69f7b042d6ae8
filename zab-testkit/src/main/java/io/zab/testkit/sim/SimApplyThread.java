package io.zab.testkit.sim;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import io.zab.message.PeerEntry;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.storage.Store;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.model.ModelPeer;
import io.zab.testkit.model.Violation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Simulates the apply thread and the snapshot thread of a process. */
final class SimApplyThread implements Applier.Sink {
    private final SimProcess process;
    private final Environment environment;
    private final ModelPeer model;
    private final Store store;
    private final Applier applier;
    private final Deque<Object> waiting = new ArrayDeque<>();
    private final SimReads reads;
    private final Application application;
    private boolean applying;
    private long queuedBytes;
    private int sinceSnapshot;
    private int snapshots;
    private boolean snapshotting;
    private int failIn;
    private byte[] answer = {};
    private @Nullable IOException unopened;

    SimApplyThread(SimProcess process, Environment environment, Store store, PeerId id, BootId boot)
            throws IOException {
        this.process = process;
        this.environment = environment;
        this.model = process.model();
        this.store = store;
        this.application = environment.application(id);
        this.reads = new SimReads(process, application);
        SnapshotHeader snapshot = store.recovered().snapshot();
        this.applier = new Applier(id, boot, snapshot);
    }

    Application application() {
        return application;
    }

    boolean busy() {
        return applying || snapshotting;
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

    /** Makes the state machine throw on the n-th transaction from now. */
    void failAt(int transaction) {
        failIn = transaction;
    }

    private void plan() {
        if (!applying && !waiting.isEmpty()) {
            applying = true;
            environment.schedule(process, Environment.Work.APPLY, this::applyWaiting);
        }
    }

    private void applyWaiting() {
        applying = false;
        Object first = waiting.remove();
        if (first instanceof SnapshotHeader header) {
            restore(header);
        } else {
            Zxid before = applier.applied();
            try {
                take(first);
                while (!waiting.isEmpty()
                        && !(waiting.peek() instanceof SnapshotHeader)
                        && !environment.isApplyBusy(process)) {
                    take(waiting.remove());
                }
            } catch (ApplyFailure e) {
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
                snapshotIfWorthWhile();
            }
        }
        reads.report();
        plan();
    }

    private void take(Object next) {
        if (next instanceof Batch batch) {
            apply(batch);
        } else {
            reads.add((SimReads.IndexedRead) next);
        }
        if (unopened == null) {
            reads.runThrough(applier.applied());
        }
    }

    private void apply(Batch batch) {
        if (unopened != null) {
            throw new ApplyFailure();
        }
        queuedBytes -= batch.lengthBytes();
        applier.apply(batch, this);
        environment.note(process.id(), "apply", batch, batch.last().value());
        environment.model().applied(model, batch, application.digest(batch.last()));
    }

    @Override
    public byte[] transaction(int mount, Transaction transaction) {
        if (failIn > 0 && --failIn == 0) {
            throw new ApplyFailure();
        }
        sinceSnapshot++;
        environment.model().listeners().effect(model, transaction);
        answer = application.apply(transaction);
        return answer;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // two requests may have equal results
    public void completed(long sequence, Zxid zxid, byte[] result) {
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
                awaitLater(e);
            }
            return;
        }
        unopened = null;
        applier.restored(header);
        sinceSnapshot = 0;
        Zxid zxid = header.zxid();
        @Nullable PeerEntry own = applier.own();
        environment.note(process.id(), "restored", zxid, zxid.value());
        process.input(quorumPeers -> quorumPeers.restored(zxid, own));
        reads.runThrough(zxid);
    }

    /**
     * Waits for the replacement snapshot. The runtime gives up after ten seconds; the simulator fails only if the model
     * shows corruption.
     */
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
            application.restore(in);
        }
        environment.model().restored(model, header.zxid(), application.digest(header.zxid()));
    }

    private void snapshotIfWorthWhile() {
        if (snapshotting || sinceSnapshot < environment.snapshotEvery()) {
            return;
        }
        SnapshotHeader header = applier.snapshotHeader();
        if (header == null) {
            return;
        }
        Snapshot view = application.snapshot();
        snapshotting = true;
        sinceSnapshot = 0;
        environment.model().listeners().snapshotTaken(model, header);
        if (snapshots++ == 0) {
            DeduplicationTrial.of(process, header);
        }
        environment.schedule(process, Environment.Work.SNAPSHOT, () -> beginSnapshot(header, view));
    }

    private void beginSnapshot(SnapshotHeader header, Snapshot view) {
        writing(header, () -> {
            DataOutputStream out = new DataOutputStream(store.writeSnapshot(header));
            view.writeTo(out);
            environment.schedule(process, Environment.Work.SNAPSHOT, () -> endSnapshot(header, out));
        });
    }

    private void endSnapshot(SnapshotHeader header, OutputStream out) {
        writing(header, () -> {
            out.close();
            snapshotting = false;
            Zxid zxid = header.zxid();
            environment.note(process.id(), "wrote snapshot", zxid, zxid.value());
            process.input(quorumPeers -> quorumPeers.peer().snapshotWritten(zxid));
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
                snapshotting = false;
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
