package io.zab.testkit.internal.sim;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.testkit.internal.model.Model;
import org.jspecify.annotations.Nullable;

/**
 * Provides time, the network and observers to simulated processes. The simulator's implementation uses random delays;
 * the scenario implementation waits for commands.
 */
public interface Environment {
    /** The kinds of work that a process schedules. In production they run on several threads. */
    enum Work {
        /** The protocol thread drains its mailbox. */
        ROUND,
        /** The protocol thread wakes up on its timer. */
        TICK,
        /** The log thread executes its queue. */
        LOG_WRITE,
        /** The log thread executes its queue, starting with a read. */
        LOG_READ,
        /** The log thread syncs. */
        LOG_SYNC,
        /** The log thread periodically records the durable position in {@code meta}. */
        PROVE,
        /** The apply thread applies its queue. */
        APPLY,
        /** The snapshot thread performs one step of writing a snapshot. */
        SNAPSHOT
    }

    /** Returns the virtual time in nanoseconds. */
    long now();

    /** Returns the reading of the monotonic clock on the process's machine. */
    default long clock(SimProcess process) {
        return now();
    }

    /** Runs {@code action} later, unless the process has ended by then. */
    void schedule(SimProcess process, Work work, Runnable action);

    /** Wakes an idle process after this time on its own clock. Returns false if it must keep ticking instead. */
    default boolean wakeAfter(SimProcess process, long nanos, Runnable action) {
        return false;
    }

    /** Sends a message. */
    void transmit(SimProcess from, PeerId to, long link, Message message);

    /** Closes a link at the request of a process. */
    void disconnect(SimProcess from, PeerId to, long link, String why);

    /** Called when a process crashes during a disk operation. */
    void crashed(SimProcess process, String where);

    /** Called when a process has completed a graceful shutdown. */
    void closed(SimProcess process);

    /** Called when a process has closed itself after a storage or state machine failure. */
    void failed(SimProcess process, String why);

    /** Whether a role change for this reason ends the process. A rollback always does. */
    default boolean stopsItself(SimProcess process, Reason reason) {
        return false;
    }

    /** Returns the global model that the invariants check. */
    Model model();

    /** Adds a trace line. {@code detail} is formatted only if the line is printed. */
    void note(int peer, String verb, Object detail, long hash);

    /** Records a hit of a {@link io.zab.protocol.Mark} or {@link io.zab.storage.StorageMark}. */
    void mark(int peer, Enum<?> mark);

    /** Called before the log thread executes an operation. */
    default void performs(SimProcess process, StoreOp op) {}

    /** Records a failover step, with a readable detail. */
    void step(SimProcess process, FailoverStep.Kind kind, @Nullable PeerId other, long epoch, String detail);

    /** Returns the client history, or null if none is recorded. */
    default @Nullable ClientHistory history() {
        return null;
    }

    /** Creates the state machine for a new process of the peer. */
    default Application application(PeerId peer) {
        return new Register();
    }

    /** Returns the maximum number of operations in one group commit. */
    int groupMax();

    /** Returns the number of transactions between snapshots. */
    int snapshotEvery();

    /** Whether snapshots count as those of a state that has shrunk, which replace the log for a peer that is behind them. */
    default boolean shrinksState() {
        return false;
    }

    /** The remaining time for which the process's apply thread is stalled. The peer takes it for a transaction's duration. */
    default long applyStallNanos(SimProcess process) {
        return 0;
    }

    /** Whether the process's apply thread still works on what it has taken. */
    default boolean isApplyBusy(SimProcess process) {
        return false;
    }
}
