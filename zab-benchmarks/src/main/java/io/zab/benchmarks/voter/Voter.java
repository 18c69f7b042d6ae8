package io.zab.benchmarks.voter;

import io.zab.FailoverStep;
import io.zab.benchmarks.load.Span;
import io.zab.recipes.Hold;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** One running voter of a system, with a client that uses only this voter. It runs until its JVM is killed. */
interface Voter {
    /** Receives the outcome of one request, on any thread. */
    interface Reply {
        /**
         * Reports that a write is durable on a quorum, or that a read has its value.
         *
         * @param epoch for a write, the epoch or term in which it was proposed; for a read, 0
         */
        void succeeded(long epoch);

        void failed(Throwable failure);

        /** Reports the outcome of a future. */
        default void completeWith(CompletableFuture<?> outcome, long epoch) {
            var _ = outcome.whenComplete((_, failure) -> {
                if (failure == null) {
                    succeeded(epoch);
                } else {
                    failed(failure);
                }
            });
        }

        /** Waits for a future in {@code get()}, and reports its outcome. */
        default void waitFor(CompletableFuture<?> outcome, long epoch) {
            try {
                outcome.get(); // zab's requests have a deadline, and the measurement has one for the other systems.
                succeeded(epoch);
            } catch (ExecutionException | InterruptedException e) {
                failed(e);
            }
        }
    }

    /** Returns the epoch or term in which this voter accepts requests, or 0 if it does not accept any now. */
    long epoch() throws Exception;

    boolean isLeader();

    /** Returns why this voter accepts no requests now, if the system reports that. */
    default @Nullable String notReadyReason() {
        return null;
    }

    /** Returns false for a follower of a system that does not {@linkplain Product#forwardsWrites forward writes}. */
    default boolean acceptsWrites() {
        return true;
    }

    /** Returns a number that grows as this voter applies writes. It is comparable between the voters of a cluster. */
    long position();

    /**
     * Returns the messages so far between the leader and the first observer, if this node is the one that counts them.
     * That is the observer in zab, and the leader in ZooKeeper. Every other node returns 0.
     */
    default long observerMessages() {
        return 0;
    }

    /** Prepares the client for requests in the current epoch. */
    default void connect() throws Exception {}

    /** Starts a write. */
    void write(byte[] payload, Reply reply) throws Exception;

    /** Starts a read that this voter answers without asking the others. The value has eight bytes. */
    default void readLocal(Reply reply) throws Exception {
        throw new UnsupportedOperationException("The reads of this system are not measured");
    }

    /** Starts a read of the same value for which a quorum confirms the leader, if the system has one. */
    default void readLinearizable(Reply reply) {
        throw new UnsupportedOperationException("This system has no read that a quorum confirms");
    }

    /** Creates the seats of {@link Bookings} on all voters. */
    default void fillSeats(int seats) throws Exception {
        throw new UnsupportedOperationException("The conditional writes of this system are not measured");
    }

    /** Prepares one load of {@link Bookings}. */
    default Bookings.Client openSeats(Bookings.Load load) throws Exception {
        throw new UnsupportedOperationException("The conditional writes of this system are not measured");
    }

    /** Acquires a free lock. */
    default Hold takeLock(String name) throws Exception {
        throw new UnsupportedOperationException("The locks of this system are not measured");
    }

    /** Makes the later snapshots of all voters this large. */
    default void resizeState(int mebibytes) throws Exception {
        throw new UnsupportedOperationException("The snapshots of this system are not measured");
    }

    /** Returns the snapshots that this voter has finished since the first call, if the system reports them. */
    default List<Span> snapshots() {
        return List.of();
    }

    /** Returns the recent steps of failovers, if the system reports them. */
    default List<FailoverStep> failoverSteps() {
        return List.of();
    }
}
