package io.zab.spring.internal.method;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.micrometer.ConsumerMetrics;
import io.zab.recipes.queue.QueueConsumer;
import java.util.ArrayList;
import java.util.List;

/** Publishes the meters of the listener methods, whose consumers start after Spring has bound the registries. */
public final class ListenerMetrics implements MeterBinder, ConsumerObserver, AutoCloseable {
    private final ZabNode node;
    private final List<MeterRegistry> registries = new ArrayList<>();
    private ConsumerMetrics current;

    /** Creates the binder, which has no meters until the consumers start. */
    public ListenerMetrics(ZabNode node) {
        this.node = node;
        this.current = new ConsumerMetrics(node, List.of());
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        current.bindTo(registry);
    }

    @Override
    public synchronized void onStarted(List<QueueConsumer> consumers) {
        current.close();
        current = new ConsumerMetrics(node, consumers);
        registries.forEach(current::bindTo);
    }

    @Override
    public synchronized void close() {
        current.close();
    }
}
