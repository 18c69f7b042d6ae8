package io.zab.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Publishes the meters of {@code ZabTemplate}. The Spring Boot starter binds it by itself. Thread-safe. */
public final class TemplateMetrics implements MeterBinder, AutoCloseable {
    private final Function<MeterRegistry, Meters> tagged;
    private final LongSupplier pending;
    private final LongSupplier dropped;
    private final LongSupplier unconfirmed;
    private final List<Meters> bindings = new ArrayList<>();

    /** Creates a binder from the numbers of messages that wait, were given up, and have no result. */
    public TemplateMetrics(ZabNode node, LongSupplier pending, LongSupplier dropped, LongSupplier unconfirmed) {
        this(pending, dropped, unconfirmed, registry -> new Meters(registry, node));
    }

    /** Creates a binder for a client, with the tags {@code zab.cluster=cluster} and {@code zab.node=client}. */
    public TemplateMetrics(LongSupplier pending, LongSupplier dropped, LongSupplier unconfirmed, String cluster) {
        this(pending, dropped, unconfirmed, registry -> Meters.ofClient(registry, cluster));
    }

    private TemplateMetrics(
            LongSupplier pending,
            LongSupplier dropped,
            LongSupplier unconfirmed,
            Function<MeterRegistry, Meters> tagged) {
        this.tagged = tagged;
        this.pending = pending;
        this.dropped = dropped;
        this.unconfirmed = unconfirmed;
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Meters meters = tagged.apply(registry);
        meters.gauge("zab.template.pending", "Committed messages that are not stored yet", pending::getAsLong);
        meters.total("zab.template.dropped", "Messages that were given up", dropped, LongSupplier::getAsLong);
        meters.total(
                "zab.template.unconfirmed",
                "Offers that were applied with an unknown result",
                unconfirmed,
                LongSupplier::getAsLong);
        bindings.add(meters);
    }

    /** Removes the meters from every registry. */
    @Override
    public synchronized void close() {
        bindings.forEach(Meters::remove);
        bindings.clear();
    }
}
