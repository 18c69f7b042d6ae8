package io.zab.runtime.record;

import io.zab.DeadlinePassedException;
import io.zab.MountHost.Lane;
import io.zab.ZabException;
import io.zab.codec.RecordSchema;
import io.zab.concurrent.ZabFuture;
import io.zab.record.state.RecordState;
import io.zab.record.view.Views;
import io.zab.runtime.request.PendingAnswer;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@code await}. One thread runs all conditions, and runs one again only if something that it read has changed. */
final class Waiters<S> {
    /** The thread rests this many times as long as it has worked, so that conditions which scan cannot slow the updates. */
    private static final int REST_FACTOR = 4;

    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A barrier that outlasts this is repeated, for as long as one of its waiters is open. */
    private static final Duration BARRIER_DEADLINE = Duration.ofSeconds(10);

    private final class Waiter extends PendingAnswer {
        final Function<? super S, ? extends Optional<?>> condition;

        /** Set before its first test. Only such a waiter needs to leave the index. */
        volatile boolean tested;

        Waiter(Function<? super S, ? extends Optional<?>> condition, Duration deadline) {
            super(deadline, host.callbacks());
            this.condition = condition;
        }

        @Override
        protected void expire(long now) {
            String notReady = host.scope().board().notReadyReason();
            end(() -> new DeadlinePassedException("The condition did not hold within the deadline of "
                    + Nanos.millis(deadline()) + " ms"
                    + (notReady == null
                            ? ""
                            : "; " + host.scope().board().nodeLabel() + " is not ready: " + notReady)));
        }

        @Override
        protected void abort() {
            end(() -> host.exceptions()
                    .closed(RequestExceptions.NOT_READ, host.scope().stop().describeFailure()));
        }

        @Override
        protected void onDelivery(@Nullable Throwable failure) {
            calls.release(failure != null);
        }

        void onCompletion() {
            end(CancellationException::new); // It has no effect unless the caller has completed the future.
            if (tested) {
                ended.add(this);
                worker.wake();
            }
        }
    }

    private final OpenCalls<Waiter> calls;
    final Worker worker;
    private final RecordHost host;
    private final RecordSchema<S> schema;
    private final ServedState served;
    private final ChangeIndex<Waiter> index = new ChangeIndex<>();
    private final Queue<Waiter> ended = new ConcurrentLinkedQueue<>();

    private final List<Waiter> awaitingBarrier = new ArrayList<>();

    /** Those whose barrier has completed, and that have not been tested. */
    private final List<Waiter> confirmed = new ArrayList<>();

    /** The failure of the latest barrier, or null. */
    private CompletableFuture<@Nullable Throwable> barrier = ZabFuture.<@Nullable Throwable>completed(null);

    /** The state on which every indexed condition is false. */
    private RecordState tested = RecordState.EMPTY;

    private volatile boolean awaitsState;

    Waiters(RecordHost host, String name, String label, RecordSchema<S> schema, ServedState served) {
        this.host = host;
        this.schema = schema;
        this.served = served;
        this.calls = new OpenCalls<>(host, "waiters of " + label);
        String stall =
                "await stalled: a condition on " + label + " has not returned %s, so its other waiters are not served";
        this.worker = new Worker(host, name + "-await", stall, this::step);
    }

    /** Any thread. */
    CompletableFuture<@Nullable Object> submit(
            Function<? super S, ? extends Optional<?>> condition, Duration deadline) {
        worker.start();
        Waiter waiter = new Waiter(condition, deadline);
        ZabException refusal = calls.admit(waiter, RequestExceptions.NOT_READ);
        if (refusal != null) {
            return ZabFuture.failed(refusal);
        }
        waiter.future().onCompletion(waiter::onCompletion);
        worker.wake();
        return waiter.future();
    }

    /** Apply thread. */
    void onChange() {
        if (awaitsState) {
            worker.wake();
        }
    }

    /** Ends all waiters, because the node closes. Any thread. */
    void close() {
        calls.close();
        for (PendingAnswer each : host.callbacks().deadlines().open()) {
            if (each instanceof Waiters<?>.Waiter waiter) {
                waiter.abort();
            }
        }
    }

    /** One barrier serves all that have arrived. A cancelled waiter therefore leaves no request behind. */
    private void advanceBarrier() {
        if (barrier.isDone()) {
            Throwable failure = barrier.join();
            if (failure == null) {
                confirmed.addAll(awaitingBarrier);
            } else if (!(failure instanceof DeadlinePassedException)) {
                awaitingBarrier.forEach(waiter -> waiter.end(() -> failure));
            }
            awaitingBarrier.removeIf(waiter -> failure == null || waiter.isDecided());
            for (int left = host.requestsMax(); left > 0 && !calls.arrivals.isEmpty(); left--) {
                Optional.ofNullable(calls.arrivals.poll()).ifPresent(awaitingBarrier::add);
            }
            if (!awaitingBarrier.isEmpty()) {
                barrier =
                        host.readBarrier(BARRIER_DEADLINE, Lane.DIRECT_WAITING).handle((_, thrown) -> thrown);
                var _ = barrier.thenRun(worker::wake);
            }
        }
    }

    private long step() {
        awaitsState = true;
        for (Waiter done = ended.poll(); done != null; done = ended.poll()) {
            index.remove(done);
        }
        advanceBarrier();
        RecordState head = served.get(); // It must be read after the barrier.
        if (head == null) {
            confirmed.removeIf(Waiter::isDecided);
            return Worker.IDLE;
        }
        long start = System.nanoTime();
        Set<Waiter> due = index.affectedBy(tested, head);
        due.forEach(waiter -> test(waiter, head));
        long worked = System.nanoTime() - start;
        confirmed.forEach(waiter -> test(waiter, head));
        confirmed.clear();
        tested = index.isEmpty() ? RecordState.EMPTY : head;
        awaitsState = !index.isEmpty();
        if (awaitsState && !due.isEmpty()) {
            worker.rest(Math.min(REST_FACTOR * worked, REST_NANOS_MAX));
        }
        return Worker.IDLE;
    }

    private void test(Waiter waiter, RecordState head) {
        index.remove(waiter);
        waiter.tested = true;
        if (waiter.isDecided()) {
            return;
        }
        ConditionReads reads = new ConditionReads();
        Optional<?> result;
        worker.calls.begin(waiter, reads::revoke);
        try {
            result = Objects.requireNonNull(
                    waiter.condition.apply(Views.of(schema, head, reads)),
                    "The condition returned null. Return Optional.empty() to go on waiting");
        } catch (Throwable thrown) {
            waiter.end(() -> thrown);
            return;
        } finally {
            worker.calls.end();
            reads.close();
        }
        if (result.isEmpty()) {
            index.add(waiter, reads.targets());
        } else if (waiter.decide(result.get())) {
            host.callbacks().deliver(List.of(waiter));
        }
    }
}
