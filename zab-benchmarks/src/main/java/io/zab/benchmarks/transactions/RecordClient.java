package io.zab.benchmarks.transactions;

import io.zab.Mount;
import io.zab.Replicated;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.transactions.workloads.Workload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Gatherers;

/** Runs a workload on a replicated record. */
final class RecordClient<S extends Record, T> implements ZabClient<S, T> {
    /** This many of the largest rows fit into one update. */
    private static final int FILL_ENTRIES = 800;

    private final Workload<S, T> workload;
    private final Replicated<S> record;
    private final LongAdder runs = new LongAdder();
    private Runner.Step checkObservations = () -> {};

    RecordClient(Workload<S, T> workload) {
        this.workload = workload;
        record = Replicated.of(1, "record", workload.stateType());
    }

    @Override
    public Mount<?, ?, ?> mount() {
        return record.mount();
    }

    @Override
    public void fill() throws Exception {
        S initial = workload.initial();
        for (Table table : Table.of(workload.stateType())) {
            for (List<Map.Entry<Object, Object>> part : table.in(initial).entrySet().stream()
                    .gather(Gatherers.windowFixed(FILL_ENTRIES))
                    .toList()) {
                Waits.get(record.execute(
                        state -> part.forEach(entry -> table.in(state).put(entry.getKey(), entry.getValue())),
                        Waits.LIMIT));
            }
        }
    }

    @Override
    public void begin() throws Exception {
        Waits.get(record.read());
        checkObservations = workload.observe(record);
    }

    @Override
    public long execute(int caller, T transaction) throws Exception {
        if (workload.isReadOnly(transaction)) {
            return run(Waits.get(record.read()), transaction);
        }
        return Waits.get(record.update(state -> run(state, transaction), Waits.LIMIT));
    }

    private long run(S state, T transaction) {
        runs.increment();
        return workload.apply(state, transaction);
    }

    @Override
    public long runs() {
        return runs.sum();
    }

    @Override
    public S state() throws Exception {
        checkObservations.run();
        return Waits.get(record.read());
    }
}
