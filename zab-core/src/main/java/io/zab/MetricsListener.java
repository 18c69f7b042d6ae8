package io.zab;

import org.jspecify.annotations.Nullable;

/**
 * Receives the measurements of a running node that {@link ZabNode#status()} cannot show. Attach it with
 * {@link ZabNode#addMetricsListener}.
 *
 * <p>Unlike a {@link NodeListener}, it is called directly on the thread where the event occurs, and by several threads
 * at once. Its methods must be thread-safe, must return quickly and must not block. The node logs what they throw and
 * keeps running.
 */
public interface MetricsListener {
    /** The part of a node that has stopped making progress. */
    enum Stall {
        /** No pending disk operation completes. */
        DISK,
        /** One call to the state machine, or one read function, does not return. */
        STATE_MACHINE
    }

    /**
     * Called when a proposal made on this node, directly or through a mount, has its outcome. That includes a proposal
     * that the node rejects at once.
     *
     * @param submittedNanos the {@link System#nanoTime} value at which the proposal was made. The listener reads the
     *     clock itself, so it can time only a sample
     * @param failure the exception that the proposal fails with, or null if it succeeded. After a
     *     {@link CommandRejectedException} the cluster has also worked: it has committed the command and run {@code apply}
     */
    default void onProposal(long submittedNanos, @Nullable Throwable failure) {}

    /** Called when this node has a backlog, and delays an accepted proposal until earlier ones have been applied. */
    default void onProposalDelayed() {}

    /**
     * Called repeatedly while this node, as the leader, holds proposals back for
     * {@linkplain ZabNodeBuilder#waitForSlowNodes slow nodes}.
     *
     * @param nanos how long it has waited since the previous call
     */
    default void onSlowNodeWait(long nanos) {}

    /**
     * Called when this node starts looking for a leader.
     *
     * @param reason why it left its previous role
     */
    default void onElection(Reason reason) {}

    /**
     * Called when this node is ready again after it lost its leader or its leadership.
     *
     * @param nanos the time since it noticed the loss, including any unsuccessful elections
     */
    default void onFailover(long nanos) {}

    /**
     * Called when a group of log writes has become durable.
     *
     * @param nanos how long it took to write and fsync the group
     */
    default void onFsync(long nanos) {}

    /**
     * Called when this node has written a snapshot of its own state, or has failed to.
     *
     * @param nanos how long the attempt took
     * @param failure why it failed, or null if it succeeded
     */
    default void onSnapshot(long nanos, @Nullable Throwable failure) {}

    /**
     * Called when a {@linkplain ClusterAdmin#backup backup} on this node has its outcome, before its future completes.
     * That includes a backup that the node rejects at once.
     *
     * @param nanos how long the attempt took
     * @param failure why it failed, or null if the file is complete
     */
    default void onBackup(long nanos, @Nullable Throwable failure) {}

    /**
     * Called when a voter change has added entries to {@link NodeStatus#peers()} or removed some. The status already
     * shows the new list. A node that catches up may report earlier changes too.
     */
    default void onPeersChanged() {}

    /**
     * Called once when a stall has lasted long enough for the node to step down or report that it is not ready.
     *
     * @param stall what is stalled
     */
    default void onStall(Stall stall) {}
}
