package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.load.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;

/** Threads that each wait for one write at a time. */
final class Writers {
    private Writers() {}

    /** Returns the writes per second. */
    static double measure(int threads, Duration duration, Callable<?> write) throws Exception {
        long began = System.nanoTime();
        List<Future<Long>> counts = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            counts.add(Waits.inThread("writer", () -> {
                long count = 0;
                do {
                    write.call();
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
