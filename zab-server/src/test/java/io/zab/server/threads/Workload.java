package io.zab.server.threads;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Uses the account and the recipes on every node, and checks what the callers observe. */
final class Workload {
    static final Duration DEADLINE = Duration.ofSeconds(2);
    static final List<String> ITEMS = List.of("a", "b", "c");

    /** A service without a node has no account. */
    record Client(int id, Coordination recipes, Mount<Long, Long, Account> account, WorkQueue<Long> queue) {}

    private final ApplyOrderCheck order;
    private final Set<Future<?>> open = ConcurrentHashMap.newKeySet();
    private final Set<Long> offered = ConcurrentHashMap.newKeySet();
    private final Set<Long> handled = ConcurrentHashMap.newKeySet();
    private final Map<String, Hold> owners = new ConcurrentHashMap<>();
    private final AtomicLong deposits = new AtomicLong();
    private final AtomicLong acknowledgedBalance = new AtomicLong();
    private final AtomicLong jobRuns = new AtomicLong();
    private long messages;

    Workload(ApplyOrderCheck order) {
        this.order = order;
    }

    /** Starts a node's consumer, job and worker, which end with the node. */
    Client join(int id, Coordination recipes, Mount<Long, Long, Account> account) {
        WorkQueue<Long> queue =
                recipes.queue("queue", Codec.longs(), QueueOptions.defaults().maxAttempts(1000));
        queue.consume(1, delivery -> handled.add(delivery.value()));
        recipes.job("job", Schedule.every(Duration.ofSeconds(1))).run(_ -> jobRuns.incrementAndGet());
        recipes.workGroup("work").join(ITEMS.size(), new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {
                own(item, hold);
            }

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        });
        return new Client(id, recipes, account, queue);
    }

    void submit(Client client) {
        long message = ++messages;
        if (client.account != null) {
            track(deposit(client, DEADLINE));
        }
        track(client.queue.offer(message).thenRun(() -> offered.add(message)));
        track(lock(client, DEADLINE));
    }

    CompletableFuture<Long> deposit(Client client, Duration deadline) {
        deposits.incrementAndGet();
        return client.account
                .propose(1L, deadline)
                .thenApply(balance -> acknowledgedBalance.accumulateAndGet(balance, Math::max));
    }

    CompletableFuture<?> read(Client client, Duration deadline) {
        long atLeast = acknowledgedBalance.get();
        return client.account.read(Account::state, deadline).thenAccept(state -> {
            order.check(!state.wrong(), "NoOutvotedStateIsServed", "node %d serves %s", client.id, state);
            order.check(
                    state.balance() >= atLeast && state.balance() <= deposits.get(),
                    "DepositsApplyOnce",
                    "node %d serves %s after %d of %s deposits were acknowledged",
                    client.id,
                    state,
                    atLeast,
                    deposits);
        });
    }

    /** Holds the lock briefly. The result is whether it was granted. */
    CompletableFuture<Boolean> lock(Client client, Duration deadline) {
        return client.recipes.lock("lock").tryAcquire(deadline).thenApply(granted -> {
            granted.ifPresent(hold -> {
                own("lock", hold);
                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> track(hold.release()));
            });
            return granted.isPresent();
        });
    }

    private void own(String name, Hold hold) {
        owners.merge(name, hold, (one, other) -> {
            Hold earlier = one.token() < other.token() ? one : other;
            order.check(
                    one.token() == other.token() || !earlier.isValid(),
                    "HoldsNeverOverlap",
                    "%s has the owners %s and %s",
                    name,
                    one,
                    other);
            return one.token() > other.token() ? one : other;
        });
    }

    void track(CompletableFuture<?> future) {
        open.add(future);
        var _ = future.whenComplete((_, _) -> open.remove(future));
    }

    boolean hasAnsweredAll() {
        return open.isEmpty();
    }

    boolean hasHandledAll() {
        return handled.containsAll(offered);
    }

    boolean ownsAllItems() {
        return ITEMS.stream().map(owners::get).allMatch(hold -> hold != null && hold.isValid());
    }

    long acknowledgedBalance() {
        return acknowledgedBalance.get();
    }

    long jobRuns() {
        return jobRuns.get();
    }
}
