package io.zab.runtime.record;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.ZabException;
import io.zab.heap.RecordCounts;
import io.zab.record.update.Update;
import io.zab.record.view.FirstPuts;
import io.zab.runtime.request.PendingAnswer;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One call of {@code update}. It fails as not applied only if it has first withdrawn its writes from being sent. */
final class UpdateCall<S> extends PendingAnswer implements Update<S> {
    static final String UNKNOWN_ADVICE =
            ". The update may have been applied, or may still be, at most once. Retry only if it is idempotent";

    /** How long a sent update outlasts its deadline. The node can often still report that its command was not applied. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private enum Phase {
        UNSENT,
        SENT,
        WITHDRAWN
    }

    private final Function<? super S, ? extends @Nullable Object> function;
    final Updater<S> updater;
    private final RecordHost host;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.UNSENT);
    private final FirstPuts firstPuts = new FirstPuts();
    private volatile int parkedFor;

    /** Set before it ends with its function's own exception, or with a failure that the node has counted. */
    private volatile boolean counted;

    private Runnable revoke = () -> {};

    UpdateCall(Updater<S> updater, Function<? super S, ? extends @Nullable Object> function, Duration deadline) {
        super(deadline, updater.host.callbacks());
        this.host = updater.host;
        this.updater = updater;
        this.function = function;
    }

    @Override
    public void onRun(Runnable revokeMaps) {
        revoke = revokeMaps;
    }

    @Override
    public @Nullable Object run(S state) {
        Worker worker = updater.worker;
        worker.calls.begin(this, revoke);
        worker.setInUpdate(true);
        long start = System.nanoTime();
        try {
            return function.apply(state);
        } finally {
            host.counts().onRun(System.nanoTime() - start);
            worker.setInUpdate(false);
            worker.calls.end();
            revoke = () -> {};
        }
    }

    /** Like {@link #fail}, for a failure that is not to count in the node's meters. */
    boolean failUncounted(Supplier<? extends Throwable> failure) {
        counted = !isDecided();
        return fail(failure);
    }

    /** The node counts a command's failure, and this method that of an update without one. */
    @Override
    protected void onDelivery(@Nullable Throwable failure) {
        updater.calls.release(failure != null);
        host.counts().onUpdate(outcomeOf(failure));
        if (failure instanceof ZabException && !counted && phase.get() != Phase.SENT) {
            countAsProposal(failure);
        }
    }

    /** Counts an update that was not admitted. */
    void count(Throwable refusal) {
        host.counts().onUpdate(outcomeOf(refusal));
        countAsProposal(refusal);
    }

    private RecordCounts.Outcome outcomeOf(@Nullable Throwable failure) {
        if (failure == null) {
            return RecordCounts.Outcome.APPLIED;
        } else if (counted && !(failure instanceof PayloadTooLargeException)) {
            return RecordCounts.Outcome.THREW;
        } else if (failure instanceof OverloadedException) {
            return RecordCounts.Outcome.OVERLOADED;
        }
        return failure instanceof OutcomeUnknownException
                ? RecordCounts.Outcome.UNKNOWN
                : RecordCounts.Outcome.NOT_APPLIED;
    }

    private void countAsProposal(Throwable failure) {
        host.scope().log().metrics().onProposal(deadlineNanos() - Nanos.of(deadline()), failure);
    }

    /** Frees its permit at once if its caller has cancelled it. */
    void onCompletion() {
        if (!isDecided()) {
            withdraw(CancellationException::new);
        }
    }

    @Override
    public boolean isOpen() {
        if (future().isDone()) {
            onCompletion();
        } else if (System.nanoTime() - deadlineNanos() >= 0) {
            withdraw(deadlineFailure());
        }
        return phase.get() != Phase.WITHDRAWN && !isDecided();
    }

    @Override
    public FirstPuts firstPuts() {
        return firstPuts;
    }

    @Override
    public boolean markSent() {
        return isOpen() && phase.compareAndSet(Phase.UNSENT, Phase.SENT);
    }

    @Override
    public void markUnsent() {
        phase.compareAndSet(Phase.SENT, Phase.UNSENT);
    }

    @Override
    public void markParked(int version) {
        parkedFor = version;
    }

    /** Fails it unless its writes have been sent, and returns whether they never will be. */
    boolean withdraw(Supplier<? extends Throwable> failure) {
        if (phase.compareAndExchange(Phase.UNSENT, Phase.WITHDRAWN) == Phase.SENT) {
            return false;
        }
        end(failure);
        return true;
    }

    @Override
    protected void expire(long now) {
        if (!withdraw(deadlineFailure()) && now - deadlineNanos() >= GRACE_NANOS) {
            end(() -> unknown(describeDeadline() + " after the update was proposed"));
        }
    }

    @Override
    protected void abort() {
        if (!withdrawAtClose()) {
            end(() -> unknown(describeEnd() + " after the update was proposed"));
        }
    }

    boolean withdrawAtClose() {
        return withdraw(() -> new NodeClosedException(RequestExceptions.NOT_APPLIED + describeEnd()
                + " before the update was applied. Retrying on another node is safe"));
    }

    private String describeEnd() {
        return RequestExceptions.describeEnd(host.scope().stop().describeFailure());
    }

    private static OutcomeUnknownException unknown(String cause) {
        return new OutcomeUnknownException("Outcome unknown: " + cause + UNKNOWN_ADVICE);
    }

    private Supplier<DeadlinePassedException> deadlineFailure() {
        String obstacle = updater.worker.calls.isServing(this)
                ? "its own function was still running, and is being stopped"
                : updater.describeObstacle(parkedFor);
        return () -> new DeadlinePassedException(
                RequestExceptions.NOT_APPLIED + describeDeadline() + "; " + obstacle + ". Retrying is safe");
    }

    private String describeDeadline() {
        return "the deadline of " + Nanos.millis(deadline()) + " ms passed";
    }
}
