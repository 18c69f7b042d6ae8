package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.LogCluster;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** The load of {@link Puts} on the bare log. Fails unless each node has applied as many commands as were proposed. */
public final class Proposals {
    private Proposals() {}

    /** Measures {@code clients} proposals in flight. */
    public static Sample measure(LogCluster cluster, int clients, int bytes, Timing timing) throws Exception {
        Payloads payloads = new Payloads(bytes);
        AtomicLongArray written = new AtomicLongArray(clients);
        Sample sample = Load.async(
                clients,
                timing,
                client -> cluster.propose(client % Cluster.NODES, payloads.numbered(written.incrementAndGet(client))));
        long proposed = IntStream.range(0, clients).mapToLong(written::get).sum();
        for (int node = 0; node < Cluster.NODES; node++) {
            long applied = cluster.applied(node);
            if (applied != proposed) {
                throw new IllegalStateException(
                        "Node " + node + " applied " + applied + " commands, but " + proposed + " were proposed");
            }
        }
        return sample;
    }
}
