package io.zab.runtime.record;

import io.zab.protocol.control.Standing;
import io.zab.record.state.RecordState;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.status.StatusBoard;
import org.jspecify.annotations.Nullable;

/** The state that waiters, watches and local reads may see. */
record ServedState(RecordMachine machine, StatusBoard board) {
    /** Returns null during the replay or a restore, and while the node is out of service. */
    @Nullable
    RecordState get() {
        // The first check excludes a state from before the node served, and the second one from after.
        RecordState head = isServing() ? machine.head() : null;
        return isServing() ? head : null;
    }

    /**
     * Also returns null once the node has stopped, during a repair, and until a snapshot is restored for all mounts. Otherwise a read of one record
     * could show the snapshot, and a later read of another one the state before it.
     */
    static @Nullable RecordState forLocalRead(RecordMachine machine, NodeScope scope) {
        StatusBoard board = scope.board();
        RecordState head = new ServedState(machine, board).get();
        return board.isRestoring()
                        || board.suspendedReason() != null
                        || scope.stop().get() != null
                ? null
                : head;
    }

    boolean isServing() {
        return board.hasCaughtUp() && board.standing() == Standing.SERVING;
    }
}
