package io.zab.recipes.election;

import io.zab.NodeClosedException;
import io.zab.recipes.Hold;
import io.zab.recipes.lock.FencedLock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Elects one leader among the nodes that run for a name. Candidates lead in the order in which they entered. */
public interface Election {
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
}
