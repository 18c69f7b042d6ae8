package io.zab.runtime.admission;

import io.zab.Applied;
import io.zab.MountHost;
import io.zab.MountHost.Lane;
import io.zab.OverloadedException;
import io.zab.ZabException;
import io.zab.concurrent.Blocking;
import io.zab.concurrent.ZabFuture;
import io.zab.runtime.log.DiskSpace;
import io.zab.runtime.request.PendingOperation;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.DiskMeasurement;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.RuntimeMark;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits proposals and reads. Each takes a permit, waiting for one if so configured, and enters the protocol's mailbox;
 * otherwise its future fails with the reason. Thread-safe.
 */
public final class RequestAdmission {
    private static final int PRIORITY_BYTES_MAX = 4096;
    /** The control permits that the priority lane leaves free, for releases and for the upkeep of sessions. */
    private static final int CONTROL_PERMITS_KEPT = MountHost.CONTROL_PERMITS * 5 / 8;

    private static final String LOWER_LIMIT = ", but less while writers keep the node saturated";

    private final NodeScope scope;
    private final Permits permits;
    private final LoadShedder shedder;
    private final RequestExceptions exceptions;
    private final DiskSpace space;
    private final IntSupplier payloadBytesMax;
    private final BooleanSupplier onApplicationThread;
    private final boolean waitForRoom;
    private final boolean rejectEarly;
    private volatile boolean closed;

    /** {@code onApplicationThread} returns whether the caller is the apply thread or runs a callback. */
    public RequestAdmission(
            Permits permits,
            LoadShedder shedder,
            RequestExceptions exceptions,
            DiskSpace space,
            IntSupplier payloadBytesMax,
            BooleanSupplier onApplicationThread,
            boolean waitForRoom,
            boolean rejectEarly,
            NodeScope scope) {
        this.scope = scope;
        this.permits = permits;
        this.shedder = shedder;
        this.exceptions = exceptions;
        this.space = space;
        this.payloadBytesMax = payloadBytesMax;
        this.onApplicationThread = onApplicationThread;
        this.waitForRoom = waitForRoom;
        this.rejectEarly = rejectEarly;
    }

    /** Rejects all further requests. */
    public void close() {
        closed = true;
    }

    /** Returns whether a mount retries after this rejection, because the node is set to wait for capacity. */
    public boolean isRetried(PendingOperation<?> operation, @Nullable Throwable rejection) {
        return waitForRoom && operation.lane() == Lane.PRIORITY && rejection instanceof OverloadedException;
    }

    private boolean isClosed() {
        return closed || scope.stop().get() != null;
    }

    /** Admits a proposal, or returns a failed future. */
    public CompletableFuture<Applied> admitProposal(PendingProposal proposal) {
        if (proposal.size() > payloadBytesMax.getAsInt()) {
            return failed(exceptions.tooLarge(proposal.size()));
        }
        DiskMeasurement free = space.latest();
        if (free.low() && proposal.lane() != Lane.CONTROL) {
            return failed(exceptions.storageLow(free.usableBytes(), space.reserveBytes(), space.resumeBytes()));
        }
        return admit(proposal, RequestExceptions.NOT_APPLIED);
    }

    /**
     * Admits a request, or returns a failed future.
     *
     * @param prefix the start of the rejection message
     */
    public <T extends @Nullable Object, A extends PendingOperation<T> & Input> CompletableFuture<T> admit(
            A operation, String prefix) {
        if (isClosed()) {
            return failed(exceptions.closed(prefix, scope.stop().describeFailure()));
        }
        ZabException suspended = exceptions.suspended(prefix);
        if (suspended != null) {
            return failed(suspended);
        }
        if (operation.deadline().isZero() || operation.deadline().isNegative()) {
            return failed(exceptions.deadlineBeforeStart(prefix, operation.deadline()));
        }
        if (operation.lane() == Lane.CONTROL) {
            permits.onUrgent();
            return admitControl(operation, prefix);
        }
        if (operation.lane() == Lane.PRIORITY && operation.size() <= PRIORITY_BYTES_MAX) {
            permits.onUrgent();
            return admitPriority(operation, prefix);
        }
        String tooSlow =
                operation instanceof PendingProposal ? shedder.check(operation.deadline(), System.nanoTime()) : null;
        if (tooSlow != null) {
            return failed(new OverloadedException(
                    RequestExceptions.NOT_APPLIED + tooSlow + ". Back off and retry, or use a longer deadline"));
        }
        ZabException refusal = takePermit(operation, prefix);
        if (refusal != null) {
            return failed(refusal);
        }
        if (operation.lane() == Lane.PRIORITY) {
            operation.useLane(Lane.DIRECT); // It was too large for a permit of the priority lane.
        }
        return enqueue(operation, prefix);
    }

