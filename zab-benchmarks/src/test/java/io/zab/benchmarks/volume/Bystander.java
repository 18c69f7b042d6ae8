package io.zab.benchmarks.volume;

import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Holds a lock and writes five times per second, as an application does while its cluster does bulk work. */
final class Bystander {
    private final ZabNode node;
    private final long epoch;
    private final Hold hold;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<CompletableFuture<?>> writes = new CopyOnWriteArrayList<>();

    Bystander(ZabNode node, Coordination recipes, Supplier<CompletableFuture<?>> write) throws Exception {
        this.node = node;
        hold = Waits.get(recipes.lock(UUID.randomUUID().toString()).acquire());
        epoch = node.status().epoch();
        var _ = timer.scheduleAtFixedRate(() -> writes.add(write.get()), 0, 200, TimeUnit.MILLISECONDS);
    }

    /** Waits for the outcome of ten writes that begin from now on. */
    void awaitWrites() throws Exception {
        int last = writes.size() + 10;
        Waits.until(
                "ten more writes have ended",
                () -> writes.size() > last && writes.get(last).isDone());
    }

    /** Stops, and describes the harm. It first writes on, because the commit after the work can be the one that stalls. */
    List<String> finish() throws Exception {
        awaitWrites();
        timer.shutdown();
        Waits.until("the writer has stopped", timer::isTerminated);
        Set<String> harm = new LinkedHashSet<>();
        for (CompletableFuture<?> write : writes) {
            Throwable failure = Waits.get(write.handle((_, thrown) -> thrown));
            if (failure != null) {
                harm.add("a write failed with " + failure.getClass().getSimpleName());
            }
        }
        if (Waits.get(node.readBarrier(Waits.LIMIT)).epoch() != epoch) {
            harm.add("an election");
        }
        if (!hold.isValid()) {
            harm.add("a lost lock");
        }
        return List.copyOf(harm);
    }
}
