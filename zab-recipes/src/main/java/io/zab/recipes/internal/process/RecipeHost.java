package io.zab.recipes.internal.process;

import io.zab.MountHost;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.recipes.internal.format.command.Records;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link RecipeProcess} needs from its node or its server. The simulator implements it too.
 *
 * <p>No method may call back. Only a request on the waiting lane may block, and its caller must not hold the
 * monitor. A completion runs later, while the caller holds that monitor.
 */
public interface RecipeHost extends Platform {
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

    /** Returns the maximum heap; {@link Long#MAX_VALUE} if it has no limit. Any thread. */
    default long heapBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns the heap in use, including garbage. */
    default long usedHeapBytes() {
        return heapBytes();
    }

    /** Asks the JVM for a garbage collection. The action runs afterwards, under the monitor. */
    default void collectGarbage(Runnable then) {
        then.run();
    }

    /** Returns the state that the heap holds, if the user has set that. */
    default OptionalLong heapCapacity() {
        return OptionalLong.empty();
    }

    /** Returns how messages name this kind of process. */
    default ProcessKind kind() {
        return ProcessKind.NODE;
    }

    /** Returns the ids of the voters, as far as this node knows. */
    default Set<Integer> voters() {
        return Set.of();
    }

    /**
     * Proposes a record. Records are applied in the order of these calls.
     *
     * @throws io.zab.OverloadedException only on the waiting lane, instead of calling the completion. So use that lane
     *     only to begin a {@link RecipeProcess#operation}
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

    /** See {@link MountHost#propose}. Only a real node supports it. The caller must not hold the monitor. */
    default CompletableFuture<?> proposeWithoutDeadline(byte[] record, MountHost.Lane lane) {
        throw new UnsupportedOperationException("This host has no node");
    }

    /** See {@link MountHost#refuseInApply}. */
    default @Nullable NotAppliedException refuseInApply() {
        return null;
    }

    /** Returns whether requests wait instead of failing while the node is at its request limit. */
    default boolean waitsForRoom() {
        return false;
    }

    /** Completes once this node has applied everything that was committed before the call. */
    void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion);

    /** See {@link MountHost#leaseBarrier}. */
    default void leaseBarrier(Duration lease, Completion completion) {
        readBarrier(MountHost.Lane.CONTROL, lease, completion);
    }

    /** See {@link MountHost#leaseIndex}. */
    default long leaseIndex() {
        return 0;
    }

    /** See {@link MountHost#isStandalone}. */
    default boolean isStandalone() {
        return false;
    }

    /** See {@link io.zab.NodeStatus#notReadyReason}. */
    default @Nullable String notReadyReason() {
        return null;
    }

    /** Loads a recipe's code before a handle is created, so that this does not happen under the monitor. Any thread. */
    default void warmUp(Recipe recipe) {}

    /** Returns for how long the thread that applies has waited for a CPU so far, or 0 if that is unknown. */
    default long cpuWaitNanos() {
        return 0;
    }

    /** Returns why the renewals of a running process have not completed. */
    default LossCause outageCause() {
        return LossCause.NO_QUORUM;
    }

    /** Explains a result of {@link #outageCause} to the user. */
    default String describeOutage(LossCause cause) {
        return cause == LossCause.LAG ? "this node lagged behind the log" : "this node had no quorum";
    }

    /** See {@link MountHost#hasCaughtUp}. Only a node has a state that can be behind. Any thread. */
    default boolean hasCaughtUp() {
        return true;
    }

    /** See {@link MountHost#isSuspended}. */
    default boolean isSuspended() {
        return false;
    }

    /** Returns whether the mount is active. */
    boolean isActive();

    /** Returns the active version of the mount. The default suits a host whose nodes all run this code. */
    default int activeVersion() {
        return Records.VERSION;
    }

    /** Returns whether this process has yet to learn the active version, and holds every write back until it has. */
    default boolean isLearningVersion() {
        return activeVersion() == 0 || !hasCaughtUp();
    }

    /** See {@link MountHost#requestVersion}. */
    default void requestVersion() {}

    /** See {@link MountHost#describeInactiveVersion}. */
    default String describeInactiveVersion() {
        return "the version is not active yet";
    }

    /** See {@link MountHost#heldUpgrade}. */
    default @Nullable String heldUpgrade() {
        return null;
    }

    /** On the leader: returns whether the peer follows this node and was heard from within a follower timeout. */
    boolean isReachable(int peer);
}
