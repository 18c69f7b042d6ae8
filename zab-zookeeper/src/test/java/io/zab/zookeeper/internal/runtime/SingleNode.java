package io.zab.zookeeper.internal.runtime;

import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.InMemoryNetwork;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;

/** A cluster of one node with the mount, which listens on a free port. */
record SingleNode(ZkServer server, ZabNode node) implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final Duration WAIT = Duration.ofSeconds(30);

    static ZabNodeBuilder builder(String cluster, Storage storage) {
        return ZabNode.builder()
                .cluster(cluster)
                .id(1)
                .peers("1=localhost:1")
                .storage(storage)
                .transport(new InMemoryNetwork().transport());
    }

    static SingleNode start(Consumer<ZkServerBuilder> settings) throws Exception {
        return start(builder("single", Storage.inMemory()), settings);
    }

    static SingleNode start(ZabNodeBuilder node, Consumer<ZkServerBuilder> settings) throws Exception {
        ZkServerBuilder builder = ZkServer.builder().bind(HOST, 0);
        settings.accept(builder);
        ZkServer server = builder.build();
        SingleNode started = new SingleNode(server, node.mount(server.mount()).start());
        server.awaitReady(WAIT);
        return started;
    }

    InetSocketAddress address() {
        return server.address().orElseThrow();
    }

    @Override
    public void close() {
        node.close();
    }
}