    private <T extends @Nullable Object, A extends PendingOperation<T> & Input> CompletableFuture<T> admitPriority(
            A operation, String prefix) {
        if (!permits.tryTakePriority(operation.size())) {
            if (!permits.tryTakeControl(-CONTROL_PERMITS_KEPT)) {
                return failed(exceptions.overloaded(prefix, false, ""));
            }
            operation.useLane(Lane.CONTROL); // The lane decides which kind of permit is released.
        }
        return enqueue(operation, prefix);
    }

    private <T extends @Nullable Object, A extends PendingOperation<T> & Input> CompletableFuture<T> admitControl(
            A operation, String prefix) {
        if (!permits.tryTakeControl(0)) {
            return failed(new OverloadedException(prefix + "all " + MountHost.CONTROL_PERMITS
                    + " permits of the control lane are in use. Retry when some operations have completed"));
        }
        return enqueue(operation, prefix);
    }

    private <T extends @Nullable Object, A extends PendingOperation<T> & Input> CompletableFuture<T> enqueue(
            A operation, String prefix) {
        boolean queued = operation.lane() == Lane.BUFFERED
                ? scope.mailbox().putWithoutWaking(operation)
                : scope.mailbox().put(operation);
        if (queued) {
            return operation.future();
        }
        if (operation.lane() == Lane.CONTROL) {
            permits.releaseControl(1);
        } else {
            if (operation.lane() == Lane.PRIORITY) {
                permits.endPriority(operation.size());
            }
            permits.release(operation.isLocal() ? 0 : 1, operation.size(), operation.isLocal() ? 1 : 0);
        }
        return failed(exceptions.closed(prefix, scope.stop().describeFailure()));
    }

    /** Returns null once a permit is taken, or the exception to fail with. */
    private @Nullable ZabException takePermit(PendingOperation<?> operation, String prefix) {
        if (!waitForRoom && !rejectEarly && operation instanceof PendingProposal && operation.lane() != Lane.BUFFERED) {
            if (permits.tryTakeWrite(operation.size())) {
                return null;
            }
            RuntimeMark.REJECTED_AS_OVERLOADED.hit();
            return exceptions.overloaded(prefix, false, permits.hasStandingBacklog() ? LOWER_LIMIT : "");
        }
        // The apply thread and callbacks release the permits, so they must not wait for one.
        if (!waitForRoom
                || operation.lane() == Lane.DIRECT
                || operation.lane() == Lane.PRIORITY
                || operation.lane() == Lane.BUFFERED
                || onApplicationThread.getAsBoolean()) {
            if (rejectEarly && permits.isWithheld(operation.isLocal())) {
                RuntimeMark.REJECTED_AS_OVERLOADED.hit();
                return exceptions.overloaded(prefix, false, LOWER_LIMIT);
            }
            if (!rejectEarly && operation.lane() != Lane.BUFFERED && !operation.isLocal()) {
                permits.onBypass();
            }
            if (permits.tryTakeUnthrottled(operation.size(), operation.isLocal())) {
                return null;
            }
            RuntimeMark.REJECTED_AS_OVERLOADED.hit();
            return exceptions.overloaded(prefix, operation.isLocal(), "");
        }
        if (permits.tryTake(operation.size(), operation.isLocal())) {
            return null;
        }
        RuntimeMark.WAITED_FOR_CAPACITY.hit();
        try {
            if (Blocking.await(() -> permits.take(operation.size(), operation.isLocal(), operation.deadlineNanos()))) {
                return null;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (permits.tryTakeUnthrottled(operation.size(), operation.isLocal())) {
                return null;
            }
            return exceptions.overloaded(
                    prefix, operation.isLocal(), "; the thread was interrupted while waiting for capacity");
        }
        return isClosed()
                ? exceptions.closed(prefix, scope.stop().describeFailure())
                : exceptions.overloaded(
                        prefix,
                        operation.isLocal(),
                        "; no capacity became free within the deadline of " + Nanos.millis(operation.deadline())
                                + " ms");
    }

    private static <T extends @Nullable Object> CompletableFuture<T> failed(ZabException cause) {
        return ZabFuture.failed(cause);
    }
}
