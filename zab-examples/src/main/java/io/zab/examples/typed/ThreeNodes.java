package io.zab.examples.typed;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Replicates a sum on three nodes in one JVM, and continues without one of them. It needs only zab-core.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.typed.ThreeNodes</pre>
 */
public final class ThreeNodes {
    private ThreeNodes() {}

    public static void main(String[] args) throws Exception {
        var network = new InMemoryNetwork();
        List<Mount<Long, Long, Sum>> sums = new ArrayList<>();
        List<ZabNode> nodes = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                var sum = Mount.of(1, "sum", 1, Codec.longs(), new Sum()); // id, name, version
                sums.add(sum);
                nodes.add(ZabNode.builder()
                        .id(id)
                        .peers("1=localhost:7401,2=localhost:7402,3=localhost:7403")
                        .preferDynamicMembership() // lets you add voters and restore a backup
                        .storage(Storage.inMemory()) // a service uses dataDir(...)
                        .transport(network.transport(id)) // a service uses a NettyTransport
                        .mount(sum)
                        .start());
            }
            for (ZabNode node : nodes) {
                node.awaitReady(Duration.ofMinutes(1));
            }
            for (var sum : sums) { // any node takes writes
                System.out.println("total " + sum.propose(1L).get());
            }

            System.out.println("closing node 3");
            nodes.get(2).close(); // the other two are still a majority
            System.out.println("total " + sums.get(0).propose(1L).get());
            long seen = sums.get(1).read(state -> state.total).get();
            System.out.println("node 2 reads " + seen);
        } finally {
            nodes.forEach(ZabNode::close);
        }
    }

    static final class Sum implements TypedStateMachine<Long, Long> {
        private long total;

        @Override
        public Long apply(Long added, Transaction transaction) {
            total += added; // runs on every node, in the same order
            return total;
        }

        @Override
        public Snapshot snapshot() {
            long copy = total; // capture the state now; zab writes it later
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }
}
