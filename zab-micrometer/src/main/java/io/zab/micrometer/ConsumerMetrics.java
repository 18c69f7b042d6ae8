package io.zab.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.recipes.queue.ConsumerStats;
import io.zab.recipes.queue.QueueConsumer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Publishes the running handlers and the outcomes of a node's queue consumers. Consumers of the same queue are summed.
 * It needs zab-recipes. Thread-safe.
 */
public final class ConsumerMetrics implements MeterBinder, AutoCloseable {
    private static final String DELIVERIES = "zab.consumer.deliveries";
    private static final String DELIVERIES_DESCRIPTION = "Deliveries that this node's consumers have finished";

    private final Function<MeterRegistry, Meters> tagged;
    private final Map<String, List<QueueConsumer>> byQueue;
    private final List<Meters> bindings = new ArrayList<>();

    /** @param consumers consumers that run on {@code node} */
    public ConsumerMetrics(ZabNode node, Collection<? extends QueueConsumer> consumers) {
        this(consumers, registry -> new Meters(registry, node));
        Objects.requireNonNull(node, "node");
    }

    /** Creates a binder for a client, with the tags {@code zab.cluster=cluster} and {@code zab.node=client}. */
    public ConsumerMetrics(Collection<? extends QueueConsumer> consumers, String cluster) {
        this(consumers, registry -> Meters.ofClient(registry, cluster));
    }

    private ConsumerMetrics(Collection<? extends QueueConsumer> consumers, Function<MeterRegistry, Meters> tagged) {
        this.tagged = tagged;
        this.byQueue = consumers.stream().distinct().collect(Collectors.groupingBy(QueueConsumer::queueName));
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Meters all = tagged.apply(registry);
        byQueue.forEach((queue, consumers) -> {
            Meters meters = all.group("name", queue).group("queue", queue);
            // The gauge keeps the list reachable for the counters.
            meters.gauge(
                    "zab.consumer.active",
                    "Messages that this node's consumers are handling",
                    () -> sum(consumers, ConsumerStats::active));
            bindOutcome(registry, meters, consumers, "succeeded", ConsumerStats::succeeded);
            bindOutcome(registry, meters, consumers, "failed", ConsumerStats::failed);
            bindOutcome(registry, meters, consumers, "undecodable", ConsumerStats::undecodable);
            bindOutcome(registry, meters, consumers, "interrupted", ConsumerStats::interrupted);
            bindings.add(meters);
        });
    }

    private static void bindOutcome(
            MeterRegistry registry,
            Meters meters,
            List<QueueConsumer> consumers,
            String outcome,
            ToLongFunction<ConsumerStats> count) {
        // A counter that reads the consumers takes over this id, which has the node's tags and is removed on close.
        Meter.Id id = meters.counter(DELIVERIES, DELIVERIES_DESCRIPTION, "outcome", outcome)
                .getId();
        registry.remove(id);
        FunctionCounter.builder(DELIVERIES, consumers, each -> sum(each, count))
                .description(DELIVERIES_DESCRIPTION)
                .tags(id.getTags())
                .register(registry);
    }

    private static long sum(List<QueueConsumer> consumers, ToLongFunction<ConsumerStats> count) {
        return consumers.stream().map(QueueConsumer::stats).mapToLong(count).sum();
    }

    /** Removes the meters from every registry. */
    @Override
    public synchronized void close() {
        bindings.forEach(Meters::remove);
        bindings.clear();
    }
}
