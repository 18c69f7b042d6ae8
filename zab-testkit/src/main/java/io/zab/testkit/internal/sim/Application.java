package io.zab.testkit.internal.sim;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Zxid;

/** A state machine whose state the simulator can compare across peers. */
public interface Application extends StateMachine {
    /**
     * Returns a hash of the whole state. Called after each batch and after each snapshot restore.
     *
     * @param at the last zxid included in the state
     */
    long digest(Zxid at);

    /** Returns a view of the current state. It is written later, after the state has changed. */
    @Override
    Snapshot snapshot();
}
