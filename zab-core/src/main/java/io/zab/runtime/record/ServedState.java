package io.zab.runtime.record;

import io.zab.protocol.control.Standing;
import io.zab.record.state.RecordState;
import io.zab.runtime.status.StatusBoard;
import org.jspecify.annotations.Nullable;

/** The state that waiters and watches may see. */
record ServedState(RecordMachine machine, StatusBoard board) {
    /** Returns null during the replay or a restore, and while the node is out of service. */
    @Nullable
    RecordState get() {
        // The first check excludes a state from before the node served, and the second one from after.
        RecordState head = isServing() ? machine.head() : null;
        return isServing() ? head : null;
    }

    boolean isServing() {
        return board.hasCaughtUp() && board.standing() == Standing.SERVING;
    }
}
