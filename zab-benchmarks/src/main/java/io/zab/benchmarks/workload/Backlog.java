package io.zab.benchmarks.workload;

import io.zab.Codec;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Offer, take and acknowledge on a zab queue that keeps a fixed backlog. Fails if a message is consumed twice or the
 * backlog changes.
 */
public final class Backlog {
    private static final int FILL_BATCH = 2_000;

    private final Payloads payloads;
    private final List<WorkQueue<byte[]>> queues;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Long> queued = ConcurrentHashMap.newKeySet();

    private Backlog(ZabCluster cluster, int capacity, int bytes) {
        QueueOptions options = QueueOptions.defaults().maxMessages(capacity);
        payloads = new Payloads(bytes);
        queues = IntStream.range(0, Cluster.NODES)
                .mapToObj(node -> cluster.recipes(node).queue("backlog", Codec.bytes(), options))
                .toList();
    }

    /** Fills the queue with {@code length} messages, then measures clients that each add one and consume the oldest. */
    public static Sample measure(ZabCluster cluster, int length, int clients, int bytes, Timing timing)
            throws Exception {
        Backlog backlog = new Backlog(cluster, length + clients, bytes);
        for (int filled = 0; filled < length; filled += FILL_BATCH) {
            Waits.get(CompletableFuture.allOf(IntStream.range(filled, Math.min(length, filled + FILL_BATCH))
                    .mapToObj(i -> backlog.offer(backlog.queues.get(0)))
                    .toArray(CompletableFuture<?>[]::new)));
        }
        for (WorkQueue<byte[]> queue : backlog.queues) {
            requireLength(queue, length); // Also waits until that node has caught up.
        }
        Sample sample =
                Load.async(clients, timing, client -> backlog.cycle(backlog.queues.get(client % Cluster.NODES)));
        requireLength(backlog.queues.get(0), length);
        return sample;
    }

    private static void requireLength(WorkQueue<byte[]> queue, int length) throws Exception {
        QueueStats stats = Waits.get(queue.stats());
        if (stats.ready() != length || stats.leased() != 0 || stats.dead() != 0) {
            throw new IllegalStateException("The queue should have " + length + " ready messages, but has " + stats);
        }
    }

    private CompletableFuture<Long> offer(WorkQueue<byte[]> queue) {
        long number = numbers.incrementAndGet();
        queued.add(number);
        return queue.offer(payloads.numbered(number));
    }

    private CompletableFuture<Void> cycle(WorkQueue<byte[]> queue) {
        return offer(queue)
                .thenCompose(id -> queue.take(Waits.LIMIT, Waits.LIMIT))
                .thenCompose(
                        taken -> consume(taken.orElseThrow(() -> new IllegalStateException("The queue is empty"))));
    }

    private CompletableFuture<Void> consume(Delivery<byte[]> delivery) {
        long number = payloads.numberOf(delivery.value());
        return delivery.ack().thenAccept(accepted -> {
            if (!accepted || !queued.remove(number)) {
                throw new IllegalStateException("Message " + number + " was delivered twice");
            }
        });
    }
}
