package io.zab.benchmarks.zookeeper;

import io.zab.MetricsListener;
import io.zab.NodeStatus;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.zookeeper.ZkServer;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A zab node with {@link ZkServer} as its only mount. */
final class ZabServer implements Server {
    /** The node's default. The builder sets it only together with the number of transactions. */
    private static final long SNAPSHOT_LOG_BYTES = 256L << 20;

    private final ZkServer server;
    private final ZabNode node;

    ZabServer(int index, Layout layout) {
        server = ZkServer.builder()
                .bind(Loopback.HOST, layout.clientPort(index))
                .connectionsPerAddressMax(0)
                .build();
        node = ZabNode.builder()
                .cluster("benchmark")
                .id(index + 1)
                .peers(ZabMember.peers(IntStream.range(0, Ensemble.SERVERS)
                        .mapToObj(peer -> layout.clientPort(peer) + 1)
                        .toList()))
                .dataDir(Path.of(layout.directory(), "zab-" + (index + 1)))
                .transport(ZabMember.listeningAt(layout.clientPort(index) + 1).build())
                .payloadBytesMax(ZkServer.PAYLOAD_BYTES)
                .snapshotEvery(layout.snapshotEvery(), SNAPSHOT_LOG_BYTES)
                .mount(server.mount())
                .start();
    }

    @Override
    public Status status() {
        NodeStatus status = node.status();
        if (status.failure() != null) {
            throw new IllegalStateException("The zab node has stopped", status.failure());
        }
        return new Status(
                status.ready() && server.status().serving(),
                status.role() == Role.LEADING,
                status.lastZxid().value());
    }

    @Override
    public void watchSnapshots(LongConsumer listener) {
        node.addMetricsListener(new MetricsListener() {
            @Override
            public void onSnapshot(long nanos, @Nullable Throwable failure) {
                if (failure == null) {
                    listener.accept(nanos);
                }
            }
        });
    }
}
