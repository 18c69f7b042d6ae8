package io.zab.benchmarks.cluster;

/** The only queue of three servers, with one client each. */
public interface QueueService {
    /**
     * Opens the queue.
     *
     * @param consumers how many messages may be processed at once
     * @param consumerNodes the number of nodes, from node 0, over which the consumers are spread
     */
    Cluster.Producer openQueue(int consumers, int consumerNodes, Cluster.QueueListener listener) throws Exception;

    /** Counts the messages that are still in the queue. */
    int queueLength() throws Exception;
}
