package example.plain;

import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;

/** Takes a lock on a single node, without Spring. */
public final class PlainApplication {
    public static void main(String[] args) throws Exception {
        Coordination zab = Coordination.create();
        try (NettyTransport transport = NettyTransport.plaintext();
                ZabNode node = ZabNode.builder()
                        .id(1)
                        .peers(FreePorts.addresses(1).values())
                        .dataDir(Path.of("data"))
                        .transport(transport)
                        .proposeTimeout(Duration.ofMinutes(1))
                        .mount(zab.mount())
                        .start();
                Hold hold = zab.lock("billing").acquireBlocking()) {
            System.out.println("Node " + node.status().id() + " holds the lock with token " + hold.token());
        }
    }
}
