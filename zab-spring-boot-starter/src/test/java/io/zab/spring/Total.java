package io.zab.spring;

import io.zab.Snapshot;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;

/** Adds up amounts. A negative amount is a fatal error. */
final class Total implements TypedStateMachine<Total.Command, Long> {
    sealed interface Command {} // lets a later release add commands

    @Tag(1)
    record Add(long amount) implements Command {}

    private long sum;

    @Override
    public Long apply(Command command, Transaction transaction) {
        return switch (command) {
            case Add add -> add(add);
        };
    }

    private long add(Add add) {
        if (add.amount() < 0) {
            throw new IllegalStateException("negative amount");
        }
        sum += add.amount();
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
