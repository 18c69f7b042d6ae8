package io.zab.examples.queue;

import io.zab.Codec;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;

/**
 * A consumer's node fails before it acknowledges a message, so the queue delivers the message to another node.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.queue.QueueExample</pre>
 */
public final class QueueExample {
    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final Duration WAIT = Duration.ofSeconds(60);

    private QueueExample() {}

    public static void main(String[] args) throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, QueueExample::addRecipes)) {
            mails(cluster.get(3)).offer("welcome ada").get();
            System.out.println("node 3 offers \"welcome ada\"");

            Delivery<String> first =
                    mails(cluster.get(1)).takeBlocking(LEASE, WAIT).orElseThrow();
            System.out.println("node 1 takes \"" + first.value() + "\", attempt " + first.attempt());

            // The message returns when the node's session ends, long before the delivery's lease would.
            System.out.println("killing node 1 before it acknowledges the message");
            cluster.kill(1);

            WorkQueue<String> mails = mails(cluster.get(2));
            Delivery<String> second = mails.takeBlocking(LEASE, WAIT).orElseThrow();
            System.out.println("node 2 takes \"" + second.value() + "\", attempt " + second.attempt());
            if (second.ack().get()) {
                System.out.println("node 2 acknowledges it, which removes it from the queue");
            }
        }
    }

    private static WorkQueue<String> mails(Coordination zab) {
        return zab.queue("mails", Codec.strings());
    }

    /** Adds the recipes to one node. A service calls the same {@code mount} on the builder of its own node. */
    private static Coordination addRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        builder.mount(zab.mount());
        return zab;
    }
}
