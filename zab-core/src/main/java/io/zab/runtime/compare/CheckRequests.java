package io.zab.runtime.compare;

import io.zab.Applied;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Zxid;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.ThreadLimit;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.replica.ReplicaControl;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Starts comparisons, repairs and requested snapshots. Each runs on its own thread, which proposes the steps and waits for the replies. */
public final class CheckRequests {
    private static final int RUNNING_MAX = 8;
    private static final long POLL_MILLIS = 10;
    private static final Duration AUTOMATIC_DEADLINE = Duration.ofMinutes(2);

    private final CheckContext context;
    private final NodeScope scope;
    private final ReplicaControl checks;
    private final Callbacks callbacks;
    private final List<Thread> threads = new ArrayList<>();
    private @Nullable Future<?> automatic;

    public CheckRequests(CheckContext context, ReplicaChecks checks, Callbacks callbacks) {
        this.context = context;
        this.scope = context.scope();
        this.checks = checks.control();
        this.callbacks = callbacks;
    }

    /** Starts a comparison if one is due. Protocol thread. */
    public void advance(PeerStatus status, long now) {
        ComparisonKind due = checks.advance(status, now);
        if (due != null && (automatic == null || automatic.isDone())) {
            long until = Nanos.until(AUTOMATIC_DEADLINE);
            FutureTask<Zxid> task = new FutureTask<>(() -> beginComparison(due, List.of(), until));
            if (tryStart(task) == null) {
                automatic = task;
            }
        }
    }

    public boolean rowsDiffer() {
        return checks.rowsDiffer();
    }

    public @Nullable ReplicaComparison latest() {
        return checks.latest();
    }

    public CompletableFuture<ReplicaComparison> compare(Duration deadline) {
        long until = Nanos.until(deadline);
        return start("The replicas were not compared: ", () -> compare(false, List.of(), until));
    }

    public CompletableFuture<Zxid> snapshot(Duration deadline) {
        long until = Nanos.until(deadline);
        return start("This node has no new snapshot: ", () -> {
            Zxid position = propose(new CheckRecord.TakeSnapshot(), until);
            while (context.files().store().durableSnapshot().isBefore(position)) {
                Throwable failure = context.views().snapshots.failureSince(position);
                if (failure != null) {
                    throw new IOException(failure + ". Its log has the details", failure);
                }
                context.requireBefore(until);
                Thread.sleep(POLL_MILLIS);
            }
            return position;
        });
    }

    public CompletableFuture<ReplicaComparison> repair(PeerId node, PeerId source, boolean forced, Duration deadline) {
        if (node.equals(source)) {
            throw new IllegalArgumentException("Node " + node + " cannot be repaired from itself. Name another source");
        }
        long until = Nanos.until(deadline);
        return start("Node " + node + " was not repaired: ", () -> {
            List<PeerId> both = List.of(node, source);
            if (!forced) {
                ReplicaComparison before = compare(false, both, until);
                if (!checks.allowsCopyFrom(source)) {
                    if (checks.hashing().contains(source)) {
                        throw new IOException(describeBusy(List.of(source)));
                    }
                    throw new IOException(
                            "node " + source + " " + checks.objectionTo(source) + ": "
                                    + before
                                    + ". Check the order of the ids. If its state is the right one, force the repair (--force, force=true or ClusterAdmin.forceRepair)");
                }
            }
            prepare(false, both, until);
            boolean linked = isConnected(node);
            String error;
            try {
                Zxid request = propose(new CheckRecord.Repair(node, source, until - System.nanoTime()), until);
                error = awaitOutcome(node, linked, request, until);
                if (error.isEmpty()) {
                    ReplicaComparison after;
                    do {
                        after = compare(forced, both, until);
                    } while (forced && checks.lastForced().isBefore(request));
                    return after;
                }
            } catch (IOException e) {
                throw new OutcomeUnknownException("The repair of node " + node + " began, but " + e.getMessage()
                        + ". Read its log and compare the replicas; it is safe to repeat");
            }
            if (error.startsWith("node " + source + StateTransfer.NO_STATE)) {
                throw new IOException(error + ". Repair from another node, or fix node " + source);
            }
            throw new IOException(error + ". Its log has the details. If its own files are the cause, "
                    + StateMachineFailure.REPLACE_DIRECTORY);
        });
    }

