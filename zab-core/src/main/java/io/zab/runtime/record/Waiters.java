package io.zab.runtime.record;

import io.zab.DeadlinePassedException;
import io.zab.MountHost.Lane;
import io.zab.ZabException;
import io.zab.codec.RecordSchema;
import io.zab.concurrent.ZabFuture;
import io.zab.record.state.RecordState;
import io.zab.record.view.Views;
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

    private final class Waiter extends Call {
        final Function<? super S, ? extends Optional<?>> condition;

        /** Set before its first test. Only such a waiter needs to leave the index. */
        volatile boolean tested;

        Waiter(Function<? super S, ? extends Optional<?>> condition, Duration deadline) {
            super(Waiters.this.host, calls, deadline);
            this.condition = condition;
        }

        @Override
        void expire(long now) {
            String notReady = host.scope().board().notReadyReason();
            end(() -> new DeadlinePassedException("The condition did not hold within the deadline of "
                    + Nanos.millis(deadline()) + " ms"
                    + (notReady == null
                            ? ""
                            : "; " + host.scope().board().nodeLabel() + " is not ready: " + notReady)));
        }

        @Override
        void abort() {
            end(() -> host.exceptions()
                    .closed(RequestExceptions.NOT_READ, host.scope().stop().describeFailure()));
        }

        void onCompletion() {
            end(CancellationException::new); // It has no effect unless the caller has completed the future.
            if (tested) {
                ended.add(this);
                worker.wake();
            }
        }
    }

    final OpenCalls calls;
    final Worker worker;
    private final RecordHost host;
    private final RecordSchema<S> schema;
    private final ServedState served;
    private final Timer timer;
    private final ReadIndex<Waiter> index = new ReadIndex<>();
    private final Queue<Waiter> ended = new ConcurrentLinkedQueue<>();

    /** The state on which every indexed condition is false. */
    private RecordState tested = RecordState.EMPTY;

    private volatile boolean awaitsState;

    Waiters(RecordHost host, String name, String label, RecordSchema<S> schema, ServedState served, Timer timer) {
        this.host = host;
        this.schema = schema;
        this.served = served;
        this.timer = timer;
        this.calls = timer.newCalls("waiters of " + label);
        this.worker = new Worker(host, name + "-await", this::step);
        timer.watch(
                worker,
                "await stalled: a condition on " + label
                        + " has not returned for 3 s, so its other waiters are not served");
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
        var _ = host.readBarrier(deadline, Lane.DIRECT_WAITING).whenComplete((_, failure) -> {
            if (failure != null) {
                waiter.end(() -> failure);
            } else {
                calls.offer(waiter);
                worker.wake();
            }
        });
        return waiter.future();
    }

    /** Apply thread. */
    void onChange() {
        if (awaitsState) {
            worker.wake();
        }
    }

    @SuppressWarnings("unchecked") // Only submit adds to the queue.
    private long step() {
        awaitsState = true;
        for (Waiter done = ended.poll(); done != null; done = ended.poll()) {
            index.remove(done);
        }
        if (served.get() == null) {
            return index.isEmpty() && !calls.hasArrivals() ? Worker.IDLE : ServedState.POLL_NANOS;
        }
        List<Waiter> arrived = new ArrayList<>();
        for (Call next = calls.poll(); next != null; next = calls.poll()) {
            arrived.add((Waiter) next);
        }
        RecordState head = served.get(); // It must be read after their barriers.
        if (head == null) {
            arrived.forEach(calls::offer);
            return 0;
        }
        long start = System.nanoTime();
        Set<Waiter> due = index.affectedBy(tested, head);
        due.forEach(waiter -> test(waiter, head));
        long worked = System.nanoTime() - start;
        arrived.forEach(waiter -> test(waiter, head));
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
        ReadIndex.Reads reads = new ReadIndex.Reads();
        Optional<?> result;
        worker.beginCall(false);
        try {
            timer.onCall();
            result = Objects.requireNonNull(
                    waiter.condition.apply(Views.of(schema, head, reads)),
                    "The condition returned null. Return Optional.empty() to go on waiting");
        } catch (Throwable thrown) {
            waiter.end(() -> thrown);
            return;
        } finally {
            worker.endCall();
            reads.close();
        }
        if (result.isEmpty()) {
            index.add(waiter, reads);
        } else if (waiter.decide(result.get())) {
            host.callbacks().deliver(List.of(waiter));
        }
    }
}
