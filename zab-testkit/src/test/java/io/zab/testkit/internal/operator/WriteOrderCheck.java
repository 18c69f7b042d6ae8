package io.zab.testkit.internal.operator;

import io.zab.Zxid;
import io.zab.message.Promise;
import io.zab.message.StoreOp;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Checks that a store keeps its operations in order even without syncs between them. The protocol usually waits for a
 * sync, which would hide a missing write barrier.
 *
 * <p>Each operation of a process is repeated on a copy of its disk without any sync. A power loss must then leave the
 * state after some prefix of the operations. The model of a full run checks that the prefix is long enough.
 */
final class WriteOrderCheck {
    /** The limit per process. Each operation costs one recovery. */
    private static final int OPERATIONS_MAX = 40;

    interface Opener {
        Store open(SimDisk disk) throws IOException;
    }

    private record State(Promise promise, Zxid last) {
        static State of(Store store) {
            return new State(
                    store.recovered().promise(), store.recovered().range().last());
        }

        State after(StoreOp op) {
            if (op instanceof StoreOp.SavePromise save) {
                return new State(save.promise(), last);
            }
            if (op instanceof StoreOp.Append append) {
                return new State(promise, append.batch().last());
            }
            if (op instanceof StoreOp.Truncate truncate) {
                return new State(promise, truncate.to());
            }
            return op instanceof StoreOp.InstallSnapshot install
                    ? new State(promise, install.header().zxid())
                    : this;
        }
    }

    private final SimDisk copy;
    private final Opener opener;
    private final Store store;
    private final SplittableRandom random;
    private final List<State> states = new ArrayList<>();

    /** Creates a check for a disk whose directory was just opened. */
    WriteOrderCheck(SimDisk disk, Opener opener, SplittableRandom random) throws IOException {
        this.copy = disk.exactCopy(random.split());
        this.opener = opener;
        this.store = opener.open(copy);
        this.random = random;
        states.add(State.of(store));
    }

    /** Called before the process executes an operation. */
    void perform(StoreOp op) throws IOException {
        // The copy has no local snapshots, and a directory marked as rolled back recovers nothing.
        if (states.size() > OPERATIONS_MAX || op instanceof StoreOp.PublishSnapshot || op instanceof StoreOp.Condemn) {
            return;
        }
        store.perform(op);
        states.add(states.get(states.size() - 1).after(op));
        SimDisk left = copy.exactCopy(random.split());
        left.powerLoss();
        State found = State.of(opener.open(left));
        if (!states.contains(found)) {
            throw Violation.of(
                    "Recovery", "a power loss after the unsynced %s leaves %s, which is none of %s", op, found, states);
        }
    }
}