    /** Returns the error of a repair, or an empty string. A target that has stopped would never send it. */
    private String awaitOutcome(PeerId node, boolean linked, Zxid request, long until)
            throws IOException, InterruptedException {
        long seen = System.nanoTime();
        String error;
        while ((error = checks.outcomeOf(node, request)) == null) {
            if (!linked || isConnected(node)) {
                seen = System.nanoTime();
            } else if (System.nanoTime() - seen >= StateTransfer.SILENCE_NANOS || System.nanoTime() - until >= 0) {
                throw new IOException("it has stopped or is disconnected. If its database is corrupt, "
                        + StateMachineFailure.REPLACE_DIRECTORY);
            }
            context.requireBefore(until);
            Thread.sleep(POLL_MILLIS);
        }
        return error;
    }

    private boolean isConnected(PeerId node) {
        return checks.connected(scope.board().peer()).contains(node);
    }

    /**
     * Returns a full comparison. It begins again if a partial one takes its place (rule C11). Before the deadline, it leaves
     * out a minority that is still hashing; a repair does so earlier, because it has further steps.
     */
    private ReplicaComparison compare(boolean forced, List<PeerId> required, long until)
            throws IOException, InterruptedException {
        long concludeAt = until - (until - System.nanoTime()) / (required.isEmpty() ? 10 : 2);
        ComparisonKind kind = forced ? ComparisonKind.FORCED : ComparisonKind.FULL;
        Zxid prepare = beginComparison(kind, required, until);
        ReplicaComparison result;
        while ((result = checks.fullResultAfter(prepare)) == null) {
            List<PeerId> hashing = checks.hashing();
            if (checks.isPartlyComparedAfter(prepare)) {
                prepare = beginComparison(kind, required, until);
            } else if (System.nanoTime() - concludeAt >= 0 && Collections.disjoint(hashing, required)) {
                checks.conclude(scope.board().peer().members());
            }
            if (checks.fullResultAfter(prepare) == null) {
                requireBefore(until, hashing);
                Thread.sleep(POLL_MILLIS);
            }
        }
        List<PeerId> late =
                checks.hashing().stream().filter(result.unchecked()::contains).toList();
        if (!late.isEmpty()) {
            scope.log().warn("the comparison at " + result.position() + " is incomplete: " + describeBusy(late), null);
        }
        return result;
    }

    private void requireBefore(long until, Collection<PeerId> busy) throws IOException {
        if (!busy.isEmpty() && System.nanoTime() - until >= 0) {
            throw new IOException("the deadline passed, and " + describeBusy(busy));
        }
        context.requireBefore(until);
    }

    private static String describeBusy(Collection<PeerId> nodes) {
        return "nodes " + nodes
                + " are still writing a view of their state. Allow more time. If snapshot(), writeTo or sync hangs there, restart that node, or "
                + StateMachineFailure.REPLACE_DIRECTORY;
    }

    private Zxid beginComparison(ComparisonKind kind, List<PeerId> required, long until)
            throws IOException, InterruptedException {
        Zxid prepare = prepare(kind.atStart(), required, until);
        propose(new CheckRecord.Compare(prepare, kind), until);
        return prepare;
    }

    /**
     * Waits until the nodes can take a view. Observers and a minority of the voters get the time that a snapshot should take
     * (rule O5). After half of the deadline, only the required nodes are waited for.
     */
    private Zxid prepare(boolean atStart, List<PeerId> required, long until) throws IOException, InterruptedException {
        Set<PeerId> writing = new TreeSet<>();
        try {
            return prepare(atStart, required, until, writing);
        } catch (IOException e) {
            requireBefore(until, writing);
            throw e;
        }
    }

