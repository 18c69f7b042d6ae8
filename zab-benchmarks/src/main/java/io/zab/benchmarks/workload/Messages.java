package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.QueueService;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Offer, take and acknowledge. A client offers its next message when its previous one is acknowledged. Fails unless
 * every message is consumed exactly once.
 */
public final class Messages implements Cluster.QueueListener {
    private final Payloads payloads;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();
    private volatile @Nullable Throwable failure;

    Messages(int bytes) {
        payloads = new Payloads(bytes);
    }

    /** Measures {@code clients} producers on all nodes, and as many consumers on {@code consumerNodes} nodes. */
    public static Sample measure(QueueService cluster, int clients, int consumerNodes, int bytes, Timing timing)
            throws Exception {
        Messages messages = new Messages(bytes);
        Cluster.Producer producer = cluster.openQueue(clients, consumerNodes, messages);
        Sample sample = Load.async(clients, timing, client -> messages.send(producer, client % Cluster.NODES));
        Waits.until("the queue is empty", () -> cluster.queueLength() == 0);
        messages.check();
        return sample;
    }

    CompletableFuture<?> send(Cluster.Producer producer, int node) throws Exception {
        long number = numbers.incrementAndGet();
        CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
        inFlight.put(number, acknowledged);
        check();
        producer.offer(node, payloads.numbered(number));
        return acknowledged;
    }

    void check() {
        Throwable cause = failure;
        if (cause != null) {
            throw new IllegalStateException("The queue failed", cause);
        }
    }

    @Override
    public void onAcknowledged(byte[] message) {
        try {
            long number = payloads.numberOf(message);
            CompletableFuture<Boolean> acknowledged = inFlight.remove(number);
            if (acknowledged == null) {
                throw new IllegalStateException("Message " + number + " was consumed twice");
            }
            acknowledged.complete(true);
        } catch (IllegalStateException e) {
            onFailure(e);
        }
    }

    @Override
    public void onFailure(Throwable cause) {
        failure = cause;
        inFlight.values().forEach(acknowledged -> acknowledged.completeExceptionally(cause));
    }
}
