package io.zab.spring.internal.method;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.micrometer.ConsumerMetrics;
import io.zab.micrometer.RecipeMetrics;
import io.zab.recipes.queue.QueueConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Publishes the meters of the annotated methods, which start after Spring has bound the registries. */
public final class MethodMetrics implements MeterBinder, StartObserver, AutoCloseable {
    private final Function<List<QueueConsumer>, ConsumerMetrics> binders;
    private final List<RecipeMetrics> recipes;
    private final List<MeterRegistry> registries = new ArrayList<>();
    private ConsumerMetrics current;

    /** Creates the binder, which has no meters until the consumers start. */
    public MethodMetrics(Function<List<QueueConsumer>, ConsumerMetrics> binders, List<RecipeMetrics> recipes) {
        this.recipes = recipes;
        this.binders = binders;
        this.current = binders.apply(List.of());
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        registries.add(registry);
        current.bindTo(registry);
    }

    @Override
    public synchronized void onStarted(List<Binding.Running> started) {
        List<QueueConsumer> consumers = new ArrayList<>();
        for (Binding.Running each : started) {
            if (each instanceof Binding.Consuming listener) {
                consumers.add(listener.consumer());
                recipes.forEach(
                        metrics -> metrics.publishDepth(listener.consumer().queueName()));
            } else if (each instanceof Binding.Scheduled job) {
                recipes.forEach(metrics -> metrics.publishLastSuccess(job.name()));
            }
        }
        current.close();
        current = binders.apply(consumers);
        registries.forEach(current::bindTo);
    }

    @Override
    public synchronized void close() {
        current.close();
    }
}
