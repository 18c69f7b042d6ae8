package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.workload.Locks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** Contenders for one {@link InterProcessMutex}, each with its own thread and its own session at a follower. */
final class CuratorLock {
    private static final int CONTENDERS = 16;

    private CuratorLock() {}

    static Figure measure(Ensemble ensemble, Timing timing) throws Exception {
        List<Integer> ports = ensemble.followerPorts();
        List<CuratorFramework> curators = new ArrayList<>();
        try (Client client = new Client(ports)) {
            // Curator would create a container, whose later deletion would count as a log write of the idle sessions.
            String path = client.createUnique("/lock-");
            List<Cluster.Mutex> handles = new ArrayList<>();
            for (int i = 0; i < CONTENDERS; i++) {
                CuratorFramework curator = CuratorFrameworkFactory.builder()
                        .connectString(Client.connectString(List.of(ports.get(i % ports.size()))))
                        .ensembleTracker(false)
                        .sessionTimeoutMs(Client.SESSION_MILLIS)
                        .retryPolicy(new RetryNTimes(0, 0))
                        .build();
                curators.add(curator);
                curator.start();
                if (!curator.blockUntilConnected((int) Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                    throw new TimeoutException("Curator could not connect to a follower");
                }
                handles.add(CuratorCluster.adapt(new InterProcessMutex(curator, path)));
            }
            Figure rate = Figure.rate(
                    "Curator's lock, " + CONTENDERS + " contenders", () -> Locks.contended(handles, timing));
            client.sync();
            // This fails if a contender has left its node behind.
            client.zk().delete(path, -1);
            return rate;
        } finally {
            // Each close waits for the client's threads, so they overlap.
            List<Future<Boolean>> closes = curators.stream()
                    .map(curator -> Waits.inThread("close", () -> {
                        curator.close();
                        return true;
                    }))
                    .toList();
            for (Future<Boolean> close : closes) {
                Waits.get(close);
            }
        }
    }
}
