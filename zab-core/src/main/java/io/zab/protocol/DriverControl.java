package io.zab.protocol;

import io.zab.Transaction;
import java.util.function.ObjIntConsumer;

/**
 * Lets the testkit observe, pause and crash the runtime that drives a {@code Peer}. Every started node implements it. All
 * methods may be called by any thread and return at once.
 */
public interface DriverControl {
    /** Runs a task on the protocol thread, between two inputs. The task is dropped if the node stops first. */
    void runOnProtocolThread(Runnable task);

    /** Passes each later transaction and its mount id to {@code observer}, on the thread that has applied it. */
    void observeTransactions(ObjIntConsumer<Transaction> observer);

    /** Makes the node stop if it cannot capture a state on the heap, so that a test notices the mistake. */
    void stopIfSnapshotThrows();

    /** Stops the node after its current round of inputs, without finishing requests or transferring leadership. */
    void halt();

    /** Returns whether the node has stopped or is about to. */
    boolean isHalted();
}
