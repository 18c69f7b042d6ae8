package io.zab.examples.lock;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;

/**
 * A lock moves on when its holder's node fails, and the fencing token keeps the old holder out.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.lock.LockExample</pre>
 */
public final class LockExample {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private LockExample() {}

    public static void main(String[] args) throws Exception {
        Ledger ledger = new Ledger();
        try (TestCluster<Coordination> cluster = TestCluster.start(3, LockExample::addRecipes)) {
            Hold first = cluster.get(1).lock("billing").tryAcquireBlocking(WAIT).orElseThrow();
            System.out.println("node 1 holds the lock");
            ledger.write("invoice 17", first.token());

            System.out.println("killing node 1; node 2 waits until its lease has ended");
            cluster.kill(1);

            try (Hold second =
                    cluster.get(2).lock("billing").tryAcquireBlocking(WAIT).orElseThrow()) {
                System.out.println("node 2 holds the lock");
                ledger.write("invoice 18", second.token());

                System.out.println("a delayed write of node 1 arrives");
                ledger.write("invoice 19", first.token());
            }
        }
    }

    /** Adds the recipes to one node. A service calls the same {@code mount} on the builder of its own node. */
    private static Coordination addRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        builder.mount(zab.mount());
        return zab;
    }

    /** Stands for the resource that the lock protects, such as a database. */
    private static final class Ledger {
        private long highestToken;

        synchronized void write(String entry, long token) {
            if (token < highestToken) {
                System.out.println("  ledger rejects " + entry + " with the older token " + token);
                return;
            }
            highestToken = token;
            System.out.println("  ledger accepts " + entry + " with token " + token);
        }
    }
}
