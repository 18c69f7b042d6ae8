package io.zab.recipes.compatibility;

import static io.zab.recipes.compatibility.RecipeFixture.EXPIRING;
import static io.zab.recipes.compatibility.RecipeFixture.LONG;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The part of a recipe fixture that needs version 3 of the mount. All of it is in a namespace.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored
 * in the fixtures and must not change.
 */
final class Version3Fixture {
    /** The file with the writer's {@link #describe description}. The fixtures of 0.2.0 and 0.3.0 lack it. */
    static final String STATE = "state-3.txt";

    private static final String NAMESPACE = "shop";

    private Version3Fixture() {}

    static WorkQueue<String> reminders(Coordination zab) {
        return zab.inNamespace(NAMESPACE).queue(EXPIRING + "reminders", Codec.strings());
    }

    private static WorkQueue<String> orders(Coordination shop) {
        return shop.queue("orders", Codec.strings(), QueueOptions.defaults().maxAttempts(1));
    }

    static void write(TestCluster<Coordination> cluster) {
        Coordination shop = cluster.get(1).inNamespace(NAMESPACE);
        orders(shop).offerAt("later", Instant.parse("3000-01-01T00:00:00Z")).join();
        orders(shop).offer("declined").join();
        orders(shop)
                .take(LONG, LONG)
                .join()
                .orElseThrow()
                .nack(Duration.ZERO, "card declined")
                .join();

        // These names also exist without a namespace.
        shop.counter("ids").addAndGet(7).join();
        shop.lock("lock").acquire().join();
        shop.config().put("app/limit", new byte[] {9}).join();

        shop.job("sweep", Schedule.fixedDelay(LONG), JobOptions.defaults().initialDelay(LONG))
                .run(_ -> {});
        cluster.await(() -> shop.jobControl("sweep").status().join().isPresent());
    }

    /** Describes the state that does not expire soon. It writes nothing. */
    static List<String> describe(Coordination zab) {
        Coordination shop = zab.inNamespace(NAMESPACE);
        var dead = orders(shop).deadLetters(0, 10).join().get(0);
        return List.of(
                "queue " + orders(shop).stats().join(),
                "dead letter " + List.of(dead.value(), dead.attempts(), dead.crashes(), dead.cause()),
                "counter " + shop.counter("ids").get().join(),
                "lock " + shop.lock("lock").holders().join(),
                "key " + shop.config().get("app/limit").join().orElseThrow().value()[0],
                "job " + Version2Fixture.status(shop, "sweep").schedule());
    }
}
