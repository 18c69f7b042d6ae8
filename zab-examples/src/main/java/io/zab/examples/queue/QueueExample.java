package io.zab.examples.queue;

import io.zab.Codec;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.queue.QueueConsumer;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A consumer's node fails before it acknowledges a message, so the queue delivers the message to another node.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.queue.QueueExample</pre>
 */
public final class QueueExample {
    private QueueExample() {}

    public static void main(String[] args) throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, QueueExample::addRecipes)) {
            mails(cluster.get(3)).offer("welcome ada").get();
            System.out.println("node 3 offers \"welcome ada\"");

            CountDownLatch taken = new CountDownLatch(1);
            mails(cluster.get(1)).consume(1, mail -> {
                System.out.println("node 1 takes \"" + mail.value() + "\", attempt " + mail.attempt());
                taken.countDown();
                Thread.sleep(Duration.ofHours(1)); // Slow work. The consumer extends its lease meanwhile.
            });
            await(taken);

            // The message returns when the node's session ends, long before the delivery's lease would.
            System.out.println("killing node 1 before it acknowledges the message");
            cluster.kill(1);

            CountDownLatch handled = new CountDownLatch(1);
            QueueConsumer consumer = mails(cluster.get(2)).consume(1, mail -> {
                System.out.println("node 2 takes \"" + mail.value() + "\", attempt " + mail.attempt());
                handled.countDown();
            });
            await(handled);
            consumer.close(); // Waits for the handler and its acknowledgement.
            if (mails(cluster.get(2)).stats().get().bytes() == 0) {
                System.out.println("node 2 acknowledges it, which removes it from the queue");
            }
        }
    }

    private static void await(CountDownLatch event) throws InterruptedException, TimeoutException {
        if (!event.await(1, TimeUnit.MINUTES)) {
            throw new TimeoutException("No message arrived within a minute");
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
