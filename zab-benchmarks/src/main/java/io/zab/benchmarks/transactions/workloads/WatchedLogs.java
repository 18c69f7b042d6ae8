package io.zab.benchmarks.transactions.workloads;

import io.zab.Replicated;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Runner;
import java.util.concurrent.atomic.AtomicLongArray;

/** Tenants' logs, of which each node watches every one. */
public final class WatchedLogs extends Logs {
    public WatchedLogs(int tenants) {
        super(tenants, 1);
    }

    @Override
    public Runner.Step observe(Replicated<State> record) {
        AtomicLongArray reported = new AtomicLongArray(tenants);
        for (int each = 0; each < tenants; each++) {
            int tenant = each;
            var _ = record.watch(state -> state.of(tenant), (_, _) -> reported.incrementAndGet(tenant));
        }
        return () -> {
            State state = Waits.get(record.read());
            for (int each = 0; each < tenants; each++) {
                int tenant = each;
                int entries = state.of(tenant).size();
                Waits.until(
                        "the watch of tenant " + tenant + " has reported " + entries + " entries",
                        () -> reported.get(tenant) == entries);
            }
        };
    }
}
