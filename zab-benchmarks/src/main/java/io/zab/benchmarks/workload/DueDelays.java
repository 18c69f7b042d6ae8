package io.zab.benchmarks.workload;

import io.zab.Codec;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The slowest linearizable read while many delayed messages become due at once. Fails if a message is early. */
public final class DueDelays {
    private static final int FILL_BATCH = 2_000;
    /** Filling the queue may take this many times as long as the same number of configuration writes. */
    private static final int FILL_MARGIN = 3;

    private static final long LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final byte[] EMPTY = {};

    private DueDelays() {}

    /** Offers messages whose delays all end at the same moment, and reads on each node in turn until all are ready. */
    public static Sample measure(ZabCluster cluster, int messages, Timing timing) throws Exception {
        QueueOptions options = QueueOptions.defaults().maxMessages(messages);
        List<WorkQueue<byte[]>> queues = IntStream.range(0, Cluster.NODES)
                .mapToObj(node -> cluster.recipes(node).queue("delays", Codec.bytes(), options))
                .toList();
        double writesPerSecond = Load.rounds(timing, client -> batch(FILL_BATCH, () -> cluster.put(0, "key", EMPTY)))
                .perElement(FILL_BATCH)
                .rate();
        long due = System.nanoTime() + (long) (FILL_MARGIN * 1e9 * messages / writesPerSecond) + 2 * LEAD_NANOS;
        fill(queues.get(0), messages, due);
        for (WorkQueue<byte[]> queue : queues) {
            Waits.get(queue.stats()); // Waits until that node has caught up.
        }
        System.gc(); // The garbage of the offers must not count as a stall.
        long spare = due - LEAD_NANOS - System.nanoTime();
        if (spare < 0) {
            throw new IllegalStateException(
                    "The queue was not filled before its messages were due. Measure again on an idle machine");
        }
        TimeUnit.NANOSECONDS.sleep(spare);
        return Sample.once(slowestRead(queues, messages, due));
    }

    private static void fill(WorkQueue<byte[]> queue, int messages, long due) throws Exception {
        for (int filled = 0; filled < messages; filled += FILL_BATCH) {
            batch(
                    Math.min(FILL_BATCH, messages - filled),
                    () -> queue.offer(EMPTY, 0, Duration.ofNanos(Math.max(0, due - System.nanoTime()))));
        }
    }

    private static void batch(int size, Supplier<CompletableFuture<?>> write) throws Exception {
        Waits.get(CompletableFuture.allOf(
                IntStream.range(0, size).mapToObj(i -> write.get()).toArray(CompletableFuture<?>[]::new)));
    }

    private static long slowestRead(List<WorkQueue<byte[]>> queues, int messages, long due) throws Exception {
        long slowest = 0;
        for (int read = 0, complete = 0; complete < queues.size(); read++) {
            long began = System.nanoTime();
            QueueStats stats = Waits.get(queues.get(read % queues.size()).stats());
            long ended = System.nanoTime();
            if (ended - due < 0 && stats.ready() > 0) {
                throw new IllegalStateException(stats.ready() + " messages were ready before their delays had passed");
            }
            if (ended - due > Waits.LIMIT.toNanos()) {
                throw new TimeoutException(
                        "The queue has " + stats + " " + Waits.LIMIT.toSeconds() + " s after all messages were due");
            }
            slowest = Math.max(slowest, ended - began);
            complete += stats.ready() == messages ? 1 : 0;
        }
        return slowest;
    }
}
