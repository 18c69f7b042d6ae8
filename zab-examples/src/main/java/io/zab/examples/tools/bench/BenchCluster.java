package io.zab.examples.tools.bench;

import io.zab.Applied;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.ZabNode;
import io.zab.examples.tools.machine.Folders;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes in this process, over loopback sockets, with durable logs. */
final class BenchCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration READY = Duration.ofSeconds(60);

    private final Transport transport = NettyTransport.plaintext();
    private final List<ZabNode> nodes = new ArrayList<>();
    private volatile int leader = 1;

    private BenchCluster() {}

    /**
     * Starts the nodes and waits until all are ready.
     *
     * @param directory holds the data directories {@code node-1} to {@code node-3}, which are deleted first
     * @param outstanding the number of concurrent requests that a node must accept
     * @param payloadBytes the size of each request
     */
    static BenchCluster start(Path directory, int outstanding, int payloadBytes)
            throws IOException, InterruptedException, TimeoutException {
        BenchCluster cluster = new BenchCluster();
        try {
            cluster.startNodes(directory, outstanding, payloadBytes);
            return cluster;
        } catch (IOException | InterruptedException | TimeoutException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void startNodes(Path directory, int outstanding, int payloadBytes)
            throws IOException, InterruptedException, TimeoutException {
        List<Integer> ports = FreePorts.find(NODES);
        String peers = IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> id + "=127.0.0.1:" + ports.get(id - 1))
                .collect(Collectors.joining(","));
        for (int id = 1; id <= NODES; id++) {
            Path data = directory.resolve("node-" + id);
            Folders.delete(data);
            nodes.add(ZabNode.builder()
                    .cluster("bench")
                    .id(id)
                    .peers(peers)
                    .dataDir(data)
                    .transport(transport)
                    .stateMachine(new Sink())
                    .payloadBytesMax(Math.max(1 << 20, payloadBytes))
                    .outstandingMax(Math.max(16_384, outstanding), Math.max(64L << 20, 2L * outstanding * payloadBytes))
                    .listener(new LeaderTracker(id))
                    .start());
        }
        for (ZabNode node : nodes) {
            node.awaitReady(READY);
        }
    }

    /** Proposes at the last known leader. */
    CompletableFuture<Applied> propose(byte[] payload) {
        return nodes.get(leader - 1).propose(payload);
    }

    /** Returns the total number of fsyncs on all three nodes. */
    long syncs() {
        return nodes.stream().mapToLong(node -> node.status().syncs()).sum();
    }

    @Override
    public void close() {
        nodes.forEach(ZabNode::close);
        transport.close();
    }

    /** Tracks which node is the leader. */
    private final class LeaderTracker implements NodeListener {
        private final int id;

        LeaderTracker(int id) {
            this.id = id;
        }

        @Override
        public void onRoleChange(RoleChange change) {
            PeerId followed = change.leader();
            if (change.to() == Role.LEADING) {
                leader = id;
            } else if (change.to() == Role.FOLLOWING && followed != null) {
                leader = followed.value();
            }
        }
    }
}
