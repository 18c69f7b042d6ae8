package io.zab.recipes.sim;

import io.zab.Zxid;
import io.zab.recipes.Hold;
import io.zab.testkit.internal.sim.RunControl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the recipes come to rest after healing, and that the cluster then appends nothing for two leases while a
 * lock is held and awaited. Some runs continue with a {@link RollingRestart}, and must come to rest again.
 */
final class RestCheck {
    private static final int IDLE_LEASES = 2;
    private static final int LIMIT_LEASES = 50;
    /** Covers the recipes' fixed delays, of which the gap between load reports is the longest. */
    private static final long LIMIT_FIXED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The cluster keeps a timer for each client that has gone. */
    private static final long FORGET_CLIENTS_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final RecipeRun run;
    private final RunControl control;
    private final SessionChecks sessions;
    private final List<RecipeWorkload> workloads;
    private final Map<SimNode, CompletableFuture<Hold>> idleLock = new HashMap<>();
    private Zxid committed = Zxid.NONE;
    private long deadline;
    private boolean restarts;
    private long idleSince;
    private String lastReason;
    private boolean done;

    RestCheck(RecipeRun run, RunControl control, SessionChecks sessions, List<RecipeWorkload> workloads) {
        this.run = run;
        this.control = control;
        this.sessions = sessions;
        this.workloads = workloads;
        // A rolling restart offers messages, which a full cluster refuses.
        this.restarts = run.clocksAreSound() && !run.hasBudget && run.oneIn(3);
    }

    boolean isDone() {
        return done;
    }

    void start() {
        deadline = control.now()
                + LIMIT_LEASES * run.leaseNanos()
                + LIMIT_FIXED_NANOS
                + (run.hasClients() ? FORGET_CLIENTS_NANOS : 0);
        idleSince = control.now();
        pollLater();
    }

    private void pollLater() {
        control.after(run.leaseNanos() / 8, this::poll);
    }

    private void poll() {
        String reason = whatIsBusy();
        run.rethrow();
        if (reason == null && !control.committed().equals(committed)) {
            reason = "the log still grows, now to " + control.committed();
        }
        committed = control.committed();
        if (reason != null) {
            lastReason = reason;
            idleSince = control.now();
        }
        if (control.now() - idleSince < IDLE_LEASES * run.leaseNanos()) {
            run.check(control.now() < deadline, "ComesToRest", "%s", lastReason);
            pollLater();
        } else if (restarts) {
            restarts = false;
            new RollingRestart(run, control, this::start).start();
        } else {
            done = true;
            run.count(Activity.IDLE_PERIODS);
        }
    }

    private String whatIsBusy() {
        List<SimNode> nodes = run.openNodes();
        List<String> reasons = new ArrayList<>();
        reasons.add(nodes.size() == control.peers() ? null : "only " + nodes + " are running");
        workloads.forEach(workload -> reasons.add(workload.settle()));
        nodes.forEach(node -> reasons.add(run.pendingAt(node) == 0 ? null : node + " has incomplete futures"));
        reasons.add(sessions.unsettled());
        reasons.add(holdIdleLock(nodes));
        reasons.add(run.reference().state().timers().nextDue() == Long.MAX_VALUE ? null : "a timer is pending");
        return reasons.stream().filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Only two nodes take part, because a new session would hide a failure to expire the node's older ones. */
    private String holdIdleLock(List<SimNode> nodes) {
        int held = 0;
        for (SimNode node : nodes.subList(0, Math.min(2, nodes.size()))) {
            CompletableFuture<Hold> request = idleLock.get(node);
            if (request == null
                    || request.isCompletedExceptionally()
                    || (request.isDone() && !request.join().isValid())) {
                idleLock.put(node, node.zab().lock("idle").acquire());
            } else if (request.isDone()) {
                held++;
            }
        }
        // A later node may have taken the lock while one of the first two was down (seed 671401979042).
        for (SimNode node : nodes.subList(Math.min(2, nodes.size()), nodes.size())) {
            CompletableFuture<Hold> request = idleLock.get(node);
            if (request != null
                    && request.isDone()
                    && !request.isCompletedExceptionally()
                    && request.join().isValid()) {
                held++;
            }
        }
        return held == 1 ? null : "the idle lock has " + held + " holders";
    }
}
