package io.zab.zookeeper.internal.session;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** The node, as the server sees it. A completion runs later on the server's thread, after the commands that precede it. */
public interface Host {
    /** How a proposal ended. */
    enum Outcome {
        APPLIED,
        /** The command does not fit the node's payload limit. */
        TOO_LARGE,
        DISK_LOW,
        /** The command may have been applied. */
        UNKNOWN
    }

    long nanoTime();

    /** Returns the clock of this server's own lease; see {@link io.zab.concurrent.LeaseClock}. */
    default long leaseNanoTime() {
        return nanoTime();
    }

    long wallMillis();

    /** Returns bytes that a client cannot guess. */
    byte[] randomBytes(int count);

    /** Returns the epoch in which the node is ready and the mount is active; 0 while they are not. */
    long epoch();

    /** See {@link io.zab.MountHost#activeVersion}. */
    default int activeVersion() {
        return 1;
    }

    /** See {@link io.zab.MountHost#requestVersion}. */
    default void requestVersion() {}

    /** Returns the value of {@link io.zab.MountHost#restoredFrom}. */
    default long restoredFrom() {
        return 0;
    }

    /** Returns whether this node leads and has recently heard from the peer. */
    boolean isFollowedBy(int peer);

    /**
     * Proposes a client's write without a deadline. With one, the node could drop a write and apply the next.
     *
     * @param failed is called unless the write is applied
     * @return false if the disk is low, or if the node has no capacity; it then reports when to retry
     */
    boolean tryWrite(byte[] command, Consumer<Outcome> failed);

    /** Returns whether a low disk is why the last {@link #tryWrite} returned false. */
    default boolean isDiskLow() {
        return false;
    }

    /** Returns whether the cluster has another node. */
    default boolean hasPeers() {
        return true;
    }

    /** Proposes a small command without a deadline, in the same order as writes. It is accepted under overload and on a low disk. */
    void control(byte[] command, Consumer<Outcome> done);

    /** Starts a linearizable read, and reports whether it succeeded within the deadline. */
    void readBarrier(long deadlineNanos, Consumer<Boolean> done);

    /**
     * Runs work that may block. A real node uses another thread, and completes on the server's.
     *
     * @param bytes the memory that the work holds while it waits
     * @return false if too much work waits
     */
    default <T> boolean tryBlocking(int bytes, Supplier<T> work, Consumer<T> done) {
        done.accept(work.get());
        return true;
    }

    /** Rewrites a phrase that names settings, as {@link io.zab.ZabNodeBuilder#settingNames} asks. */
    default String nameSettings(String message) {
        return message;
    }
}
