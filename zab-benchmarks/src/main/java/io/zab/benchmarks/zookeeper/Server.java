package io.zab.benchmarks.zookeeper;

import java.util.List;
import java.util.function.LongConsumer;

/** One running server of either system, inside its own JVM. */
interface Server {
    /**
     * What the servers of a cluster are started with.
     *
     * @param ports the client port and two further ports of each server in turn
     */
    record Layout(Product system, List<Integer> ports, String directory, int snapshotEvery) {
        static final int PORTS_PER_SERVER = 3;

        int clientPort(int index) {
            return ports.get(index * PORTS_PER_SERVER);
        }
    }

    /**
     * The state of a server.
     *
     * @param zxid the last transaction. In both systems, a new epoch raises its upper half
     */
    record Status(boolean serving, boolean leader, long zxid) {}

    Status status() throws Exception;

    /** From now on, reports the nanoseconds that each snapshot took, as soon as it is complete. */
    void watchSnapshots(LongConsumer listener);
}
