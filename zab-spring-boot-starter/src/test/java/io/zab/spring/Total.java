package io.zab.spring;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;

/** Adds up amounts. A negative amount is a fatal error. */
final class Total implements TypedStateMachine<Total.Add, Long> {
    record Add(long amount) {}

    private long sum;

    @Override
    public Long apply(Add command, Transaction transaction) {
        if (command.amount() < 0) {
            throw new IllegalStateException("negative amount");
        }
        sum += command.amount();
        return sum;
    }

    @Override
    public Snapshot snapshot() {
        long view = sum;
        return out -> out.writeLong(view);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        sum = in.readLong();
    }
}
