package io.zab.benchmarks.transactions;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.transactions.workloads.Workload;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Runs a workload in a state machine on the JDK's maps. Every node computes the initial data itself. */
final class MachineClient<S extends Record, T> implements ZabClient<S, T> {
    private final class Machine implements TypedStateMachine<T, Long> {
        private S state = workload.initial();

        @Override
        public Long apply(T command, Transaction transaction) {
            return workload.apply(state, command);
        }

        S copy() {
            S copy = workload.empty();
            tables.forEach(table -> table.in(copy).putAll(table.in(state)));
            return copy;
        }

        @Override
        public Snapshot snapshot() {
            S copy = copy();
            return out -> {
                for (Table table : tables) {
                    out.writeInt(table.in(copy).size());
                    for (Map.Entry<Object, Object> entry : table.in(copy).entrySet()) {
                        table.key().write(entry.getKey(), out);
                        table.value().write(entry.getValue(), out);
                    }
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            state = workload.empty();
            for (Table table : tables) {
                for (int left = in.readInt(); left > 0; left--) {
                    table.in(state).put(table.key().read(in), table.value().read(in));
                }
            }
        }
    }

    private final Workload<S, T> workload;
    private final List<Table> tables;
    private final Mount<T, Long, Machine> mount;
    private final LongAdder runs = new LongAdder();

    MachineClient(Workload<S, T> workload) {
        this.workload = workload;
        tables = Table.of(workload.stateType());
        mount = Mount.of(1, "machine", 1, Codec.records(workload.transactionType()), new Machine());
    }

    @Override
    public Mount<?, ?, ?> mount() {
        return mount;
    }

    @Override
    public long execute(int caller, T transaction) throws Exception {
        runs.increment();
        return Waits.get(
                workload.isReadOnly(transaction)
                        ? mount.read(machine -> workload.apply(machine.state, transaction))
                        : mount.propose(transaction, Waits.LIMIT));
    }

    @Override
    public long runs() {
        return runs.sum();
    }

    @Override
    public S state() throws Exception {
        return Waits.get(mount.read(Machine::copy));
    }
}
