package io.zab.benchmarks.clients;

import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.zookeeper.KeeperException;

/** A client of ZooKeeper with Curator's recipes. */
final class CuratorTenant implements Tenant {
    /** The default lease of zab's clients. */
    private static final Duration SESSION = Duration.ofSeconds(15);

    private final CuratorFramework client;
    private final String root;
    private final AtomicInteger lostSessions = new AtomicInteger();

    CuratorTenant(int port, String namespace) throws Exception {
        client = CuratorCluster.connect(Loopback.HOST + ":" + port, SESSION);
        root = "/" + namespace;
        client.getConnectionStateListenable()
                .addListener((_, state) -> lostSessions.addAndGet(state == ConnectionState.LOST ? 1 : 0));
    }

    private InterProcessMutex mutex(String lock) {
        return new InterProcessMutex(client, root + "/locks/" + lock);
    }

    @Override
    public Grant acquire(String lock) throws Exception {
        InterProcessMutex mutex = mutex(lock);
        if (!mutex.acquire(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException("Curator did not get the lock " + lock);
        }
        int lostBefore = lostSessions.get();
        return new Grant() {
            @Override
            public boolean isKept() throws Exception {
                return lostSessions.get() == lostBefore
                        && !mutex.getParticipantNodes().isEmpty();
            }

            @Override
            public void release() throws Exception {
                mutex.release();
            }
        };
    }

    @Override
    public void runEverySecond(LongConsumer task) {
        var _ = Waits.inThread("tick", () -> {
            long second = 0;
            while (true) {
                second = Math.max(second + 1, System.currentTimeMillis() / 1_000);
                TimeUnit.MILLISECONDS.sleep(1_000 * second - System.currentTimeMillis());
                try {
                    Grant grant = acquire("tick");
                    task.accept(second);
                    grant.release();
                } catch (KeeperException | TimeoutException _) {
                    // The run is missed.
                }
            }
        });
    }

    @Override
    public void joinJobs(int count) throws Exception {
        List<LeaderLatch> latches = new ArrayList<>();
        for (int job = 0; job < count; job++) {
            latches.add(new LeaderLatch(client, root + "/jobs/" + job));
            latches.get(job).start();
        }
        Waits.until("the latches have joined", () -> latches.stream().allMatch(latch -> latch.getOurPath() != null));
    }

    @Override
    public void createKeys(byte[] value) throws Exception {
        if (client.checkExists().forPath(root + "/keys") == null) {
            for (int key = 0; key < KEYS; key++) {
                client.create().creatingParentsIfNeeded().forPath(root + "/keys/" + key, value);
            }
        }
    }

    @Override
    public CompletableFuture<?> put(int key, byte[] value) throws Exception {
        return CuratorCluster.put(client, root + "/keys/" + key, value);
    }

    @Override
    public void listKeys() throws Exception {
        client.getChildren().forPath(root + "/keys");
    }

    @Override
    public void watchKeys(Runnable onChange) throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CuratorCache cache = CuratorCache.build(client, root + "/keys");
        cache.listenable()
                .addListener(CuratorCacheListener.builder()
                        .forInitialized(() -> started.complete(true))
                        .forChanges((_, _) -> onChange.run())
                        .build());
        cache.start();
        Waits.get(started);
    }
}
