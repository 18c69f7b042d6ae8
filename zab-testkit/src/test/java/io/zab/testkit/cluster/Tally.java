package io.zab.testkit.cluster;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** An untyped state machine that counts its transactions. */
final class Tally implements StateMachine {
    final AtomicInteger count = new AtomicInteger();

    @Override
    public byte[] apply(Transaction transaction) {
        count.incrementAndGet();
        return new byte[0];
    }

    @Override
    public Snapshot snapshot() {
        int view = count.get();
        return out -> out.writeInt(view);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        count.set(in.readInt());
    }
}
