package io.zab.runtime.record;

import io.zab.MountHost.Lane;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.ResultLostException;
import io.zab.ZabException;
import io.zab.codec.RecordSchema;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.control.Standing;
import io.zab.record.state.Decision;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RecordState;
import io.zab.record.state.Verdict;
import io.zab.record.update.Attempt;
import io.zab.record.update.Capacity;
import io.zab.record.update.Driver;
import io.zab.record.update.Outcome;
import io.zab.record.update.Proposer;
import io.zab.record.update.Run;
import io.zab.record.update.Update;
import io.zab.runtime.request.Footprint;
import io.zab.runtime.request.PendingAnswer;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.StatusBoard;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects a record's {@link Proposer} to its callers and its node. One thread runs the proposer and all functions. */
final class Updater<S> implements Driver<S> {
    private static final Duration SIGNAL_DEADLINE = Duration.ofSeconds(1);

    final RecordHost host;
    final OpenCalls<UpdateCall<S>> calls;
    final Worker worker;
    private final String label;
    private final RecordMachine machine;
    private final int self;
    private final Proposer<S> proposer;
    private final Lane lane;
    private final ReturningCallers returning = new ReturningCallers(System.nanoTime());

    /** The outcomes for the proposer, which receive the applied state. The commands and barriers in flight bound them. */
    private final Queue<Consumer<RecordState>> reports = new ConcurrentLinkedQueue<>();

    // Both are true during a step. Otherwise they spare the apply thread a wake-up.
    private volatile boolean awaitsState;
    private volatile boolean awaitsWins;

    Updater(RecordHost host, String name, String label, RecordSchema<S> schema, RecordMachine machine) {
        this.host = host;
        this.label = label;
        this.machine = machine;
        this.self = host.node().status().id().value();
        this.calls = new OpenCalls<>(host, "updates of " + label);
        String stall = "update stalled: a function of " + label
                + " has not returned %s, so this node's other updates of it wait";
        this.worker = new Worker(host, name + "-update", stall, this::step);
        this.lane = host.waitsForRoom() ? Lane.DIRECT_WAITING : Lane.DIRECT;
        this.proposer = new Proposer<>(schema, this, self, new SecureRandom().nextLong());
        host.callbacks().deadlines().addCheck(this::renewTurn);
    }

    /** Protocol thread, because the record's own may be in the slow function that needs the turn. */
    private void renewTurn(long now) {
        if (machine.head() instanceof RecordState head && proposer.renewal().isDue(head.turns(), now)) {
            signal(Patch.RENEWAL, Lane.PRIORITY); // A node at its limit of requests must not lose its turn.
        }
    }

    /** Proposes a command that concerns only this node's turn. If it fails, the turn expires. */
    private void signal(Patch patch, Lane signalLane) {
        var _ = host.propose(PatchFormat.encode(patch), 1, SIGNAL_DEADLINE, signalLane, () -> Footprint.RELEASE);
    }

    /** Any thread. */
    CompletableFuture<@Nullable Object> submit(
            Function<? super S, ? extends @Nullable Object> function, Duration deadline) {
        UpdateCall<S> call = new UpdateCall<>(this, function, deadline);
        ZabException refusal = host.refuseInApply();
        refusal = refusal != null ? refusal : calls.admit(call, RequestExceptions.NOT_APPLIED);
        if (refusal != null) {
            call.count(refusal);
            return ZabFuture.failed(refusal);
        }
        call.future().onCompletion(call::onCompletion);
        if (returning.onArrival()) {
            worker.wake();
        }
        return call.future();
    }

