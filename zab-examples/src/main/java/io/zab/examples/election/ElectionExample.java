package io.zab.examples.election;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.testkit.cluster.TestCluster;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One of three nodes runs a recurring task, and another takes over when that node fails.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.election.ElectionExample</pre>
 */
public final class ElectionExample {
    private ElectionExample() {}

    public static void main(String[] args) {
        AtomicInteger lastSender = new AtomicInteger();
        try (TestCluster<Coordination> cluster = TestCluster.start(3, ElectionExample::addRecipes)) {
            for (int id : cluster.ids()) {
                // Every node enters. The candidacy ends with the node, or when you close it.
                cluster.get(id).election("mailer").run(hold -> sendReminders(id, hold, lastSender));
            }
            cluster.await("a node sends reminders", () -> lastSender.get() != 0);

            int first = lastSender.get();
            System.out.println("killing node " + first + "; the others wait until its lease has ended");
            cluster.kill(first);
            cluster.await("another node sends reminders", () -> lastSender.get() != first);
        }
    }

    /** Runs on its own thread while the node leads the election. */
    private static void sendReminders(int id, Hold hold, AtomicInteger lastSender) throws InterruptedException {
        while (hold.isValid()) {
            System.out.println("node " + id + " leads with token " + hold.token() + " and sends the reminders");
            lastSender.set(id);
            Thread.sleep(60_000); // interrupted when the leadership ends
        }
    }

    /** Adds the recipes to one node. A service calls the same {@code mount} on the builder of its own node. */
    private static Coordination addRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        builder.mount(zab.mount());
        return zab;
    }
}