    private Zxid prepare(boolean atStart, List<PeerId> required, long until, Set<PeerId> writing)
            throws IOException, InterruptedException {
        long halfTime = until - (until - System.nanoTime()) / 2;
        long began = System.nanoTime();
        for (long pauseMillis = 50; ; pauseMillis = Math.min(2 * pauseMillis, 1000)) {
            Zxid prepare = propose(new CheckRecord.Prepare(atStart), until);
            long silentAt = System.nanoTime() + ReplicaControl.SILENCE_NANOS;
            Set<PeerId> expected = checks.connected(scope.board().peer());
            expected.addAll(required);
            await(
                    () -> checks.repliesTo(prepare).keySet().containsAll(expected) || System.nanoTime() - silentAt >= 0,
                    until);
            Map<PeerId, Boolean> busy = new TreeMap<>(checks.repliesTo(prepare));
            for (PeerId node : required) {
                if (!busy.containsKey(node)) {
                    throw new IOException("node " + node + " does not reply. It must be running and up to date");
                }
            }
            if (System.nanoTime() - halfTime >= 0) {
                busy.keySet().retainAll(required);
            } else if (System.nanoTime() - began
                            >= ReplicaControl.SILENCE_NANOS
                                    + 2 * context.views().control.durationNanos()
                    && isMajorityIdle(busy)) {
                busy.keySet().removeIf(node -> !required.contains(node) && !node.equals(context.self()));
            }
            if (!busy.containsValue(true)) {
                return prepare;
            }
            long retryAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
            writing.clear();
            busy.keySet().stream().filter(busy::get).forEach(writing::add);
            await(() -> System.nanoTime() - retryAt >= 0, until);
        }
    }

    private boolean isMajorityIdle(Map<PeerId, Boolean> busy) {
        Set<PeerId> voters = scope.board().peer().members().voters();
        return voters.stream().filter(voter -> !busy.getOrDefault(voter, true)).count() > voters.size() / 2;
    }

    private Zxid propose(CheckRecord record, long until) throws IOException, InterruptedException {
        context.requireBefore(until);
        CompletableFuture<Applied> applied = context.propose(record);
        await(applied::isDone, until);
        try {
            return applied.get().zxid();
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    private void await(BooleanSupplier condition, long until) throws IOException, InterruptedException {
        while (!condition.getAsBoolean()) {
            context.requireBefore(until);
            Thread.sleep(POLL_MILLIS);
        }
    }

    private <T> CompletableFuture<T> start(String prefix, Callable<T> request) {
        if (scope.stop().get() != null) {
            return ZabFuture.failed(new NodeClosedException(prefix + "the node has stopped"));
        }
        ZabFuture<T> future = new ZabFuture<>(callbacks.stages());
        String obstacle = tryStart(() -> {
            try {
                callbacks.complete(future, request.call());
            } catch (IOException e) {
                callbacks.fail(future, new NotAppliedException(prefix + e.getMessage()));
            } catch (Throwable t) {
                callbacks.fail(future, t);
            }
        });
        return obstacle == null
                ? future
                : ZabFuture.failed(new OverloadedException(prefix + obstacle + ". Retry later"));
    }

    /** Returns why the task has not started, or null. */
    private @Nullable String tryStart(Runnable task) {
        return Pinned.findLocked(this, () -> {
            threads.removeIf(thread -> !thread.isAlive());
            if (threads.size() >= RUNNING_MAX) {
                return RUNNING_MAX + " requests are running";
            }
            try {
                Thread thread = Threads.daemon(scope.log().threadName("compare"), task);
                thread.start();
                threads.add(thread);
                return null;
            } catch (OutOfMemoryError _) {
                return ThreadLimit.REACHED;
            }
        });
    }

    /** Returns the threads that may still be running. They end when the node stops. */
    public List<Thread> threads() {
        return Pinned.callLocked(this, () -> List.copyOf(threads));
    }
}
