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
 * Replicates a sum on three nodes in one JVM, and continues without their leader. It needs only zab-core.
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

            int leader = awaitLeader(nodes);
            System.out.println("node " + leader + " leads; closing it");
            nodes.remove(leader - 1).close(); // the other two are still a majority
            sums.remove(leader - 1);
            System.out.println("node " + awaitLeader(nodes) + " leads now");
            System.out.println("total " + sums.get(0).propose(1L).get());
            long seen = sums.get(1).read(state -> state.total).get();
            System.out.println("node " + nodes.get(1).status().id() + " reads " + seen);
        } finally {
            nodes.forEach(ZabNode::close);
        }
    }

    private static int awaitLeader(List<ZabNode> nodes) throws InterruptedException {
        for (int attempt = 0; attempt < 600; attempt++) {
            for (ZabNode node : nodes) {
                var status = node.status();
                if (status.ready() && status.id().equals(status.leader())) {
                    return status.id().value();
                }
            }
            Thread.sleep(100); // a service uses NodeListener.onLeading
        }
        throw new IllegalStateException("No node has become the leader within a minute");
    }

    /** Its only command is a number. The commands in docs/develop/build-a-service.md can grow. */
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
