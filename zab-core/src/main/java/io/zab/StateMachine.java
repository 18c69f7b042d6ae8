package io.zab;

import java.io.DataInputStream;
import java.io.IOException;

/**
 * An untyped state machine, which takes and returns bytes. <b>New code should implement {@link TypedStateMachine}</b> and add
 * it with a {@link Mount}, using {@link Codec#bytes()} for raw commands. An untyped state machine has no versions for rolling
 * upgrades. Once a cluster has its data, every voter needs it, so a mount cannot replace it later.
 *
 * <p>The rules of {@link TypedStateMachine} apply: {@link #apply} must be deterministic, all methods run on one thread, and
 * any exception from {@code apply} but {@link CommandRejectedException} stops the node.
 *
 * <p><b>It must start empty</b>, because each start applies earlier transactions again. A reused instance causes an error in
 * the log. To keep a database across a restart, implement {@link OnDiskStateMachine}.
 */
public interface StateMachine extends ComparableState {
    /**
     * Applies one committed transaction.
     *
     * @param transaction the next transaction in the total order
     * @return the result, which the proposing node passes to its caller. It may be empty, but must not be null or be
     *     modified afterwards
     */
    byte[] apply(Transaction transaction);

    /**
     * Captures the current state, like {@link TypedStateMachine#snapshot}. The next transaction waits, so it must be fast.
     *
     * @return a view that later transactions do not change; never null
     */
    Snapshot snapshot();

    /**
     * Replaces the whole state with one written by {@link Snapshot#writeTo}. The node calls it on the same occasions as
     * {@link TypedStateMachine#restore}.
     *
     * <p>The stream's {@code available()} is the exact number of bytes left, up to {@code Integer.MAX_VALUE}. It does
     * not support {@code mark}. Bytes left unread stop the node, as they do for a typed state machine.
     *
     * @param in the snapshot's bytes, followed by end of stream; use it only until this method returns. It need not be
     *     closed
     * @throws IOException if the snapshot cannot be read, which stops the node
     */
    void restore(DataInputStream in) throws IOException;
}
