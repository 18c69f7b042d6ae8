package io.zab;

import java.io.DataInputStream;
import java.io.IOException;

/** A state machine for tests of what happens before a command is applied. */
public final class Ignoring<C> implements TypedStateMachine<C, Boolean> {
    @Override
    public Boolean apply(C command, Transaction transaction) {
        return true;
    }

    @Override
    public Snapshot snapshot() {
        return out -> out.writeBoolean(true);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        in.readBoolean();
    }
}
