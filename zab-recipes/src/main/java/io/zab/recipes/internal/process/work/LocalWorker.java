package io.zab.recipes.internal.process.work;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.PayloadTooLargeException;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.NamedWorkerCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.process.BackgroundWork;
import io.zab.recipes.internal.process.Claim;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.internal.process.SharedResult;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One worker of this process. It starts and stops items so that they match the replicated state, and joins again in
 * each new session. Methods other than those of {@link Worker} run under the monitor.
 */
final class LocalWorker extends Claim implements Worker, BackgroundWork {
    private static final long REJOIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /**
     * After a lost session, the name may be in use with other options or by another recipe, possibly for a long time.
     */
    private static final long REJOIN_AFTER_CONFLICT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long REJOIN_WHILE_FULL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long REPORT_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A load is reported when it differs from the last report by at least a fifth. */
    private static final int REPORT_CHANGE_DIVISOR = 5;

    final WorkHandler handler;
    final Duration stopTimeout;
    /** The threads that are in the handler, and so must not wait for the drain. */
    final Set<Thread> callingThreads = ConcurrentHashMap.newKeySet();

    private final Scope scope;
    private final String group;
    private final @Nullable String name;
    private final long graceNanos;
    private final WorkCommand.Settings settings;
    private final long key;
    private final int capacity;
    private final Runnable onEnd;
    private final SharedResult<Void> joined = new SharedResult<>(process);
    private final SharedResult<Void> drained = new SharedResult<>(process);
    /** A run stays until its release is applied, so that the same grant is not started twice. */
    private final Map<String, ItemRun> runs = new LinkedHashMap<>();
    /**
     * Releases of items of a lost session. They wait until the worker has joined again, so that the items return to it.
     */
    private final List<Runnable> heldReleases = new ArrayList<>();

    private int unreleased;
    /** Whether the replicated state shows this worker in the current session. */
    private boolean member;

    private boolean everJoined;
    private boolean draining;
    private boolean left;
    private int load;
    private int reportedLoad;
    private boolean reportBlocked;

    LocalWorker(
            RecipeProcess process,
            Scope scope,
            String group,
            @Nullable String name,
            WorkOptions options,
            long key,
            int capacity,
            WorkHandler handler,
            Runnable onEnd) {
        super(process);
        this.scope = scope;
        this.group = group;
        this.name = name;
        this.graceNanos = options.gracePeriod().toNanos();
        this.settings = WorkGroups.settings(options);
        this.stopTimeout = options.stopTimeout();
        this.key = key;
        this.capacity = capacity;
        this.handler = handler;
        this.onEnd = onEnd;
    }

    String label() {
        return Kind.WORK_GROUP.named(group);
    }

    // ---- Membership

    void join() {
        process.claims().add(this);
    }

    @Override
    protected byte[] command(ClaimId claim) {
        reportedLoad = load;
        WorkCommand.Join join = new WorkCommand.Join(claim, group, settings, key, capacity, load);
        return name == null
                ? Records.encode(join)
                : Records.encode(new NamedWorkerCommand.JoinAs(join, name, graceNanos));
    }

    @Override
    protected void refresh() {
        if (!member && name != null) {
            // The session of a killed predecessor ends within this time.
            process.scheduler().after(2 * process.settings().lease().toNanos(), this::warnOfNamesake);
        }
        member = true;
        everJoined = true;
        joined.complete(null);
        sendHeldReleases();
        Set<String> names = new LinkedHashSet<>(runs.keySet());
        process.views().items(claimId()).forEach(item -> names.add(item.name()));
        names.forEach(this::reconcile);
    }

    private void warnOfNamesake() {
        process.views().fetch(new Query.Namesake(group, claimId()), (result, _) -> {
            if (name != null && result instanceof Answer answer && answer.amount() != 0) {
                LOG.warn(
                        "Another worker of {} has the name {}, so this one stands by until that one leaves. Give each worker a name of its own",
                        label(),
                        Checks.quote(name));
            }
        });
    }

    @Override
    protected void fail(Throwable failure) {
        member = false;
        boolean rejected = !everJoined
                && (failure instanceof NameConflictException
                        || failure instanceof IllegalArgumentException
                        || failure instanceof PayloadTooLargeException);
        if (failure instanceof LimitExceededException) {
            joined.failWaiting(failure); // The waiting caller may be the one that would free the memory.
        }
        if (rejected || (failure instanceof NotAppliedException && !process.isClosed())) {
            LOG.warn("Cannot join {}{}: {}", label(), rejected ? "" : " yet", failure.getMessage());
        }
        if (rejected || process.isClosed()) {
            markDraining(failure);
        } else if (!draining) {
            process.scheduler().after(rejoinDelay(failure), () -> {
                if (!draining) {
                    join();
                }
            });
        }
        List.copyOf(runs.values()).forEach(ItemRun::lose);
        leaveIfDrained();
    }

