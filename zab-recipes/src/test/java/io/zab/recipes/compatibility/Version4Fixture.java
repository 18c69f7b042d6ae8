package io.zab.recipes.compatibility;

import static io.zab.recipes.compatibility.RecipeFixture.LONG;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.Setting;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;

/**
 * The part of a recipe fixture that needs version 4 of the mount. The nodes add their heaps and descriptions themselves.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored
 * in the fixtures and must not change.
 */
final class Version4Fixture {
    /** The file with the writer's {@link #describe description}. The fixtures before 0.5.0 lack it. */
    static final String STATE = "state-4.txt";

    /** A job of node 3, whose application has only a default name. */
    static final String LAPSING_JOB = "lapsing";

    private Version4Fixture() {}

    static WorkQueue<String> payments(Coordination zab) {
        return zab.queue("payments", Codec.strings(), QueueOptions.defaults().maxAttempts(2));
    }

    private static WorkQueue<String> imports(Coordination zab) {
        return zab.queue(
                "imports",
                Codec.strings(),
                QueueOptions.defaults().maxAttempts(1).countCrashes(false));
    }

    static void write(TestCluster<Coordination> cluster) {
        Coordination zab = cluster.get(1);
        payments(zab).offer("dead").join();
        fail(payments(zab), "first failure");
        fail(payments(zab), "second failure");
        payments(zab).offer("leased").join();
        payments(zab).take(LONG, LONG).join();
        payments(zab).offer("failed once").join();
        fail(payments(zab), "first failure");

        imports(zab).offer("leased").join();
        imports(zab).take(LONG, LONG).join();

        zab.config().put("port", new byte[] {1}).join();
        Setting<Long> rejected = zab.config().setting("port", Codec.longs(), 80L);
        cluster.await(() -> rejected.error().isPresent());

        cluster.get(3).job(LAPSING_JOB, Version2Fixture.RARELY).run(_ -> {});
        cluster.await(() -> zab.jobControl(LAPSING_JOB).status().join().isPresent());
    }

    private static void fail(WorkQueue<String> queue, String cause) {
        queue.take(LONG, LONG).join().orElseThrow().nack(Duration.ZERO, cause).join();
    }

    /** Describes the state that does not expire soon. It writes nothing. */
    static List<String> describe(Coordination zab) {
        var dead = payments(zab).deadLetters(0, 10).join().get(0);
        return List.of(
                "payments " + payments(zab).stats().join(),
                "dead letter " + List.of(dead.value(), dead.attempts(), dead.crashes(), dead.cause()),
                "imports " + imports(zab).stats().join(),
                "job " + Version2Fixture.status(zab, LAPSING_JOB).schedule());
    }
}
