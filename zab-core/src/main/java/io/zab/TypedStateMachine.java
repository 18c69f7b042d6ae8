package io.zab;

import java.io.DataInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The application's replicated state, which a {@link Mount} adds to a node. All nodes apply the same commands in the same
 * order, so all reach the same state. If the state fits in maps, a {@link Replicated} record needs less code, and no determinism.
 *
 * <p><b>It must start empty.</b> At each start, the node restores a snapshot or replays the whole log. A file or database that
 * survives a restart would get those commands twice. To keep one, implement {@link TypedOnDiskStateMachine}.
 *
 * <p><b>Determinism.</b> {@link #apply} must depend only on the current state and its arguments. Do not use
 * randomness, host configuration, the iteration order of unordered collections, or any clock other than
 * {@link Transaction#leaderTime()}.
 *
 * <p><b>Threading.</b> Each start of a node needs a new instance. The node calls {@code apply}, {@code snapshot} and
 * {@code restore} from a single thread. A slow method delays proposals but not heartbeats. These methods must not wait
 * for a future of their own node, because it cannot succeed until they return. A proposal from {@code apply} to its own node
 * fails with {@link NotAppliedException}, because every node would make it, and make it again when it replays the log.
 *
 * <p><b>Stalls.</b> If one call of {@code apply} or {@code snapshot} lasts three seconds (three follower timeouts, if
 * that is longer), the node logs the thread's stack and reports not ready. A leader then transfers leadership to a
 * healthy node.
 *
 * <p><b>Exceptions.</b> If {@code apply} or {@code restore} throws, the node stops and calls {@link NodeListener#onFatalError}, because its
 * state could now differ from the others. Its data is left unchanged. A command that causes an exception causes it
 * on every node and again after every restart, so answer an invalid request with {@link CommandRejectedException}, which stops no node.
 * If {@code snapshot} throws, only that snapshot fails, and the log grows until a later one succeeds.
 *
 * @param <C> the type of the commands, usually a sealed interface of records
 * @param <R> the type of the results
 */
public interface TypedStateMachine<C, R extends @Nullable Object> extends ComparableState {
    /**
     * Applies one committed command.
     *
     * <p>A write to a recipe from here or from {@code migrateSchema} fails like a proposal, and the node logs the first
     * as an error. {@code ZabTemplate} throws that exception, which stops the node unless this method catches it. A
     * read's function may propose, and so may a stage of a {@code CompletableFuture} that {@code apply} completes. zab
     * does not detect a proposal that {@code apply} passes to another thread, node or client.
     *
     * @param transaction the zxid, proposer and leader time of the command
     * @return the result for the caller of {@link Mount#propose}. It stays on this node and needs no codec. It must not
     *     refer to state that later commands change
     * @throws CommandRejectedException to fail the proposal. zab undoes nothing, so check before you change the state
     */
    R apply(C command, Transaction transaction);

    /**
     * Captures the current state so that it can be written later.
     *
     * <p>This method must be fast, because the next command waits for it. Do the expensive work in
     * {@link Snapshot#writeTo}.
     *
     * <p>A node that has no snapshot of this state machine yet tries one after the first command, unless the state is
     * large or too little heap is free. It discards the bytes, and logs an error if there are none or the trial fails.
     *
     * @return a view that later commands do not change; never null
     */
    Snapshot snapshot();

    /**
     * Replaces the whole state with what {@link Snapshot#writeTo} wrote. It must also read the snapshots of earlier
     * mount versions.
     *
     * <p>If a snapshot exists at startup, the node calls this method before applying any command; otherwise it replays
     * the log from the beginning. It also calls this method when it is so far behind that the leader sends it a snapshot.
     *
     * @param in this mount's part of the snapshot. Bytes left unread stop the node, because they indicate lost state.
     *     If only a few remain, as behind a {@code GZIPInputStream}, the node first calls this method again
     * @throws IOException if the bytes cannot be read; this stops the node
     */
    void restore(DataInputStream in) throws IOException;
}
