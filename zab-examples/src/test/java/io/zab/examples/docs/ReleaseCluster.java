package io.zab.examples.docs;

import io.zab.Mount;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A test cluster whose nodes run different releases of one mount. It takes snapshots only on request. */
final class ReleaseCluster implements AutoCloseable {
    static final Duration DEADLINE = Duration.ofMinutes(1);

    final TestCluster<Mount<?, ?, ?>> nodes;

    private final Map<Integer, Supplier<Mount<?, ?, ?>>> releases = new ConcurrentHashMap<>();

    ReleaseCluster(int size, Supplier<Mount<?, ?, ?>> initial) {
        nodes = TestCluster.start(size, (Integer id, ZabNodeBuilder builder) -> {
            Mount<?, ?, ?> mount = releases.getOrDefault(id, initial).get();
            builder.mount(mount).snapshotEvery(1_000_000, 1L << 30);
            return mount;
        });
    }

    void restart(int id, Supplier<Mount<?, ?, ?>> release) {
        releases.put(id, release);
        nodes.restart(id);
    }

    void restartAndAwait(int id, Supplier<Mount<?, ?, ?>> release) throws Exception {
        restart(id, release);
        nodes.node(id).awaitReady(DEADLINE);
    }

    @SuppressWarnings("unchecked")
    CompletableFuture<?> propose(int id, Object command) {
        return ((Mount<Object, ?, ?>) nodes.get(id)).propose(command, DEADLINE);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
