package io.zab.examples.processes;

import io.zab.Codec;
import io.zab.examples.processes.Event.Kind;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** A node's producer and consumer. They report what happens to each message. */
final class QueueWorkload {
    /** Outlasts the test, so a message returns to the queue only when its consumer's session ends. */
    private static final Duration LEASE = Duration.ofHours(1);

    private final WorkQueue<String> queue;
    private final String process;
    private final AtomicLong offers = new AtomicLong();
    private final AtomicBoolean keepNext = new AtomicBoolean();
    private final AtomicReference<Delivery<String>> kept = new AtomicReference<>();
    private volatile boolean busy;

    QueueWorkload(Coordination zab, String process) {
        this.queue = zab.queue("jobs", Codec.strings(), QueueOptions.defaults().maxAttempts(1_000));
        this.process = process;
    }

    void begin() {
        Background.repeat("producer", 50, this::produce);
        Background.repeat("consumer", 1, this::consume);
    }

    void setBusy(boolean busy) {
        this.busy = busy;
    }

    void keepNext() {
        keepNext.set(true);
    }

    /** Acknowledges the kept message, which may have gone to another consumer by now. */
    void acknowledgeKept() throws Exception {
        Delivery<String> delivery = kept.getAndSet(null);
        if (delivery != null) {
            acknowledge(delivery);
        }
    }

    int size() throws Exception {
        QueueStats stats = queue.stats().get();
        return stats.delayed() + stats.ready() + stats.leased() + stats.dead();
    }

    private void produce() throws Exception {
        if (busy) {
            String message = process + "/" + offers.incrementAndGet();
            queue.offer(message).get();
            Event.emit(Kind.OFFERED, message);
        }
    }

    private void consume() throws Exception {
        Optional<Delivery<String>> taken = queue.take(LEASE, LEASE).get();
        Delivery<String> delivery = taken.orElseThrow();
        Event.emit(Kind.DELIVERED, delivery.value(), delivery.token());
        if (keepNext.getAndSet(false)) {
            kept.set(delivery);
            Event.emit(Kind.KEPT, delivery.value());
        } else {
            acknowledge(delivery);
        }
    }

    private static void acknowledge(Delivery<String> delivery) throws Exception {
        do {
            Event.emit(Kind.ACKING, delivery.value(), delivery.token());
        } while (!Background.attempt(() -> Event.emit(
                Kind.ACKED, delivery.value(), delivery.token(), delivery.ack().get())));
    }
}
