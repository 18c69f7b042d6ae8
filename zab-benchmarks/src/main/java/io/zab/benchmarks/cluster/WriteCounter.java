package io.zab.benchmarks.cluster;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import java.io.DataInputStream;
import java.io.IOException;

/** A state machine that only counts writes, so that a benchmark measures replication alone. */
public final class WriteCounter implements StateMachine {
    private static final byte[] NO_RESULT = {};

    private long writes;

    /** Returns the count. Call it only inside a read of the node. */
    public long writes() {
        return writes;
    }

    @Override
    public byte[] apply(Transaction transaction) {
        writes++;
        return NO_RESULT;
    }

    @Override
    public Snapshot snapshot() {
        long captured = writes;
        return out -> out.writeLong(captured);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        writes = in.readLong();
    }
}
