package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Configuration writes while every node watches other keys. Fails unless the watches stay idle and still work. */
public final class IdleWatches implements Watcher {
    private final AtomicInteger resets = new AtomicInteger();
    private final AtomicInteger revisions = new AtomicInteger();

    private IdleWatches() {}

    /** Starts this many watches on each node, each with its own prefix, then measures {@link Puts}. */
    public static Sample measure(ZabCluster cluster, int watches, int clients, int bytes, Timing timing)
            throws Exception {
        IdleWatches watcher = new IdleWatches();
        for (int node = 0; node < Cluster.NODES; node++) {
            ConfigStore config = cluster.recipes(node).config();
            for (int number = 0; number < watches; number++) {
                config.watch(prefix(number), watcher);
            }
        }
        Waits.until("every watch has started", () -> watcher.resets.get() >= Cluster.NODES * watches);

        Sample sample = Puts.measure(cluster, clients, bytes, timing);

        Waits.get(cluster.put(0, prefix(watches - 1) + "last", new byte[0]));
        Waits.until("the last watch of each node is called", () -> watcher.revisions.get() >= Cluster.NODES);
        if (watcher.resets.get() != Cluster.NODES * watches || watcher.revisions.get() != Cluster.NODES) {
            throw new IllegalStateException(Cluster.NODES * watches + " watches got " + watcher.resets + " resets and "
                    + watcher.revisions + " revisions, although only " + Cluster.NODES + " had a change");
        }
        return sample;
    }

    /** The prefixes sort between the keys that {@link Puts} writes, and begin like them. */
    private static String prefix(int number) {
        return "key-" + number + "/";
    }

    @Override
    public void onReset(List<Entry> entries) {
        resets.incrementAndGet();
    }

    @Override
    public void onChanges(List<Change> changes) {
        revisions.incrementAndGet();
    }
}
