package io.zab.examples.embedding;

import io.zab.Codec;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.WorkQueue;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts three nodes and passes a message between two of them. Arguments: "tcp", "tls" or "memory", a folder, the
 * peers. For TLS, the folder must hold cluster.key.
 */
public final class EmbeddingApplication {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private EmbeddingApplication() {}

    public static void main(String[] args) throws Exception {
        InMemoryNetwork network = new InMemoryNetwork();
        List<ZabNode> nodes = new ArrayList<>();
        List<Coordination> recipes = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                Coordination zab = Coordination.create();
                recipes.add(zab);
                nodes.add(ZabNode.builder()
                        .id(id)
                        .peers(args[2])
                        .dataDir(Path.of(args[1], "node-" + id))
                        .transport(args[0].equals("memory") ? network.transport(id) : Tcp.transport(args))
                        .proposeTimeout(MINUTE)
                        .mount(zab.mount())
                        .start());
            }
            try (var _ = recipes.get(0).lock("sender").acquireBlocking()) {
                queue(recipes.get(0)).offer("greeting").get();
            }
            String message = queue(recipes.get(1))
                    .take(MINUTE, MINUTE)
                    .get()
                    .orElseThrow()
                    .value();
            System.out.println("received " + message);
            System.out.println("core module: " + ZabNode.class.getModule().getName());
            System.out.println("JDK modules: "
                    + ModuleLayer.boot().modules().stream()
                            .map(Module::getName)
                            .filter(name -> name.startsWith("java.") || name.startsWith("jdk."))
                            .sorted()
                            .toList());
        } finally {
            nodes.forEach(ZabNode::close);
        }
    }

    private static WorkQueue<String> queue(Coordination zab) {
        return zab.queue("messages", Codec.strings());
    }

    /** A class of its own, so that the application also loads without the transport's module. */
    private static final class Tcp {
        static Transport transport(String[] args) {
            return args[0].equals("tls")
                    ? NettyTransport.builder()
                            .tls(Tls.sharedKey(Path.of(args[1], "cluster.key")))
                            .build()
                    : NettyTransport.plaintext();
        }
    }
}
