package io.zab.zookeeper.internal.runtime;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.util.concurrent.atomic.AtomicInteger;

/** A second mount, which counts the snapshots that its node installs and stops the node on any command. */
final class ProbeMachine implements TypedStateMachine<String, String> {
    final AtomicInteger restores = new AtomicInteger();
    final Mount<String, String, ProbeMachine> mount = Mount.of(1, "probe", 1, Codec.strings(), this);

    @Override
    public String apply(String command, Transaction transaction) {
        throw new IllegalStateException(command);
    }

    @Override
    public Snapshot snapshot() {
        return _ -> {};
    }

    @Override
    public void restore(DataInputStream in) {
        restores.incrementAndGet();
    }
}
