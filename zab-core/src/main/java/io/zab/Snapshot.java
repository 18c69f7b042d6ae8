package io.zab;

import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A point-in-time view of a state machine's state, which the node writes to disk later.
 *
 * <p>{@link #writeTo} runs on a separate thread while the state machine keeps applying transactions. The view must
 * therefore be immutable or a copy. The node also writes views to compare and repair replicas, but only a backup makes
 * it take one before the previous one is written.
 *
 * <p>A view may hold a resource, such as a read transaction, and release it in a {@code finally} block of {@link #writeTo}.
 * The node never calls {@code restore} until the {@code writeTo} of every view has returned.
 *
 * <p>If a node that receives a snapshot hears nothing from the sender for one follower timeout, the transfer starts
 * again from the beginning.
 */
@FunctionalInterface
public interface Snapshot {
    /**
     * Writes the whole state. Called exactly once, and never on the thread that calls {@link StateMachine#apply}. If the node
     * no longer needs the view, writes to {@code out} throw, and this method must then end.
     *
     * <p>If this method throws, the node discards the snapshot, keeps running and takes a new snapshot later. It does
     * the same if a write to {@code out} fails and the error is swallowed, as {@link java.io.PrintStream} does.
     *
     * @param out the destination; use it only on the calling thread and only until this method returns. It need not be
     *     closed
     * @throws IOException if writing to {@code out} fails because of a disk error, lack of space, a restore, or the node
     *     being closed
     */
    void writeTo(DataOutputStream out) throws IOException;
}
