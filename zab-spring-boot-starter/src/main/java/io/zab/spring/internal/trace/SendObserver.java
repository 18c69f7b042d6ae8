package io.zab.spring.internal.trace;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.Traced;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/** Observes each send, and gives its message the context that a tracer propagates. It fails no send. Thread-safe. */
public final class SendObserver {
    private static final Logger LOG = LoggerFactory.getLogger(SendObserver.class);
    private static final long WARNING_GAP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Lazy, because the registry's handlers may depend on beans that use the template. */
    private final Supplier<ObservationRegistry> registry;

    private final AtomicLong warnAt = new AtomicLong(System.nanoTime());

    public SendObserver(ObjectProvider<ObservationRegistry> registries) {
        registry = SingletonSupplier.of(() -> registries.getIfUnique(() -> ObservationRegistry.NOOP))::obtain;
    }

    public void observe(PreparedOffer offer, Runnable send) {
        Observation observation = start(offer);
        try {
            send.run();
        } catch (RuntimeException e) {
            guarded(offer, () -> observation.error(e));
            throw e;
        } finally {
            guarded(offer, observation::stop);
        }
    }

    private Observation start(PreparedOffer offer) {
        Map<String, String> fields = new LinkedHashMap<>();
        SenderContext<Map<String, String>> context = new SenderContext<>((_, name, value) -> {
            if (value != null) {
                fields.put(name, value);
            }
        });
        context.setCarrier(fields);
        context.setRemoteServiceName("zab");
        Observation observation;
        try {
            // The queue is no tag of the timer, because an application may have a queue for each customer.
            observation = Observation.createNotStarted("zab.template.send", () -> context, registry.get())
                    .contextualName(offer.queue() + " send")
                    .highCardinalityKeyValue("queue", offer.queue())
                    .start();
        } catch (RuntimeException e) {
            warn(offer, "is not traced, because its observation failed: " + e);
            return Observation.NOOP;
        }
        TraceContexts.Encoded trace = TraceContexts.encode(fields);
        offer.setTrace(trace.text());
        if (!trace.complete()) {
            warn(
                    offer,
                    "goes without some of its baggage, because a trace context has at most " + Traced.CHARS_MAX
                            + " characters. Propagate less baggage");
        }
        return observation;
    }

    private void guarded(PreparedOffer offer, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            warn(offer, "is not traced, because its observation failed: " + e);
        }
    }

    private void warn(PreparedOffer offer, String problem) {
        long now = System.nanoTime();
        long due = warnAt.get();
        if (now - due >= 0 && warnAt.compareAndSet(due, now + WARNING_GAP_NANOS)) {
            LOG.warn("A send to {} {}", Kind.QUEUE.named(offer.queue()), problem);
        }
    }
}