    /** Lets the accepted updates finish until this time, as the node does for proposals, and then fails those not sent. Any thread. */
    void close(long untilNanos) {
        calls.close();
        StatusBoard board = host.scope().board();
        if (!host.isApplicationThread() && !worker.isCurrent()) {
            try {
                board.await(
                        untilNanos,
                        () -> calls.isEmpty()
                                || !board.peer().established()
                                || host.scope().stop().get() != null);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        boolean mayLose = !calls.isEmpty();
        forEachCall(UpdateCall::withdrawAtClose);
        RecordState head = machine.head();
        boolean hasTurn = head != null && head.turns().contains(self);
        if ((mayLose || hasTurn) && board.peer().established() && !Worker.isInUpdate()) {
            // A command without reads wins, and so ends this node's turn.
            signal(new Patch(new SecureRandom().nextLong(), false, 0, 0, List.of()), Lane.DIRECT);
        }
    }

    private void forEachCall(Consumer<UpdateCall<?>> action) {
        for (PendingAnswer each : host.callbacks().deadlines().open()) {
            if (each instanceof UpdateCall<?> call && equals(call.updater)) {
                action.accept(call);
            }
        }
    }

    /** Apply thread. */
    void onChange() {
        if (awaitsState) {
            worker.wake();
        }
    }

    private long step() {
        awaitsState = true;
        awaitsWins = true;
        returning.endWait();
        int due = reports.size();
        RecordState head = machine.head(); // It includes all that those commands and barriers have reached.
        if (head == null) {
            return Worker.IDLE;
        }
        for (; due > 0; due--) {
            reports.remove().accept(head);
        }
        long wait = isServing() ? advance(head) : pause();
        awaitsState = proposer.awaitsTurn();
        awaitsWins = awaitsState || proposer.hasReturned() || !calls.arrivals.isEmpty();
        // A hold may last for days, so its updates fail at once, as proposals do.
        String hold = proposer.hasParked() ? host.heldUpgrade() : null;
        if (hold != null) {
            proposer.failParked(new NotAppliedException(RequestExceptions.NOT_APPLIED + hold));
        }
        return wait;
    }

    private long advance(RecordState head) {
        boolean mayWait = !calls.arrivals.isEmpty() && !proposer.awaitsTurn() && !proposer.hasReturned();
        long wait = mayWait ? returning.beginWait(System.nanoTime()) : 0;
        return wait > 0 ? wait : proposer.advance(head);
    }

    /** Without a leader the updates stay here, where they can be cancelled, and fail as not applied. */
    private boolean isServing() {
        StatusBoard board = host.scope().board();
        return board.peer().established() && board.hasCaughtUp() && board.standing() == Standing.SERVING;
    }

    private long pause() {
        ZabException suspended = host.exceptions().suspended(RequestExceptions.NOT_APPLIED);
        if (suspended != null) {
            forEachCall(call -> call.withdraw(() -> suspended));
        }
        return Worker.IDLE;
    }

    /** Returns a clause that says why an update has not been applied in time. */
    String describeObstacle(int parkedFor) {
        StatusBoard board = host.scope().board();
        String notReady = board.notReadyReason();
        if (notReady != null) {
            return board.nodeLabel() + " is not ready: " + notReady;
        }
        return parkedFor > activeVersion()
                ? "the update writes something that needs version " + parkedFor + " of " + label + ", but version "
                        + activeVersion() + " is active until all nodes run the new release"
                : "the update was waiting for earlier or conflicting updates of " + label;
    }

    // ---- For the proposer

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public int payloadBytesMax() {
        return host.payloadBytesMax();
    }

    @Override
    public int activeVersion() {
        return Math.max(1, host.activeVersion());
    }

    @Override
    public boolean isFormat2Active() {
        return host.isFormat2Active();
    }

    @Override
    public long renewalGapNanos() {
        return host.timeouts().heartbeat().toNanos();
    }

    @Override
    public Capacity capacity() {
        ZabException problem = host.refuseGrowth();
        return host.heap().capacity(problem == null ? null : new Capacity.LowDisk(problem, Footprint.BYTES_MAX));
    }

    @Override
    public @Nullable Update<S> poll() {
        return calls.arrivals.poll();
    }

    @Override
    public void propose(Attempt<S> attempt) {
        long start = System.nanoTime();
        Duration deadline = Duration.ofNanos(attempt.deadlineNanos() - start);
        Supplier<Footprint> footprint = () -> attempt.addsNothing() ? Footprint.DELETION : Footprint.GROWTH;
        whenDone(host.propose(attempt.command(), 1, deadline, lane, footprint), (result, failure) -> {
            long took = System.nanoTime() - start;
            if (result instanceof Decision decision && decision.verdict() == Verdict.WON) {
                returning.onAnswer(attempt.runs().size(), took, start + took);
                // Answering here saves a thread's wake-up, and does not wait for a slow function.
                boolean parks = answerAll(attempt.runs());
                reports.add(_ -> proposer.onWon(attempt, took));
                if (parks || awaitsWins) {
                    worker.wake();
                }
            } else if (failure == null) {
                if (result instanceof Decision lost && lost.map() >= 0) {
                    host.counts().onConflict(lost.map());
                }
                report(_ -> proposer.onLost(attempt, took));
            } else if (failure instanceof NotAppliedException) {
                report(_ -> proposer.onNotApplied(attempt, failure));
            } else {
                report(_ -> proposer.onUnknown(attempt, asUnknown(failure)));
            }
        });
    }

    /** A lost result does not say whether the command has won. */
    private static Throwable asUnknown(Throwable failure) {
        return failure instanceof ResultLostException
                ? new OutcomeUnknownException(
                        "Outcome unknown: this node caught up from a snapshot, which does not show"
                                + " whether the update conflicted with another" + UpdateCall.UNKNOWN_ADVICE)
                : failure;
    }

    @Override
    public void readBarrier(Object token, long deadlineNanos) {
        Duration deadline = Duration.ofNanos(deadlineNanos - System.nanoTime());
        whenDone(
                host.readBarrier(deadline, lane),
                (_, failure) -> report(head -> proposer.onBarrier(token, head, failure)));
    }

    private <T extends @Nullable Object> void whenDone(
            CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> action) {
        var _ = future.whenComplete((result, failure) -> {
            try {
                action.accept(result, failure);
            } catch (Throwable t) {
                host.fail(t); // The proposer would wait for this outcome for ever.
            }
        });
    }

    private void report(Consumer<RecordState> outcome) {
        reports.add(outcome);
        worker.wake();
    }

    @Override
    public void answer(List<Run<S>> runs) {
        answerAll(runs);
    }

    /** Returns whether one of the runs is parked. */
    @SuppressWarnings("NullAway") // A result may be null.
    private boolean answerAll(List<Run<S>> runs) {
        List<UpdateCall<S>> decided = new ArrayList<>(runs.size());
        boolean parks = false;
        for (Run<S> run : runs) {
            UpdateCall<S> call = callOf(run.update());
            boolean ended = switch (run.outcome()) {
                case Outcome.Returned returned -> call.decide(returned.result());
                case Outcome.Threw(Throwable thrown) -> call.failUncounted(() -> thrown);
                case Outcome.TooLarge _ -> call.failUncounted(host::refuseAsTooLarge);
                case Outcome.Refused refused -> call.fail(refused::failure);
                case Outcome.Parked _ -> {
                    parks = true;
                    yield false;
                }
            };
            if (ended) {
                decided.add(call);
            }
        }
        host.callbacks().deliver(decided);
        return parks;
    }

    @Override
    public void fail(List<Update<S>> updates, Throwable failure) {
        updates.forEach(update -> callOf(update).end(() -> failure));
    }

    /** The proposer gets its updates only from {@link #poll}. */
    private UpdateCall<S> callOf(Update<S> update) {
        return (UpdateCall<S>) update;
    }
}
