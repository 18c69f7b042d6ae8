package io.zab.runtime.apply;

import io.zab.OnDiskState;
import io.zab.ScannedState;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.runtime.log.StoreUsers;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.MountedDatabase;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.mount.SkippedState;
import io.zab.runtime.mount.SnapshotSection;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Checkpoint;
import io.zab.storage.Store;
import io.zab.storage.ViewOutput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Calls the application's state machine and wraps its failures in explanatory exceptions. Confined to the apply thread.
 */
public final class StateMachineRunner {
    /** The state machine's {@code snapshot()} threw, so its view cannot be written. */
    static final class SnapshotFailure extends IOException {
        private static final long serialVersionUID = 1;

        SnapshotFailure(Throwable cause) {
            super("snapshot() failed: " + cause, cause);
        }
    }

    private static final long VIEW_WARNING_SECONDS = 30;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The size of a restored snapshot's file, and how long the restore took. */
    public record Restored(long bytes, long nanos) {}

    private final MountTable machines;
    private final Store store;
    private final StoreUsers users;
    private final NodeLog log;
    private final Consumer<Zxid> firstOfEpoch;
    private long epoch;

    /** See {@link io.zab.protocol.DriverControl#stopIfSnapshotThrows}. */
    volatile boolean underTest;

    /**
     * Creates a runner.
     *
     * @param firstOfEpoch receives the zxid of each epoch's first transaction after it is applied
     */
    public StateMachineRunner(
            MountTable machines, Store store, StoreUsers users, NodeLog log, Consumer<Zxid> firstOfEpoch) {
        this.machines = machines;
        this.store = store;
        this.users = users;
        this.log = log;
        this.firstOfEpoch = firstOfEpoch;
    }

    /** Returns the result: a byte array from the untyped state machine (mount 0), or any value from a typed one. */
    @Nullable
    Object apply(int mount, Transaction transaction) {
        Object result;
        try {
            result = machines.apply(mount, transaction);
        } catch (StateMachineFailure e) {
            throw e;
        } catch (Throwable t) {
            throw new StateMachineFailure(
                    applyFailureMessage(mount, transaction, "threw " + t)
                            + machines.advise(mount, t, fixApply(transaction)),
                    t);
        }
        if (mount == 0 && result == null) {
            throw new StateMachineFailure(
                    applyFailureMessage(mount, transaction, "returned null") + fixApply(transaction),
                    new NullPointerException("apply returned null"));
        }
        if (transaction.zxid().epoch() != epoch) {
            epoch = transaction.zxid().epoch();
            firstOfEpoch.accept(transaction.zxid());
        }
        return result;
    }

    private String applyFailureMessage(int mount, Transaction transaction, String how) {
        return machines.describe(mount) + " " + how + " while applying transaction " + transaction.zxid() + " of peer "
                + transaction.proposer() + " (" + transaction.payload().limit()
                + " bytes). This node stops because its state may now differ from the others'; its data is intact. ";
    }

    private static String fixApply(Transaction transaction) {
        return "Fix the state machine and restart; the transaction will be applied again. To refuse it, throw CommandRejectedException. "
                + StateMachineFailure.lastResort(transaction.zxid());
    }

    /** Any thread. */
    public OpenViews views() {
        return machines.views();
    }

    /** Captures the state. A failure only makes the view throw, so that the node goes on (rule D9). The caller closes the group. */
    public Snapshot copy(OpenViews.Group group) {
        return copy(group, UnaryOperator.identity());
    }

    /** Like {@link #copy(OpenViews.Group)}, but lets the caller wrap the database's part. */
    public Snapshot copy(OpenViews.Group group, UnaryOperator<Snapshot> databasePart) {
        return capture(() -> machines.snapshot(group, databasePart), false);
    }

    /** Whether the node has a database whose views may run beside any other. */
    public boolean hasIndependentViews() {
        return machines.machines(true).stream()
                .anyMatch(
                        machine -> machine.state() instanceof ScannedState state && state.replicaViewsAreIndependent());
    }

    /** Like {@link #copy}, for {@link OnDiskState#integrityCheck}. The view writes nothing. */
    public Snapshot integrityCheck(OpenViews.Group group, ViewOutput.Check wanted) {
        for (MountTable.Machine machine : machines.machines(true)) {
            if (machine.state() instanceof OnDiskState state) {
                Snapshot check = capture(() -> group.add(state.integrityCheck()), false);
                return _ -> check.writeTo(new DataOutputStream(new OutputStream() {
                    @Override
                    public void write(int progress) throws IOException {
                        wanted.run();
                    }
                }));
            }
        }
        return _ -> {};
    }

