package io.zab.testkit.copies;

import io.zab.Zxid;
import io.zab.message.Promise;
import io.zab.message.StoreOp;
import io.zab.storage.Store;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.model.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A store keeps the order of its operations by itself, whether anybody waits for a sync between them or not. The protocol mostly does wait, which would hide a missing barrier. So what a process has asked
 * of its store is asked again of a twin of its disk, without any sync; and what a power loss leaves must be what was after one of the operations. (That it is a late enough one the model of whole runs asks.)
 */
final class WriteOrderCheck {
    /** Of a life; each of them costs an opening. */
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

    private final SimDisk twin;
    private final Opener opener;
    private final Store store;
    private final SplittableRandom random;
    private final List<State> states = new ArrayList<>();

    /** Of a disk whose directory has just been opened. */
    WriteOrderCheck(SimDisk disk, Opener opener, SplittableRandom random) throws IOException {
        this.twin = disk.twin(random.split());
        this.opener = opener;
        this.store = opener.open(twin);
        this.random = random;
        states.add(State.of(store));
    }

    /** The process is about to do this. */
    void perform(StoreOp op) throws IOException {
        // The twin has no snapshots of its own, and nothing is found in a directory that is condemned.
        if (states.size() > OPERATIONS_MAX || op instanceof StoreOp.PublishSnapshot || op instanceof StoreOp.Condemn) {
            return;
        }
        store.perform(op);
        states.add(states.get(states.size() - 1).after(op));
        SimDisk left = twin.twin(random.split());
        left.powerLoss();
        State found = State.of(opener.open(left));
        if (!states.contains(found)) {
            throw Violation.of(
                    "Recovery",
                    "without a sync, a power loss behind %s leaves %s; that never was: %s",
                    op,
                    found,
                    states);
        }
    }
}
