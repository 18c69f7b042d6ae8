package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.Hold;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.Worker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Changes to a zab work group. Fails if an item has two valid holds at once, or if its token does not rise. */
public final class WorkItems implements WorkHandler {
    private static final int FILL_BATCH = 2_000;

    private final List<WorkGroup> groups;
    private final List<String> items;
    private final Map<String, Hold> lastHolds = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> starts = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> stops = new ConcurrentHashMap<>();
    private final Deque<Worker> workers = new ArrayDeque<>();
    private int joins;
    private volatile @Nullable String violation;

    private WorkItems(ZabCluster cluster, int size) {
        groups = IntStream.range(0, Cluster.NODES)
                .mapToObj(node -> cluster.recipes(node).workGroup("work"))
                .toList();
        items = IntStream.range(0, size).mapToObj(i -> "item-" + i).toList();
    }

    /**
     * Measures clients that each remove an item, wait until it has stopped, add it again and wait until it has started.
     * Each node has one worker.
     */
    public static Sample replace(ZabCluster cluster, int size, int clients, Timing timing) throws Exception {
        WorkItems work = new WorkItems(cluster, size);
        work.fill(Cluster.NODES);
        AtomicIntegerArray turns = new AtomicIntegerArray(clients);
        Sample sample = Load.async(clients, timing, client -> {
            // Each client cycles through its own share of the items.
            int index = client + clients * (turns.getAndIncrement(client) % (size / clients));
            return work.replace(work.groups.get(client % Cluster.NODES), work.items.get(index));
        });
        work.check();
        return sample;
    }

    /** Measures, per item, how a draining worker hands all items to a new worker on the next node. */
    public static Sample move(ZabCluster cluster, int size, Timing timing) throws Exception {
        WorkItems work = new WorkItems(cluster, size);
        work.fill(1);
        Sample sample = Load.rounds(timing, client -> work.handOver());
        work.check();
        return sample.perElement(size);
    }

    private void fill(int workerCount) throws Exception {
        while (workers.size() < workerCount) {
            join();
        }
        for (int filled = 0; filled < items.size(); filled += FILL_BATCH) {
            Waits.get(CompletableFuture.allOf(
                    items.subList(filled, Math.min(items.size(), filled + FILL_BATCH)).stream()
                            .map(item -> add(groups.get(0), item))
                            .toArray(CompletableFuture<?>[]::new)));
        }
    }

    private void join() throws Exception {
        Worker worker = groups.get(joins++ % Cluster.NODES).join(1, this);
        workers.add(worker);
        Waits.get(worker.joined());
    }

    private CompletableFuture<Boolean> add(WorkGroup group, String item) {
        CompletableFuture<Boolean> started = expect(starts, item);
        return group.put(item, 1).thenCompose(done -> started);
    }

    private CompletableFuture<Boolean> replace(WorkGroup group, String item) {
        CompletableFuture<Boolean> stopped = expect(stops, item);
        return group.remove(item).thenCompose(done -> stopped).thenCompose(done -> add(group, item));
    }

    private void handOver() throws Exception {
        CompletableFuture<Void> allStarted = CompletableFuture.allOf(
                items.stream().map(item -> expect(starts, item)).toArray(CompletableFuture<?>[]::new));
        join();
        Waits.get(workers.remove().drain());
        Waits.get(allStarted);
    }

    private static CompletableFuture<Boolean> expect(Map<String, CompletableFuture<Boolean>> events, String item) {
        CompletableFuture<Boolean> event = new CompletableFuture<>();
        events.put(item, event);
        return event;
    }

    private static void signal(Map<String, CompletableFuture<Boolean>> events, String item) {
        CompletableFuture<Boolean> event = events.remove(item);
        if (event != null) {
            event.complete(true);
        }
    }

    @Override
    public void start(String item, Hold hold) {
        Hold previous = lastHolds.put(item, hold);
        if (previous != null && previous.isValid()) {
            violation = item + " had two owners at once";
        } else if (previous != null && previous.token() >= hold.token()) {
            violation = item + " got token " + hold.token() + " after token " + previous.token();
        }
        signal(starts, item);
    }

    @Override
    public CompletionStage<?> stop(String item) {
        signal(stops, item);
        return CompletableFuture.completedFuture(true);
    }

    private void check() throws Exception {
        if (violation != null) {
            throw new IllegalStateException(violation);
        }
        Waits.until(
                "all " + items.size() + " items have an owner",
                () -> Waits.get(groups.get(0).assignment()).stream()
                                .filter(item -> item.owner().isPresent())
                                .count()
                        == items.size());
    }
}
