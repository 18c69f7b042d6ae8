package io.zab.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.zab.PeerId;
import io.zab.ZabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Registers one node's meters in one registry, and remembers them for removal. Not thread-safe. */
final class Meters {
    /** Observers choose their ids from here upwards. */
    private static final int RANDOM_ID_MIN = 32_768;

    private final MeterRegistry registry;
    private final Tags common;
    private final List<Meter> registered = new ArrayList<>();

    Meters(MeterRegistry registry, ZabNode node) {
        // Kubernetes monitoring often adds its own labels "cluster" and "node".
        this(registry, Tags.of("zab.cluster", node.status().cluster(), "zab.node", nodeTag(node)));
    }

    /** Creates the meters of a client, whose id would create new time series whenever it is replaced. */
    static Meters ofClient(MeterRegistry registry, String cluster) {
        return new Meters(registry, Tags.of("zab.cluster", cluster, "zab.node", "client"));
    }

    /** Creates meters without the tags of a node. */
    Meters(MeterRegistry registry) {
        this(registry, Tags.empty());
    }

    private Meters(MeterRegistry registry, Tags common) {
        this.registry = registry;
        this.common = common;
    }

    /** A random id as a tag would create new time series whenever an observer is replaced. */
    private static String nodeTag(ZabNode node) {
        PeerId id = node.status().id();
        boolean random = id.value() >= RANDOM_ID_MIN
                && node.admin().members().observers().contains(id);
        return random ? "observer" : id.toString();
    }

    /** Returns an empty group, whose meters are removed separately. */
    Meters group() {
        return new Meters(registry, common);
    }

    /** Returns an empty group with one more tag. Its meters are removed separately. */
    Meters group(String tag, String value) {
        return new Meters(registry, common.and(tag, value));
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

    /** Registers a counter that reads its total from {@code source}. The caller must keep that reachable. */
    <T> void total(String name, String description, T source, ToDoubleFunction<T> total, String... tags) {
        keep(FunctionCounter.builder(name, source, total)
                .description(description)
                .tags(common.and(tags))
                .register(registry));
    }

    /** Like {@link #total}, for a timer. */
    <T> void totalTime(
            String name,
            String description,
            T source,
            ToLongFunction<T> count,
            ToDoubleFunction<T> nanos,
            String... tags) {
        keep(FunctionTimer.builder(name, source, count, nanos, TimeUnit.NANOSECONDS)
                .description(description)
                .tags(common.and(tags))
                .register(registry));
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
