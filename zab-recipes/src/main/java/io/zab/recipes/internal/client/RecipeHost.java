package io.zab.recipes.internal.client;

import io.zab.MountHost;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.state.ReplicatedState;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link RecipeClient} needs from its node. A real node and the simulator implement it.
 *
 * <p>No method may call back. Only a request on the waiting lane may block, and its caller must not hold the client's
 * monitor. A completion runs later, while the caller holds that monitor.
 */
public interface RecipeHost {
    /** The deadline of a request that is never given up. */
    Duration NEVER = Duration.ofDays(36_500);

    /** Receives a command's result, or the core's exception. Exactly one of them is null. */
    interface Completion {
        void complete(@Nullable Object result, @Nullable Throwable failure);
    }

    /**
     * The facts about a node that do not change, and the source of its payload limit.
     *
     * @param processId a random number that tells this process from the peer's earlier ones
     */
    record Settings(
            PeerId self,
            long processId,
            Duration lease,
            boolean fastRelease,
            Timeouts timeouts,
            Duration proposeTimeout,
            IntSupplier payloadBytesMax) {}

    /** Returns the monotonic clock. Any thread. */
    long nanoTime();

    /** Returns the wall clock in Unix milliseconds. Only jobs and timed offers use it. Any thread. */
    default long wallMillis() {
        return 0;
    }

    /** Returns the ids of the voters, as far as this node knows. */
    default Set<Integer> voters() {
        return Set.of();
    }

    /**
     * Proposes a record. Records are applied in the order of these calls.
     *
     * @throws io.zab.OverloadedException only on the waiting lane, instead of calling the completion. So use that lane
     *     only to begin a {@link RecipeClient#operation}
     */
    void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion);

    /**
     * Like {@link #propose} on the priority lane, but proposes nothing and returns false if the node {@linkplain
     * #waitsForRoom waits for room} and has none.
     */
    default boolean tryPropose(byte[] record, Duration deadline, Completion completion) {
        propose(record, MountHost.Lane.PRIORITY, deadline, completion);
        return true;
    }

    /** See {@link MountHost#propose}. Only a real node supports it. The caller must not hold the client's monitor. */
    default CompletableFuture<?> proposeWithoutDeadline(byte[] record, MountHost.Lane lane) {
        throw new UnsupportedOperationException("This host has no node");
    }

    /** Returns whether requests wait instead of failing while the node is at its request limit. */
    default boolean waitsForRoom() {
        return false;
    }

    /** Completes once this node has applied everything that was committed before the call. */
    void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion);

    /** Runs the application's code later, without the client's monitor. Tasks may run concurrently. */
    void dispatch(Runnable task);

    /** Like {@link #dispatch}, for a short task of the recipes that must not wait for the application's callbacks. */
    default void dispatchInternal(Runnable task) {
        dispatch(task);
    }

    /** Returns the executor for the future of a request that the calling thread makes. Any thread. */
    StageExecutor stageExecutor();

    /** Returns the number of callbacks that have not begun. Any thread. */
    default int callbackBacklog() {
        return 0;
    }

    /** Asks for an earlier {@link RecipeClient#poll()}, because a nearer deadline was scheduled. */
    void wakeUp();

    /** Stops the node, because a failure has left the recipes' work half done. Any thread. */
    default void fail(Throwable cause) {
        throw new IllegalStateException("The recipes failed", cause);
    }

    /** See {@link MountHost#isStandalone}. */
    default boolean isStandalone() {
        return false;
    }

    /** See {@link io.zab.NodeStatus#notReadyReason}. */
    default @Nullable String notReadyReason() {
        return null;
    }

    /** See {@link MountHost#isSuspended}. */
    default boolean isSuspended() {
        return false;
    }

    /** Returns whether a task may wait for a record. It may not if one thread simulates the whole cluster. */
    default boolean allowsBlocking() {
        return false;
    }

    /** Returns whether the mount is active. */
    boolean isActive();

    /** Returns the active version of the mount. The default suits a host whose nodes all run this code. */
    default int activeVersion() {
        return ReplicatedState.VERSION;
    }

    /** See {@link MountHost#requestVersion}. */
    default void requestVersion() {}

    /** See {@link MountHost#describeInactiveVersion}. */
    default String describeInactiveVersion() {
        return "the version is not active yet";
    }

    /** On the leader: returns whether the peer follows this node and was heard from within a follower timeout. */
    boolean isReachable(int peer);
}
