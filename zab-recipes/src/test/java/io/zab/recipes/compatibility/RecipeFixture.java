package io.zab.recipes.compatibility;

import io.zab.Codec;
import io.zab.Storage;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.Overview;
import io.zab.recipes.config.Entry;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What the writer and the reader of a recipe fixture share.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored
 * in the fixtures and must not change.
 */
final class RecipeFixture {
    /** The file with the writer's {@link #describe description} of its state. */
    static final String STATE = "state.txt";

    /** The file that a fixture has instead of data directories if it is a backup. */
    static final String BACKUP = "cluster.backup";

    /** A lease or delay that outlasts every test. */
    static final Duration LONG = Duration.ofHours(1);

    /** Starts the names of state that a timer changes soon after the fixture is opened. */
    static final String EXPIRING = "expiring-";

    private RecipeFixture() {}

    static Path dataDir(Path root, int id) {
        return root.resolve("node-" + id);
    }

    static CoordinationOptions options() {
        return CoordinationOptions.defaults().lease(LONG).application("fixture");
    }

    static Coordination mount(ZabNodeBuilder builder, Path dataDir, CoordinationOptions options) {
        Coordination zab = Coordination.create(options);
        builder.cluster("fixture").storage(Storage.directory(dataDir)).mount(zab.mount());
        return zab;
    }

    static WorkQueue<String> jobs(Coordination zab) {
        return zab.queue("jobs", Codec.strings(), QueueOptions.defaults().maxAttempts(1));
    }

    static WorkQueue<String> expiringJobs(Coordination zab) {
        return zab.queue(EXPIRING + "jobs", Codec.strings());
    }

    /** Returns a handler that reports the first item that it starts. */
    static WorkHandler reportingTo(CompletableFuture<String> started) {
        return new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {
                started.complete(item);
            }

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    /** Describes the state that does not expire soon. It writes nothing. */
    static List<String> describe(Coordination zab) {
        List<String> lines = new ArrayList<>();
        lines.add("counter " + zab.counter("ids").get().join());
        lines.add("latch " + zab.latch("ready", 3).remaining().join());
        zab.election("election")
                .leader()
                .join()
                .ifPresent(leader -> lines.add("leader " + leader.peer().value() + " " + leader.token()));
        lines.add("queue " + jobs(zab).stats().join());
        jobs(zab)
                .deadLetters(0, 10)
                .join()
                .forEach(dead -> lines.add("dead letter " + dead.id() + " " + dead.attempts() + " " + dead.value()));
        zab.workGroup("shards").assignment().join().forEach(item -> lines.add("item " + item));
        zab.config().list("app/", "", 100).join().forEach(entry -> lines.add("key " + describe(entry)));
        zab.config().history("app/limit").join().forEach(entry -> lines.add("version " + describe(entry)));
        // The overview is local, so it follows the linearizable reads.
        for (Overview.Lock lock : zab.overview().locks()) {
            if (!lock.name().startsWith(EXPIRING)) {
                lines.add(
                        lock.kind() + " " + lock.name() + " holders " + lock.holders() + " waiters " + lock.waiters());
            }
        }
        return lines;
    }

    private static String describe(Entry entry) {
        return entry.key() + " " + Arrays.toString(entry.value()) + " " + entry.revision() + " "
                + entry.author().value() + " " + entry.time() + (entry.isEphemeral() ? " ephemeral" : "");
    }
}
