package example.cache;

import io.zab.Mount;
import io.zab.NodeListener;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Removes expired entries once a second, while this node is the leader. */
final class ExpiryTask implements NodeListener, AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Mount<Command, Boolean, Cache> cache;
    private Future<?> running = CompletableFuture.completedFuture(null);

    ExpiryTask(Mount<Command, Boolean, Cache> cache) {
        this.cache = cache;
    }

    @Override
    public void onLeading(long epoch) {
        System.out.println("leading in epoch " + epoch);
        running = timer.scheduleWithFixedDelay(this::removeExpired, 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public void onNotLeading() {
        running.cancel(false);
    }

    private void removeExpired() {
        try {
            if (!cache.readLocal(state -> state.expiredKeys(Instant.now()))
                    .join()
                    .isEmpty()) {
                cache.propose(new Command.RemoveExpired()).join();
            }
        } catch (CompletionException e) { // an exception would end the schedule
            System.out.println("expiry failed: " + e.getCause().getMessage());
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
