package io.zab.server.kv;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.zab.NodeStatus;
import io.zab.http.internal.http.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Refuses puts that would make the store too large for a heap. It decides before the proposal, because every release
 * must apply a logged put. Thread-safe.
 */
public final class KvLimit {
    private final KvStore store;
    private final LongSupplier limit;
    private final AtomicLong inFlight = new AtomicLong();

    public KvLimit(KvStore store, LongSupplier limit) {
        this.store = store;
        this.limit = limit;
    }

    CompletableFuture<Response> admit(String key, byte[] value, Supplier<CompletableFuture<Response>> put) {
        long growth = store.state().growth(key, value);
        if (growth <= 0) {
            return put.get();
        }
        CompletableFuture<Response> reply;
        long needed = inFlight.addAndGet(growth) + store.stateBytes();
        long max = limit.getAsLong();
        try {
            reply = needed <= max
                    ? put.get()
                    : CompletableFuture.completedFuture(Response.refusedWrite(
                            507,
                            "The key-value store would take " + needed + " bytes, and the smallest heap holds " + max
                                    + " beside the recipes. Delete keys, or raise the servers' -Xmx"));
        } catch (RuntimeException e) {
            inFlight.addAndGet(-growth);
            throw e;
        }
        return reply.whenComplete((_, _) -> inFlight.addAndGet(-growth));
    }

    public void bindTo(MeterRegistry registry, NodeStatus node) {
        Tags tags = Tags.of("zab.cluster", node.cluster(), "zab.node", node.id().toString());
        Gauge.builder("zab.kv.memory.used", store::stateBytes)
                .description("Size of the key-value store")
                .baseUnit(BaseUnits.BYTES)
                .tags(tags)
                .register(registry);
        Gauge.builder("zab.kv.memory.limit", limit::getAsLong)
                .description("Size at which the key-value store rejects new data")
                .baseUnit(BaseUnits.BYTES)
                .tags(tags)
                .register(registry);
    }
}
