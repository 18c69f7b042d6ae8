package io.zab.examples.docs;

import io.zab.*;
import io.zab.transport.netty.NettyTransport;
import java.io.*;
import java.nio.file.Path;
import java.time.Duration;

/** A counter on voters that come from the builder, for {@link VisitsObserver}. */
public class Visits implements TypedStateMachine<Long, Long> {
    private long total;

    @Override
    public Long apply(Long added, Transaction transaction) {
        total += added; // runs on every node, in the same order
        return total;
    }

    @Override
    public Snapshot snapshot() {
        long copy = total;
        return out -> out.writeLong(copy);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        total = in.readLong();
    }

    static Mount<Long, Long, Visits> addTo(ZabNodeBuilder builder) {
        var visits = Mount.of(1, "visits", 1, Codec.longs(), new Visits()); // id, name, version
        builder.mount(visits);
        return visits;
    }

    public static void main(String[] args) throws Exception {
        var builder = ZabNode.builder().id(Integer.parseInt(args[0])).peers(args[1]);
        var visits = addTo(builder.dataDir(Path.of("visits-" + args[0])));
        try (var transport = NettyTransport.plaintext();
                var node = builder.transport(transport).start()) {
            node.awaitReady(Duration.ofMinutes(5));
            System.out.println("ready: press Enter");
            while (System.in.read() >= 0) {
                System.out.println("total " + visits.propose(1L).get());
            }
        }
    }
}