    /** Like {@link #copy}, for the node's own snapshot or checkpoint. */
    Snapshot snapshot(OpenViews.Group group, boolean checkpoint) {
        boolean onlyHeap = checkpoint || database().mount() == MountedDatabase.NO_MOUNT;
        return capture(() -> checkpoint ? machines.checkpoint(group) : machines.snapshot(group), underTest && onlyHeap);
    }

    MountedDatabase database() {
        return machines.database();
    }

    private static Snapshot capture(Supplier<@Nullable Snapshot> views, boolean fatal) {
        try {
            return Objects.requireNonNull(views.get(), "it returned null");
        } catch (Throwable t) {
            if (fatal) {
                throw new StateMachineFailure(
                        "snapshot() failed: " + t
                                + ". This test node stops. In production, its log would fill the disk. Fix snapshot()",
                        t);
            }
            return _ -> {
                throw new SnapshotFailure(t);
            };
        }
    }

    long stateBytes() {
        try {
            return machines.stateBytes();
        } catch (RuntimeException e) {
            throw new StateMachineFailure(
                    "stateBytes() threw " + e
                            + ". This node stops; its data is intact. Fix the state machine and restart",
                    e);
        }
    }

    MountTable machines() {
        return machines;
    }

    public SkippedState skipped() {
        return machines.skipped();
    }

    /** The format of the view that {@link #snapshot} returns now. */
    public int snapshotFormat() {
        return machines.snapshotFormat();
    }

    /** Cancels all views and waits for them, because they may read what a restore frees. Returns false if the node closes first. */
    boolean endViews(BooleanSupplier closed, Consumer<String> progress) {
        long began = System.nanoTime();
        long warnings = 0;
        while (!views().cancelAndAwait(System.nanoTime() + POLL_NANOS)) {
            if (closed.getAsBoolean()) {
                return false;
            }
            progress.accept("a restore waits for the writeTo of a view to return");
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
            if (seconds / VIEW_WARNING_SECONDS > warnings) {
                warnings = seconds / VIEW_WARNING_SECONDS;
                log.warn(
                        "a restore has waited " + seconds + " s for writeTo to return, and this node is not ready until"
                                + " it does. writeTo must end when a write throws, and a query when it is cancelled; "
                                + views().describeWriters(),
                        null);
            }
        }
        return true;
    }

    /**
     * Replaces the whole state with a stored snapshot. Call {@link #endViews} first.
     *
     * @param progress receives how much has been read, and an empty string at the end
     * @throws SnapshotUnopened if it cannot be opened; the state is unchanged
     * @throws StoreFailure if it cannot be read completely; the state is then unknown
     */
    public Restored restore(Zxid zxid, Consumer<String> progress) {
        if (!users.enter()) {
            // Skipping the restore would apply later transactions to the wrong state.
            throw new StoreFailure(
                    "the snapshot at " + zxid + " cannot be restored: the data directory is closed",
                    new IllegalStateException("closed"));
        }
        SnapshotRestore restore = new SnapshotRestore(zxid, progress);
        long began = System.nanoTime();
        try {
            int format = opening(zxid, () -> store.snapshotFormat(zxid));
            long length = opening(zxid, () -> store.snapshotBytes(zxid));
            SnapshotRestore.Access<InputStream> file = () -> store.openSnapshot(zxid);
            restore.run(
                    (stored, in, again) -> replaceState(zxid, stored, in, again),
                    format,
                    length,
                    opening(zxid, file),
                    file);
            return new Restored(length, System.nanoTime() - began);
        } catch (StoreFailure | StateMachineFailure e) {
            restore.stopOnReadError();
            throw e;
        } catch (Throwable t) {
            restore.stopOnReadError();
            String advice = StateMachineFailure.adviseOnDecoding(t, "Fix the state machine and restart");
            throw new StateMachineFailure(
                    "the state machine could not restore the snapshot at " + zxid + ": " + t
                            + ". This node stops; its data is intact. "
                            + database().advise(t, advice),
                    t);
        } finally {
            users.leave();
            progress.accept("");
        }
    }

    private void replaceState(Zxid zxid, int format, DataInputStream in, SnapshotSection.Source again)
            throws IOException {
        if (format != Checkpoint.SNAPSHOT_FORMAT) {
            database().beginRestore();
        }
        machines.restoreStored(zxid, format, in, again);
    }

    private static <T> T opening(Zxid zxid, SnapshotRestore.Access<T> access) {
        try {
            return access.get();
        } catch (IOException | RuntimeException e) {
            throw new SnapshotUnopened(
                    "the snapshot at " + zxid + " cannot be read: " + e + ". Check the disk and file system", e);
        }
    }
}
