package io.zab.benchmarks.cluster;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Three servers in this process, with one client each. Node 0 is the one that led when the cluster started, so equal
 * node numbers place clients equally in both systems.
 */
public interface Cluster extends LockService, QueueService, AutoCloseable {
    int NODES = 3;

    /** Starts a cluster that keeps its data in an empty directory. */
    interface Factory {
        Cluster start(Path directory) throws Exception;
    }

    /** One thread's handle of a lock. Both methods return when the cluster has committed the change. */
    interface Mutex {
        void lock() throws Exception;

        void unlock() throws Exception;
    }

    /** The producer side of a queue. */
    interface Producer {
        /** Sends a message without blocking. */
        void offer(int node, byte[] message) throws Exception;
    }

    /** Receives the events of a queue's messages. */
    interface QueueListener {
        /** Reports that a consumer has received a message and that its acknowledgement is committed. */
        void onAcknowledged(byte[] message);

        void onFailure(Throwable failure);
    }

    /** Creates a configuration key. */
    void create(String key) throws Exception;

    /** Overwrites a configuration key. */
    CompletableFuture<?> put(int node, String key, byte[] value) throws Exception;

    /** Reads a configuration key. The result includes every write that completed on this node. */
    byte[] get(int node, String key) throws Exception;

    @Override
    void close();
}