    private static long rejoinDelay(Throwable failure) {
        if (failure instanceof SessionLostException) {
            return 0;
        } else if (failure instanceof LimitExceededException) {
            return REJOIN_WHILE_FULL_NANOS;
        }
        return failure instanceof NameConflictException ? REJOIN_AFTER_CONFLICT_NANOS : REJOIN_NANOS;
    }

    void onClose(NodeClosedException closed) {
        fail(closed);
        endDrain(); // After the close, no stop timeout would end the wait.
    }

    // ---- Items

    /** Starts, stops or forgets one item, as the replicated state demands. */
    void reconcile(String itemName) {
        View.OwnedItem own = member ? process.views().item(claimId(), itemName) : null;
        ItemRun run = runs.get(itemName);
        if (run != null && (own == null || !run.covers(own))) {
            if (!run.isOver()) {
                if (own != null) {
                    run.declineIfHanging(own);
                }
                run.lose(); // This method is called again when the run is over or has timed out.
                return;
            }
            runs.remove(itemName);
            run = null;
        }
        if (own == null) {
            return;
        }
        boolean wanted = !own.revoked() && !draining;
        if (run == null) {
            run = new ItemRun(process, this, lease(), own);
            runs.put(itemName, run);
            unreleased++;
            if (wanted) {
                run.start();
            }
        }
        if (!wanted) {
            run.stop();
        }
    }

    void release(WorkCommand.Release release, Outbox.Waiter waiter) {
        heldReleases.add(() -> process.outbox().send(Records.encode(release), waiter));
        if (draining || (member && lease().isValid())) {
            sendHeldReleases();
        }
    }

    void onRunReleased() {
        unreleased--;
        leaveIfDrained();
    }

    private void sendHeldReleases() {
        List<Runnable> releases = List.copyOf(heldReleases);
        heldReleases.clear();
        releases.forEach(Runnable::run);
    }

    // ---- Worker

    @Override
    public CompletableFuture<Void> joined() {
        return joined.subscribe();
    }

    @Override
    public void reportLoad(int current) {
        Checks.require(Checks.range("the load", current, 0, Integer.MAX_VALUE));
        process.runLocked(() -> {
            load = current;
            reportIfChanged();
        });
    }

    private void reportIfChanged() {
        long change = Math.abs((long) load - reportedLoad);
        if (reportBlocked || claimId().isNone() || change == 0 || change * REPORT_CHANGE_DIVISOR < reportedLoad) {
            return;
        }
        report();
        reportBlocked = true;
        process.scheduler().after(REPORT_GAP_NANOS, () -> {
            reportBlocked = false;
            reportIfChanged();
        });
    }

    private void report() {
        reportedLoad = load;
        process.outbox().send(Records.encode(new WorkCommand.Report(claimId(), load, draining)), Outbox.Waiter.NONE);
    }

    @Override
    public CompletableFuture<Void> drain() {
        process.runLocked(() -> {
            if (!draining) {
                markDraining(new CancellationException("The worker was drained before it had joined"));
                List.copyOf(runs.values()).forEach(ItemRun::stop);
                leaveIfDrained();
            }
        });
        return drained.subscribe();
    }

    private void markDraining(Throwable whyNotJoined) {
        draining = true;
        joined.fail(whyNotJoined);
        if (claimId().isNone()) {
            process.claims().forget(this); // It may be waiting for a session in which to join.
        } else {
            report();
        }
        sendHeldReleases();
    }

    private void leaveIfDrained() {
        if (draining && unreleased == 0 && !left) {
            left = true;
            member = false;
            onEnd.run();
            // The withdrawal follows the releases of the remaining runs, so it confirms them too.
            Outbox.Waiter waiter = _ -> endDrain();
            process.claims().withdraw(this, runs.isEmpty() ? process.outbox().briefly(waiter) : waiter);
        }
    }

    private void endDrain() {
        if (process.isClosed()) {
            drained.fail(process.closedException());
        } else {
            drained.complete(null);
        }
    }

    @Override
    public void close() {
        var _ = drain();
    }

    @Override
    public Scope scope() {
        return scope;
    }

    @Override
    public boolean hasOwnTimeout() {
        return true;
    }

    /** Drains the worker. The timeout can only shorten the wait: the items keep their stop timeout. */
    @Override
    public Runnable beginStop(@Nullable Duration timeout) {
        long until = process.scheduler().now()
                + Math.min(stopTimeout.toNanos(), timeout == null ? Long.MAX_VALUE : timeout.toNanos());
        close();
        return () -> {
            try {
                if (!callingThreads.contains(Thread.currentThread())) {
                    drain().get(until - process.scheduler().now(), TimeUnit.NANOSECONDS);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException _) {
                // The node has closed or an item has not stopped. The session's end releases what is left.
            }
        };
    }

    @Override
    public Runnable beginDrain() {
        return beginStop(null);
    }
}
