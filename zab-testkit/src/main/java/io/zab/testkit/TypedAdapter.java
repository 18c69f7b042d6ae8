package io.zab.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.Replica;
import io.zab.testkit.internal.StateFields;
import java.io.DataInputStream;
import java.io.IOException;

/** Presents a typed state machine to the simulator, which works with bytes. */
record TypedAdapter<S>(S machine, Replica replica) implements StateMachine {
    /** Results have no codec, so the simulator compares their content as text. */
    @Override
    public byte[] apply(Transaction transaction) {
        return StateFields.describe(replica.applier().apply(transaction)).getBytes(UTF_8);
    }

    @Override
    public Snapshot snapshot() {
        return replica.snapshot().get();
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        replica.restore(in.readAllBytes());
    }

    CapturedState capture() {
        return new CapturedState(replica);
    }
}
