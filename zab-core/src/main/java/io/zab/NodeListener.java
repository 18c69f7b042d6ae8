package io.zab;

/**
 * Receives notifications about a node's role, readiness and failure.
 *
 * <p>Methods are called in order, one at a time, on the node's {@linkplain ZabNodeBuilder#callbackExecutor callback
 * executor}. The node's futures complete there too, so a slow listener delays them. If it blocks for 250 ms, a future
 * that a thread waits for completes out of turn; see {@link ZabNode}. Exceptions thrown by a listener are logged.
 * A listener may close the node.
 *
 * <p>When a method is called, {@link ZabNode#status()} already shows the reported state or a later one. The end of one
 * state is reported before the start of the next. For example, a ready follower that becomes leader reports
 * {@code onReady(false)}, its role changes, {@code onReady(true)} and then {@code onLeading}.
 */
public interface NodeListener {
    /**
     * Called when the node's role has changed.
     *
     * @param change the old role, the new role and the reason
     */
    default void onRoleChange(RoleChange change) {}

    /**
     * Called for each step of a failover.
     *
     * @param step what happened and when
     */
    default void onFailoverStep(FailoverStep step) {}

    /**
     * Called when the node starts or stops serving requests.
     *
     * @param ready whether the node is now ready
     */
    default void onReady(boolean ready) {}

    /**
     * Called when this node is the established leader and its state machine has applied everything committed in earlier
     * epochs. Start leader-only work here.
     *
     * <p>Each epoch has at most one leader. However, a paused leader does not know that it has been replaced, and
     * continues its work when it resumes. Use the epoch as a fencing token: send it with every change to an external
     * system, and have that system reject the change if it has seen a higher epoch.
     *
     * @param epoch this leader's epoch, which is higher than that of every earlier leader
     */
    default void onLeading(long epoch) {}

    /** Called when this node is no longer the leader. Another node may already be leading. */
    default void onNotLeading() {}

    /**
     * Called when the node first becomes ready, and then after each completed change of the voters. While the node
     * is not ready or a change is in progress, the call is delayed, so several changes may be reported as one. An
     * observer that joins or leaves causes no call.
     *
     * @param members the members, which have no pending voters
     */
    default void onVotersChanged(Members members) {}

    /**
     * Called when the node has stopped because of a failure. Its data is left unchanged, and it must still be closed.
     *
     * <p>To end the process, call {@code System.exit} on another thread. A shutdown hook that closes the node waits for
     * this method to return. The failure's line has been logged before, unless the log was blocked for 3 s.
     *
     * @param cause why the node stopped
     */
    default void onFatalError(Throwable cause) {}
}
