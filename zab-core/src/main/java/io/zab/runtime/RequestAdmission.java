package io.zab.runtime;

import io.zab.MountHost;
import io.zab.MountHost.Lane;
import io.zab.OverloadedException;
import io.zab.ZabException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * How proposals and reads come in: each takes a permit, for which it may wait if the builder asked for that, and enters the mailbox; or its future fails with the
 * reason. Any thread.
 */
final class RequestAdmission {
    private final Mailbox<Input> mailbox;
    private final Permits permits;
    private final StopSignal stop;
    private final RequestExceptions exceptions;
    private final NodeThreads threads;
    private final boolean waitForRoom;
    private volatile boolean closed;

    RequestAdmission(
            Mailbox<Input> mailbox,
            Permits permits,
            StopSignal stop,
            RequestExceptions exceptions,
            NodeThreads threads,
            boolean waitForRoom) {
        this.mailbox = mailbox;
        this.permits = permits;
        this.stop = stop;
        this.exceptions = exceptions;
        this.threads = threads;
        this.waitForRoom = waitForRoom;
    }

    /** Lets nothing in any more. */
    void close() {
        closed = true;
    }

    private boolean isClosed() {
        return closed || stop.get() != null;
    }

    /**
     * Lets it in, or fails.
     *
     * @param not how a refusal begins
     */
    <T extends @Nullable Object, A extends PendingOperation<T> & Input> CompletableFuture<T> admit(
            A awaited, String not) {
        if (isClosed()) {
            return failed(exceptions.closed(not, stop.what()));
        }
        if (awaited.deadline().isZero() || awaited.deadline().isNegative()) {
            return failed(exceptions.deadlineBeforeStart(not, awaited.deadline()));
        }
        if (awaited.lane() == Lane.CONTROL) {
            return admitControl(awaited, not);
        }
        if (!permits.tryTake(awaited.size(), awaited.isLocal())) {
            ZabException refusal = awaitCapacity(awaited, not);
            if (refusal != null) {
                return failed(refusal);
            }
        }
        if (!mailbox.put(awaited)) {
            permits.giveBack(awaited.isLocal() ? 0 : 1, awaited.size(), awaited.isLocal() ? 1 : 0);
            return failed(exceptions.closed(not, stop.what()));
        }
        return awaited.future();
    }

    private <T extends @Nullable Object, A extends PendingOperation<T> & Input> CompletableFuture<T> admitControl(
            A operation, String not) {
        if (!permits.tryTakeControl()) {
            return failed(new OverloadedException(not + "all " + MountHost.CONTROL_PERMITS
                    + " permits of the control lane are in use. Retry when some operations have completed"));
        }
        if (!mailbox.put(operation)) {
            permits.giveBackControl(1);
            return failed(exceptions.closed(not, stop.what()));
        }
        return operation.future();
    }

    /** Null once there is room, else what to fail with. */
    private @Nullable ZabException awaitCapacity(PendingOperation<?> awaited, String not) {
        // Room comes from the apply thread and from callbacks: neither of them can wait for itself.
        if (!waitForRoom || awaited.lane() != Lane.DEFAULT || threads.isOfApplication()) {
            RuntimeMark.REFUSED_FOR_ROOM.hit();
            return exceptions.overloaded(not, awaited.isLocal(), "");
        }
        RuntimeMark.WAITED_FOR_ROOM.hit();
        try {
            if (permits.take(awaited.size(), awaited.isLocal(), awaited.deadlineNanos())) {
                return null;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return exceptions.overloaded(
                    not, awaited.isLocal(), "; the thread was interrupted while it waited for room");
        }
        return isClosed()
                ? exceptions.closed(not, stop.what())
                : exceptions.overloaded(
                        not,
                        awaited.isLocal(),
                        ", for all of the deadline of " + Nanos.millis(awaited.deadline()) + " ms");
    }

    private static <T extends @Nullable Object> CompletableFuture<T> failed(ZabException why) {
        return CompletableFuture.failedFuture(why);
    }
}
