package io.zab.runtime.mount;

import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.runtime.request.Footprint;

/** Marks the server's key-value store, which shares mount id 0 with the state machines of applications. Internal. */
public interface ServerStore extends StateMachine {
    /** Decides whether a command passes a low disk. Any thread. */
    default Footprint footprintOf(byte[] command) {
        return Footprint.GROWTH;
    }

    /** Raise the version if the store's snapshot changes for the same log. */
    @Override
    default StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot());
    }
}
