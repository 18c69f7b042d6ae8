package io.zab.benchmarks.export;

import io.zab.Replicated;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.embedded.Zab;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** A service with the operator's port. For each line of its parent, it writes for that many milliseconds and replies with the times. */
public final class ExportNode {
    static final int WRITES_PER_SECOND = 500;

    /** The request to delete all tenants. */
    static final String CLEAR = "clear";

    enum Plan {
        FREE,
        PAID
    }

    record Tenant(String name, long quota, Plan plan) {}

    record Metering(Map<String, Tenant> tenants, Map<Integer, Long> counters) {}

    private ExportNode() {}

    /** @param settings each as {@code NAME=VALUE} */
    public static void main(String[] settings) throws Exception {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        ChildJvm.listenToParent(requests::add);
        Properties properties = new Properties();
        for (String setting : settings) {
            properties.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        Replicated<Metering> metering = Replicated.of(1, "metering", Metering.class);
        try (var _ = Zab.start(properties, node -> node.mount(metering.mount()))) {
            ChildJvm.reply("started");
            while (true) {
                String request = requests.take();
                if (request.equals(CLEAR)) {
                    metering.execute(all -> all.tenants().clear()).join();
                    ChildJvm.reply("cleared");
                } else {
                    ChildJvm.reply(String.join(" ", write(metering, Long.parseLong(request))));
                }
            }
        }
    }

    /** Returns each write's nanoseconds, from when it was due. */
    private static List<String> write(Replicated<Metering> metering, long millis) {
        List<CompletableFuture<Long>> times = new ArrayList<>();
        long start = System.nanoTime();
        for (long write = 0; write < Math.max(1, millis * WRITES_PER_SECOND / 1_000); write++) {
            long due = start + write * 1_000_000_000 / WRITES_PER_SECOND;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            int key = (int) (write % 1_000);
            times.add(metering.execute(all -> all.counters().merge(key, 1L, Long::sum))
                    .thenApply(_ -> System.nanoTime() - due));
        }
        return times.stream().map(time -> time.join().toString()).toList();
    }
}
