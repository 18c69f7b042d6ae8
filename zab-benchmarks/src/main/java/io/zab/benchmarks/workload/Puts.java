package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Asynchronous configuration writes, with one key per client. Fails unless each key ends with its last value. */
public final class Puts {
    private Puts() {}

    /** Measures {@code clients} writes in flight. */
    public static Sample measure(Cluster cluster, int clients, int bytes, Timing timing) throws Exception {
        List<String> keys =
                IntStream.range(0, clients).mapToObj(client -> "key-" + client).toList();
        for (String key : keys) {
            cluster.create(key);
        }
        Payloads payloads = new Payloads(bytes);
        AtomicLongArray written = new AtomicLongArray(clients);
        Sample sample = Load.async(
                clients,
                timing,
                client -> cluster.put(
                        client % Cluster.NODES, keys.get(client), payloads.numbered(written.incrementAndGet(client))));
        for (int client = 0; client < clients; client++) {
            long found = payloads.numberOf(cluster.get(client % Cluster.NODES, keys.get(client)));
            if (found != written.get(client)) {
                throw new IllegalStateException(
                        keys.get(client) + " has value " + found + ", but its last write was " + written.get(client));
            }
        }
        return sample;
    }
}
