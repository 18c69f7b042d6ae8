package io.zab.examples.docs;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.ZabNode;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;

/** Adds one visit to a cluster of {@link Visits}, as the observer of docs/operate/scale-out.md. */
public final class VisitsObserver {
    private VisitsObserver() {}

    public static void main(String[] args) throws Exception {
        String voters = args[0];
        var visits = Mount.of(1, "visits", 1, Codec.longs(), new Visits());
        var builder = ZabNode.builder().observer().peers(voters).mount(visits);
        builder.scratchDir(Path.of(System.getProperty("java.io.tmpdir")));
        try (var transport = NettyTransport.plaintext();
                var node = builder.transport(transport).start()) {
            node.awaitReady(Duration.ofMinutes(5));
            System.out.println("total " + visits.propose(1L).get());
        }
    }
}
