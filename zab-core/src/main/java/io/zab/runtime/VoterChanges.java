package io.zab.runtime;

import io.zab.DeadlinePassedException;
import io.zab.Members;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.VoterChange;
import io.zab.ZabException;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.control.Control;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks the requests to change the voters, and turns their outcomes into results and exceptions. Any thread may
 * {@link #submit}; everything else runs on the protocol thread.
 */
final class VoterChanges {
    /** Bounds the mailbox. The protocol has a lower limit for requests that wait. */
    private static final int PENDING_MAX = 64;

    private final AtomicInteger count = new AtomicInteger();
    private final Set<PendingChange> pending = new LinkedHashSet<>();
    private final List<Runnable> completions = new ArrayList<>();
    private final NodeScope scope;
    private final Callbacks callbacks;
    private final Control control;

    VoterChanges(Callbacks callbacks, Control control, NodeScope scope) {
        this.scope = scope;
        this.callbacks = callbacks;
        this.control = control;
    }

    /** Queues a request. It takes no permit, because it has no payload and must work on an overloaded node. */
    CompletableFuture<Members> submit(VoterChange change, Duration deadline) {
        if (!deadline.isPositive()) {
            return ZabFuture.failed(new DeadlinePassedException(
                    unchanged("the deadline of " + Nanos.millis(deadline) + " ms had already passed")));
        }
        if (count.incrementAndGet() > PENDING_MAX) {
            count.decrementAndGet();
            return ZabFuture.failed(new OverloadedException(
                    unchanged(PENDING_MAX + " requests are already pending. Retry when they have completed")));
        }
        PendingChange request =
                new PendingChange(change, Nanos.until(deadline), this, new ZabFuture<>(callbacks.stages()));
        if (!scope.mailbox().put(request)) {
            count.decrementAndGet();
            return ZabFuture.failed(new NodeClosedException(unchanged(describeEnd())));
        }
        return request.future();
    }

    Control control() {
        return control;
    }

    /** Registers a request, so that it is answered even if the node stops. */
    void register(PendingChange request) {
        pending.add(request);
    }

    /** Records an outcome, which {@link #deliver} passes on. */
    void complete(PendingChange request, ChangeOutcome outcome) {
        if (!pending.remove(request)) {
            return;
        }
        count.decrementAndGet();
        switch (outcome) {
            case ChangeOutcome.Applied applied -> {
                Members members = StatusBoard.membersOf(applied.members());
                completions.add(() -> callbacks.complete(request.future(), members));
            }
            case ChangeOutcome.NotApplied refused -> fail(request, notApplied(refused));
            case ChangeOutcome.Unknown(String reason) -> fail(request, unknown(reason));
        }
    }

    /** Fails the requests that the protocol has not answered when the node stops. */
    void failAll() {
        for (PendingChange request : List.copyOf(pending)) {
            complete(
                    request,
                    request.wasDelivered()
                            ? new ChangeOutcome.Unknown(describeEnd())
                            : new ChangeOutcome.NotApplied(describeEnd(), ChangeOutcome.Redirect.NONE));
        }
    }

    boolean hasOutcomes() {
        return !completions.isEmpty();
    }

    /** Completes the futures. Call this after publishing the status, so that {@code members()} shows the change. */
    void deliver() {
        completions.forEach(Runnable::run);
        completions.clear();
    }

    private void fail(PendingChange request, ZabException failure) {
        completions.add(() -> callbacks.fail(request.future(), failure));
    }

    private ZabException notApplied(ChangeOutcome.NotApplied refused) {
        return scope.stop().get() == null ? refusal(refused) : new NodeClosedException(unchanged(describeEnd()));
    }

    private ZabException unknown(String reason) {
        return new OutcomeUnknownException(
                "Outcome unknown: the voters of " + scope.board().clusterLabel()
                        + " may have changed, or may still change: " + reason
                        + ". Keep all old and new voters running and repeat the request, which is safe");
    }

    private NotAppliedException refusal(ChangeOutcome.NotApplied refused) {
        String notReady = scope.board().notReadyReason();
        String message = unchanged(refused.reason()) + (notReady == null ? "" : ". The node is not ready: " + notReady);
        return refused.redirect() == ChangeOutcome.Redirect.NONE
                ? new NotAppliedException(message)
                : new WrongLeaderException(message, refused.redirect() == ChangeOutcome.Redirect.NEXT_LEADER);
    }

    private String unchanged(String reason) {
        return "The voters of " + scope.board().clusterLabel() + " were not changed: "
                + scope.board().nameSettings(reason);
    }

    private String describeEnd() {
        return RequestExceptions.describeEnd(scope.stop().describeFailure());
    }
}
