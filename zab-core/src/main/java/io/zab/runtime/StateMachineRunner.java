package io.zab.runtime;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.storage.Store;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The application's state machine as the apply thread sees it: what it throws gets the words that people need. Confined to the apply thread. */
final class StateMachineRunner {
    private final MountTable machines;
    private final Store store;
    private final StoreUsers users;
    private final Consumer<Zxid> firstOfEpoch;
    private long epoch;

    /**
     * @param firstOfEpoch told the zxid of the first transaction of each epoch, once it is applied
     */
    StateMachineRunner(MountTable machines, Store store, StoreUsers users, Consumer<Zxid> firstOfEpoch) {
        this.machines = machines;
        this.store = store;
        this.users = users;
        this.firstOfEpoch = firstOfEpoch;
    }

    /** Returns the result: a byte array for mount 0, any value for a typed state machine. */
    @Nullable
    Object apply(int mount, Transaction transaction) {
        Object result;
        try {
            result = machines.apply(mount, transaction);
        } catch (StateMachineFailure e) {
            throw e;
        } catch (Throwable t) {
            throw new StateMachineFailure(failed(mount, transaction, "threw " + t), t);
        }
        if (mount == 0 && result == null) {
            throw new StateMachineFailure(
                    failed(mount, transaction, "returned null"), new NullPointerException("apply returned null"));
        }
        if (transaction.zxid().epoch() != epoch) {
            epoch = transaction.zxid().epoch();
            firstOfEpoch.accept(transaction.zxid());
        }
        return result;
    }

    private String failed(int mount, Transaction transaction, String how) {
        return machines.describe(mount) + " " + how + " when it applied transaction " + transaction.zxid() + " of peer "
                + transaction.proposer() + " (" + transaction.payload().limit()
                + " bytes). This node cannot stay equal to the"
                + " others and stops; its data is intact. Correct the state machine and start again: it will be given this transaction again";
    }

    /** A view of the state as it is after {@code zxid}. */
    Snapshot snapshot(Zxid zxid) {
        Snapshot view;
        try {
            view = machines.snapshot();
        } catch (Throwable t) {
            throw new StateMachineFailure(noView(zxid, "threw " + t), t);
        }
        if (view == null) {
            throw new StateMachineFailure(
                    noView(zxid, "returned null"), new NullPointerException("snapshot returned null"));
        }
        return view;
    }

    /** The format of the view that {@link #snapshot} returns now. */
    int snapshotFormat() {
        return machines.snapshotFormat();
    }

    private static String noView(Zxid zxid, String how) {
        return "the state machine " + how + " when it was asked for a snapshot after " + zxid
                + ", and nobody knows what state it is in. This node stops; its data is intact. Correct the state machine and start again";
    }

    /**
     * Replaces the whole state by a snapshot of the store.
     *
     * @throws SnapshotUnopened if it cannot be opened; the state is as it was
     * @throws StoreFailure if it cannot be read to its end; nobody knows what state that leaves
     */
    void restore(Zxid zxid) {
        if (!users.enter()) {
            // Not passed over in silence: what comes next would be applied to another state.
            throw new StoreFailure(
                    "the snapshot at " + zxid + " cannot be restored: the data directory is closed",
                    new IllegalStateException("closed"));
        }
        ReadFailure failure = new ReadFailure();
        try {
            int format = opening(zxid, () -> store.snapshotFormat(zxid));
            try (DataInputStream in =
                    new DataInputStream(failure.noting(opening(zxid, () -> store.openSnapshot(zxid))))) {
                machines.restore(format, in);
            }
        } catch (StoreFailure | StateMachineFailure e) {
            throw e;
        } catch (Throwable t) {
            failure.rethrow(zxid);
            throw new StateMachineFailure(
                    "the state machine could not restore the snapshot at " + zxid + ": " + t
                            + ". This node stops; its data is intact. Correct the state machine",
                    t);
        } finally {
            users.leave();
        }
        failure.rethrow(zxid); // the state machine may have taken it for the end
    }

    private interface SnapshotAccess<T> {
        T get() throws IOException;
    }

    private static <T> T opening(Zxid zxid, SnapshotAccess<T> access) {
        try {
            return access.get();
        } catch (IOException | RuntimeException e) {
            throw new SnapshotUnopened(
                    "the snapshot at " + zxid + " cannot be read: " + e + ". Look at disk and file system", e);
        }
    }
}
