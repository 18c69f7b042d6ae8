package io.zab;

import java.util.function.Consumer;

/**
 * A database whose digest does not cover its values, so that the nodes scan and compare its {@link #replicaContents()} by
 * themselves. Only a scan then reports a difference. {@code zab-sqlite} implements it.
 */
public interface ScannedState extends OnDiskState {
    /** Returns the sum of a hash of each write since {@link #open}. If it grows differently on two nodes, they scan sooner. */
    long replicaWritesHash();

    /** Names the usual causes of different rows, and this node's settings that matter. Any thread. */
    String replicaAdvice();

    /** Describes each row of {@link #replicaContents()} in order, with its table, for the message of a failed test. */
    void replicaRows(Consumer<String> rows);
}
