package io.zab.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.zab.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Registers one node's meters in one registry, and remembers them for removal. Not thread-safe. */
final class Meters {
    private final MeterRegistry registry;
    private final Tags common;
    private final List<Meter> registered = new ArrayList<>();

    Meters(MeterRegistry registry, NodeStatus node) {
        this.registry = registry;
        // Kubernetes monitoring often adds its own labels "cluster" and "node".
        this.common =
                Tags.of("zab.cluster", node.cluster(), "zab.node", node.id().toString());
    }

    /** The registry keeps {@code value} reachable, so the application need not keep the binder. */
    void gauge(String name, String description, Supplier<Number> value, String... tags) {
        keep(Gauge.builder(name, value)
                .description(description)
                .tags(common.and(tags))
                .register(registry));
    }

    void gauge(String name, String unit, String description, Supplier<Number> value) {
        keep(Gauge.builder(name, value)
                .description(description)
                .baseUnit(unit)
                .tags(common)
                .register(registry));
    }

    Counter counter(String name, String description, String... tags) {
        return keep(Counter.builder(name)
                .description(description)
                .tags(common.and(tags))
                .register(registry));
    }

    /** Returns a count that is cheaper to increment than a {@link Counter}. The caller must keep it reachable. */
    LongAdder adder(String name, String description, String... tags) {
        LongAdder adder = new LongAdder();
        keep(FunctionCounter.builder(name, adder, LongAdder::sum)
                .description(description)
                .tags(common.and(tags))
                .register(registry));
        return adder;
    }

    Timer timer(String name, String description, List<Duration> buckets, String... tags) {
        return keep(Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(buckets.toArray(Duration[]::new))
                .tags(common.and(tags))
                .register(registry));
    }

    private <M extends Meter> M keep(M meter) {
        registered.add(meter);
        return meter;
    }

    void remove() {
        registered.forEach(registry::remove);
        registered.clear();
    }
}
