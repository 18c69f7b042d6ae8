package io.zab;

import java.io.DataInputStream;
import java.io.IOException;

/**
 * The application's replicated state. All nodes apply the same transactions in the same order, so all reach the same
 * state.
 *
 * <p><b>It must start empty.</b> At each start, the node restores a snapshot or replays the whole log. A file or database that
 * survives a restart would get those commands twice. To keep one, implement {@link OnDiskStateMachine}.
 *
 * <p><b>Determinism.</b> {@link #apply} must depend only on the current state and the transaction. Do not use
 * randomness, host configuration, the iteration order of unordered collections, or any clock other than
 * {@link Transaction#leaderTime()}.
 *
 * <p><b>Threading.</b> Each start of a node needs a new instance; a reused one causes an error in the log. The node calls {@code apply}, {@code snapshot} and
 * {@code restore} from a single thread. A slow method delays proposals but not heartbeats. These methods must not wait
 * for a future of their own node, because it cannot succeed until they return. They may propose, but every node will
 * then make that proposal, and will make it again when it replays the log after a restart.
 *
 * <p><b>Stalls.</b> If one call of {@code apply} or {@code snapshot} lasts three seconds (three follower timeouts, if
 * that is longer), the node logs the thread's stack and reports not ready. A leader then transfers leadership to a
 * healthy node.
 *
 * <p><b>Exceptions.</b> If {@code apply} or {@code restore} throws, the node stops and calls {@link NodeListener#onFatalError}, because its
 * state could now differ from the others. Its data is left unchanged. A transaction that causes an exception causes it
 * on every node and again after every restart, so answer an invalid request with {@link CommandRejectedException}, which stops no node.
 * If {@code snapshot} throws, only that snapshot fails, and the log grows until a later one succeeds.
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
     * Captures the current state so that it can be written later.
     *
     * <p>This method must be fast, because the next transaction waits for it. Do the expensive work in
     * {@link Snapshot#writeTo}.
     *
     * <p>A node that has no snapshot of this state machine yet tries one after the first transaction, unless the state is
     * large or a third of the heap is in use. It discards the bytes, and logs an error if there are none or the trial fails.
     *
     * @return a view that later transactions do not change; never null
     */
    Snapshot snapshot();

    /**
     * Replaces the whole state with one written by {@link Snapshot#writeTo}.
     *
     * <p>If a snapshot exists at startup, the node calls this method before applying any transaction; otherwise it
     * replays the log from the beginning. It also calls this method when it is so far behind that the leader sends it a
     * snapshot.
     *
     * <p>The stream's {@code available()} is the exact number of bytes left, up to {@code Integer.MAX_VALUE}. It does
     * not support {@code mark}. If this method leaves bytes unread, the node logs a warning and continues.
     *
     * @param in the snapshot's bytes, followed by end of stream; use it only until this method returns. It need not be
     *     closed
     * @throws IOException if the snapshot cannot be read, which stops the node
     */
    void restore(DataInputStream in) throws IOException;
}
