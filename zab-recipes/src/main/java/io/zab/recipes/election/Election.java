package io.zab.recipes.election;

import io.zab.NodeClosedException;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.lock.Revocable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Elects one leader among the nodes that run for a name. Candidates lead in the order in which they entered. */
public interface Election extends Revocable {
    /**
     * Enters the election, and runs the task on a thread of its own whenever this node wins.
     *
     * <p>The thread is interrupted when the leadership is lost. When the task returns, the node resigns and enters
     * again at the end of the queue; if the task threw, it logs the exception and waits a second first. To stay leader,
     * the task must keep running.
     *
     * @return close it to resign for good
     * @throws NodeClosedException if the node is closed
     */
    Candidacy run(LeaderTask task);

    /**
     * Enters the election once, without a thread. Releasing the hold resigns. It fails like {@link FencedLock#acquire}.
     */
    CompletableFuture<Hold> campaign();

    /** Reads the current leader linearizably. A failed leader is reported until its session has expired. */
    CompletableFuture<Optional<Leader>> leader();

    /** Like {@link #leader()}, with the leader's payload. */
    CompletableFuture<Optional<LeaderInfo>> leaderInfo();

    /**
     * Calls the listener with the current leader, and again whenever it has changed. The node need not be a candidate.
     *
     * <p>The calls run on the callback executor, one at a time and in order. The first one waits for a quorum. A slow
     * listener, or a node that was cut off, skips to the latest leader. An exception is logged, and the watch continues.
     *
     * @param listener receives an empty value while the election has no leader
     * @throws NodeClosedException if the node is closed
     */
    LeaderWatch watch(Consumer<Optional<LeaderInfo>> listener);

    /**
     * Returns a handle of the same election whose candidates publish this text, such as their address, while they lead.
     *
     * @throws LimitExceededException if the text has more than {@link Limits#VALUE_BYTES} bytes
     * @throws IllegalArgumentException if it is not valid Unicode
     */
    Election withPayload(String payload);

    /**
     * Returns a handle whose leaderships are lost after this time, like {@link FencedLock#withMaxHoldTime}. A task is
     * then interrupted, and the node enters again when the task has returned.
     */
    Election withMaxHoldTime(Duration time);
}
