package io.zab.server.threads;

import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;

/** A typed state machine with its own digest, whose state shows whether a wrong release has ever touched it. */
final class Account implements TypedStateMachine<Long, Long> {
    static final String NAME = "account";

    record State(long balance, boolean wrong) {}

    private final boolean wrongRelease;
    private State state = new State(0, false);

    Account(boolean wrongRelease) {
        this.wrongRelease = wrongRelease;
    }

    State state() {
        return state;
    }

    @Override
    public Long apply(Long amount, Transaction transaction) {
        state = new State(state.balance + amount, state.wrong || wrongRelease);
        return state.balance;
    }

    @Override
    public Snapshot snapshot() {
        State view = state;
        return out -> {
            out.writeLong(view.balance);
            out.writeBoolean(view.wrong);
        };
    }

    /** A wrong release also restores wrongly. Otherwise it would be correct when it has no deposit to replay. */
    @Override
    public void restore(DataInputStream in) throws IOException {
        if (in.available() != Long.BYTES + 1) {
            throw new IOException("The account's snapshot has " + in.available() + " bytes");
        }
        state = new State(in.readLong(), in.readBoolean() || wrongRelease);
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.of(1, snapshot());
    }
}
