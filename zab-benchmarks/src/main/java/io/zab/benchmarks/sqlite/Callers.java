package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** Threads that each wait for one call at a time. */
final class Callers {
    private Callers() {}

    /** Returns the calls per second. */
    static double measure(int threads, Duration duration, Load.Blocking call) throws Exception {
        long began = System.nanoTime();
        List<Future<Long>> counts = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int caller = i;
            counts.add(Waits.inThread("caller", () -> {
                long count = 0;
                do {
                    call.run(caller);
                    count++;
                } while (System.nanoTime() - began < duration.toNanos());
                return count;
            }));
        }
        long total = 0;
        for (Future<Long> count : counts) {
            total += Waits.get(count);
        }
        return total * 1e9 / (System.nanoTime() - began);
    }
}
