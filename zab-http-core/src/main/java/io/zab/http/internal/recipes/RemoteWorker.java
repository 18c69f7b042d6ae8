package io.zab.http.internal.recipes;

import io.zab.http.internal.json.Json;
import io.zab.recipes.Hold;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A worker that the node runs while an HTTP client renews it. The node owns the items and gives them up without asking
 * the client, which sees them in each renewal.
 */
final class RemoteWorker extends Handle implements WorkHandler {
    private final Duration ttl;
    private final OwnershipLog ownership;
    private final Map<String, Hold> items = new ConcurrentSkipListMap<>();
    private volatile @Nullable Worker worker;

    RemoteWorker(String group, Duration ttl, Duration joinTimeout, OwnershipLog ownership) {
        super(group, ttl.plus(joinTimeout));
        this.ttl = ttl;
        this.ownership = ownership;
    }

    CompletableFuture<Void> join(WorkGroup group, int capacity) {
        Worker joining = group.join(capacity, this);
        worker = joining;
        return joining.joined();
    }

    /** Extends the deadline. Returns false if the worker has ended. */
    boolean renew() {
        return keepFor(ttl);
    }

    /** Returns the items that the worker owns now, with their tokens. */
    List<?> items() {
        return items.entrySet().stream()
                .filter(item -> item.getValue().isValid())
                .map(item -> Json.object(
                        "item",
                        item.getKey(),
                        "token",
                        Json.large(item.getValue().token())))
                .toList();
    }

    CompletableFuture<?> drain() {
        Worker joined = worker;
        return joined == null ? CompletableFuture.completedFuture(true) : joined.drain();
    }

    @Override
    void expire() {
        var _ = drain();
    }

    @Override
    public void start(String item, Hold hold) {
        ownership.begin(OwnershipLog.item(name(), item), hold);
        items.put(item, hold);
    }

    @Override
    public CompletionStage<?> stop(String item) {
        Hold hold = items.remove(item);
        if (hold != null) {
            ownership.end(hold);
        }
        return CompletableFuture.completedFuture(true);
    }
}
