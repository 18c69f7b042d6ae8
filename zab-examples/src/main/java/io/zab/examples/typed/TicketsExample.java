package io.zab.examples.typed;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * Replicates a count of tickets. Sales continue when the leader fails, and it catches up when it returns.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.typed.TicketsExample</pre>
 */
public final class TicketsExample {
    private TicketsExample() {}

    public static void main(String[] args) throws Exception {
        try (var cluster = TestCluster.start(3, TicketsExample::addTickets)) {
            int leader = cluster.awaitLeader();
            cluster.get(leader).propose(new Order.Issue(10)).get();
            System.out.println("node " + leader + " issues 10 tickets");

            System.out.println("killing node " + leader + ", the leader");
            cluster.kill(leader);
            for (int id : cluster.others(leader)) {
                boolean sold = cluster.get(id).propose(new Order.Buy(6)).get();
                System.out.println("node " + id + (sold ? " sells" : " cannot sell") + " 6 tickets");
            }

            cluster.start(leader);
            cluster.awaitReady(leader);
            long left = cluster.get(leader).read(tickets -> tickets.left).get();
            System.out.println("node " + leader + " is back, and reads that " + left + " tickets are left");
        }
    }

    private static Mount<Order, Boolean, Tickets> addTickets(ZabNodeBuilder builder) {
        var tickets = Mount.of(1, "tickets", 1, Codec.records(Order.class), new Tickets()); // id, name, version
        builder.mount(tickets);
        return tickets;
    }

    /** The commands. The log stores the tags, so they must never change. */
    sealed interface Order {
        @Tag(1)
        record Issue(int count) implements Order {}

        @Tag(2)
        record Buy(int count) implements Order {}
    }

    /** Every node applies the same orders in the same sequence. The result says whether an order was accepted. */
    static final class Tickets implements TypedStateMachine<Order, Boolean> {
        private long left;

        @Override
        public Boolean apply(Order order, Transaction transaction) {
            switch (order) {
                case Order.Issue(int count) when count > 0 -> left += count;
                case Order.Buy(int count) when count > 0 && count <= left -> left -= count;
                case Order.Issue _, Order.Buy _ -> {
                    return false; // an exception would stop the node
                }
            }
            return true;
        }

        @Override
        public Snapshot snapshot() {
            long view = left;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            left = in.readLong();
        }
    }
}
