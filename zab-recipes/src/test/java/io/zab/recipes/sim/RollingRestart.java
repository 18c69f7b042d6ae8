package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.internal.sim.RunControl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a timer is not late. While a delay runs in a cluster that is otherwise at rest, every peer is closed or
 * killed in turn, and leadership is sometimes transferred to the new process. The delay may grow by the time for which
 * a peer was not ready, but not by the time that it had already run.
 */
final class RollingRestart {
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(7);
    private static final long FIRST_RESTART_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** Covers the commits of the ticks that start and fire the timer, at the slowest disks and links of any seed. */
    private static final long COMMITS_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    /** A new process that leads at once has only replayed ticks, and the last one may be this old. */
    private static final long TICK_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecipeRun run;
    private final RunControl control;
    private final Runnable onEnd;
    private final long pollNanos;
    private final long deadline;
    private final List<Integer> toRestart = new ArrayList<>();
    private long message;
    private long startedAt;
    private long allowedNanos;
    private boolean fired;
    /** The process that is being replaced; else null. */
    private SimNode restarting;

    RollingRestart(RecipeRun run, RunControl control, Runnable onEnd) {
        this.run = run;
        this.control = control;
        this.onEnd = onEnd;
        this.pollNanos = control.timings().heartbeat().toNanos() / 2;
        this.deadline = control.now() + LIMIT_NANOS;
        this.allowedNanos = COMMITS_NANOS + pollNanos;
        for (int peer = 1; peer <= control.peers(); peer++) {
            toRestart.add(run.random.nextInt(peer), peer);
        }
    }

    void start() {
        control.after(pollNanos, this::poll);
    }

    private void poll() {
        run.rethrow();
        run.check(control.now() < deadline, "ComesToRest", "the delay of the rolling restart did not end");
        PersistentMap<Long, Message> messages =
                run.reference().node.parts().queues().messages();
        if (message == 0) {
            offer(messages);
        } else if (!fired) {
            awaitTimer(messages.get(message));
        } else if (messages.size() > 0) {
            consume();
        } else {
            onEnd.run();
            return;
        }
        start();
    }

    private static WorkQueue<Long> queue(SimNode node) {
        return node.zab().queue("rolling restart", Codec.longs(), QueueOptions.defaults());
    }

    private void offer(PersistentMap<Long, Message> messages) {
        SimNode node = run.openNodes().get(0);
        if (messages.size() > 0) {
            message = messages.first().key();
            startedAt = control.now();
        } else if (run.pendingAt(node) == 0) {
            run.expect(node, queue(node).offer(0L, 0, Duration.ofNanos(DELAY_NANOS)), _ -> {});
        }
    }

    private void awaitTimer(Message delayed) {
        long elapsed = control.now() - startedAt;
        if (delayed.status() != Message.Status.DELAYED) {
            fired = true;
            run.count(Activity.ROLLING_RESTARTS);
            return;
        }
        if (!isSteady()) {
            allowedNanos += pollNanos;
        } else if (restarting != null) {
            afterRestart(node(restarting.id()));
        } else if (elapsed >= FIRST_RESTART_NANOS && !toRestart.isEmpty()) {
            restarting = node(toRestart.remove(0));
            run.note(restarting.id(), "ROLLING RESTART", "");
            control.restart(restarting.id(), run.oneIn(2));
            allowedNanos += pollNanos;
        }
        long slowest = elapsed - elapsed * control.clockDriftPermille() / 1000;
        run.check(
                restarting != null || slowest <= DELAY_NANOS + allowedNanos,
                "NoLateTimer",
                "a delay of %d ms has not ended after %d ms, and the restarts explain only %d ms more",
                DELAY_NANOS / 1_000_000,
                elapsed / 1_000_000,
                allowedNanos / 1_000_000);
    }

    private void afterRestart(SimNode restarted) {
        restarting = null;
        if (restarted.equals(leader())) {
            allowedNanos += TICK_AGE_NANOS;
        } else if (run.oneIn(2)) {
            control.transferLeadership(leader().id(), restarted.id());
        }
    }

    /** Whether all peers are ready under a leader, and every process that was told to end has been replaced. */
    private boolean isSteady() {
        List<SimNode> nodes = run.openNodes();
        return nodes.size() == control.peers()
                && (restarting == null || !nodes.contains(restarting))
                && nodes.stream().allMatch(node -> control.isReady(node.id()))
                && leader() != null;
    }

    private SimNode leader() {
        return run.openNodes().stream()
                .filter(node -> node.server().isLeading())
                .findFirst()
                .orElse(null);
    }

    private SimNode node(int peer) {
        return run.openNodes().stream()
                .filter(node -> node.id() == peer)
                .findFirst()
                .orElseThrow();
    }

    private void consume() {
        for (SimNode node : run.openNodes()) {
            if (run.pendingAt(node) == 0) {
                run.expect(
                        node,
                        queue(node).take(Duration.ofNanos(2 * run.leaseNanos()), Duration.ZERO),
                        taken -> taken.ifPresent(delivery -> run.expect(node, delivery.ack(), _ -> {})));
            }
        }
    }
}
