package io.zab.examples.record;

import io.zab.Replicated;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Replicates a record on three nodes in one JVM. They pay from one account at the same time, and continue without their leader.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.record.BankExample</pre>
 */
public final class BankExample {
    /** The state that all nodes share. Its methods can run more than once for one update, so they change nothing else. */
    record Bank(SortedMap<String, Long> balances, Set<String> paymentIds) {
        /** The caller chooses the id, so it can repeat a payment whose outcome it has not learned. */
        void pay(String id, String from, String to, long amount) {
            if (amount <= 0) {
                throw new IllegalArgumentException("the amount must be positive");
            }
            if (paymentIds.add(id)) { // otherwise it was paid before
                if (balances.merge(from, -amount, Long::sum) < 0) {
                    throw new IllegalStateException(from + " has too little money"); // undoes the add and the merge
                }
                balances.merge(to, amount, Math::addExact);
            }
        }
    }

    private BankExample() {}

    public static void main(String[] args) throws Exception {
        try (var cluster = TestCluster.start(3, BankExample::addBank)) {
            int leader = cluster.awaitLeader();
            cluster.get(1).execute(bank -> bank.balances().put("ann", 100L)).get();
            IO.println("node 2 reads " + cluster.get(2).read().get().balances());

            IO.println("each node tries to pay 40 from ann to bob, all at once");
            Map<Integer, CompletableFuture<Void>> payments = new TreeMap<>();
            for (int node : cluster.ids()) { // any node takes updates, and each is one transaction
                payments.put(node, cluster.get(node).execute(bank -> bank.pay("bill-" + node, "ann", "bob", 40)));
            }
            for (var payment : payments.entrySet()) {
                try {
                    payment.getValue().get();
                    IO.println("  node " + payment.getKey() + " has paid");
                } catch (ExecutionException e) {
                    IO.println("  node " + payment.getKey() + " fails with " + e.getCause());
                }
            }

            IO.println("killing node " + leader + ", the leader");
            cluster.kill(leader);
            for (int node : cluster.others(leader)) { // the other two are still a majority
                Replicated<Bank> survivor = cluster.get(node);
                survivor.execute(bank -> bank.pay("lunch", "bob", "eve", 15)).get(); // one id, so it is paid once
                IO.println("node " + node + " pays bob's lunch, and reads "
                        + survivor.read().get().balances());
            }

            cluster.start(leader);
            Bank latest = cluster.get(leader).read().get(); // a read sees every completed update
            IO.println("node " + leader + " is back, and reads " + latest.balances());
        }
    }

    /** Runs at each start of a node. A service mounts its record in the same way, in {@code Zab.fromEnvironment}. */
    private static Replicated<Bank> addBank(ZabNodeBuilder node) {
        var bank = Replicated.of(1, "bank", Bank.class); // id, name
        node.mount(bank.mount());
        return bank;
    }
}
