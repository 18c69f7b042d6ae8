package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Zxid;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkHandler;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every recipe in a cluster that is restored from a backup or a salvaged directory. */
@Timeout(180)
@Tag("integration")
class RestoredRecipesTest {
    private static final Duration LONG = Duration.ofHours(1);
    /** Outlasts a two-second stall of the machine. The restored clusters wait for it to run out. */
    private static final Duration SHORT_LEASE = Duration.ofSeconds(4);
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    @TempDir
    Path root;

    private TestCluster<Coordination> start(String directory, Duration lease) {
        return TestCluster.start(1, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(lease));
            builder.cluster(directory)
                    .storage(Storage.directory(root.resolve(directory)))
                    .timeouts(Timeouts.defaults())
                    .proposeTimeout(LONG)
                    .mount(zab.mount());
            return zab;
        });
    }

    private static WorkQueue<String> queue(Coordination zab) {
        return zab.queue("jobs", Codec.strings());
    }

    /** Joins the work group, and completes with the token of the first item. */
    private static CompletableFuture<Long> work(Coordination zab) {
        CompletableFuture<Long> token = new CompletableFuture<>();
        zab.workGroup("shards").join(1, new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {
                token.complete(hold.token());
            }

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        });
        return token;
    }

    /** Takes one hold of each kind, and returns their tokens, a barrier's generation and a revision. */
    private static List<Long> takeEverything(Coordination zab) {
        var other = zab.barrier("round", 2).arrive(LONG);
        return List.of(
                zab.lock("lock").acquire().join().token(),
                zab.readWriteLock("rw").write().acquire().join().token(),
                zab.semaphore("permits", 2).acquire(2).join().token(),
                zab.election("election").campaign().join().token(),
                queue(zab).take(LONG, LONG).join().orElseThrow().token(),
                work(zab).join(),
                zab.barrier("round", 2).arrive(LONG).join().orElseThrow(),
                other.join().orElseThrow(),
                zab.config().put("revision", new byte[0]).join());
    }

    private static void fill(Coordination zab) {
        zab.counter("ids").addAndGet(42).join();
        zab.latch("ready", 3).countDown("a").join();
        zab.config().put("key", new byte[] {1}).join();
        zab.config().put("key", new byte[] {2}).join();
        queue(zab).offer("first").join();
        queue(zab).offer("later", 0, LONG).join();
        zab.workGroup("shards").put("shard", 1).join();
    }

    private static List<Object> describe(Coordination zab) {
        Overview overview = zab.overview();
        List<Assignment> items = zab.workGroup("shards").assignment().join();
        QueueStats messages = queue(zab).stats().join();
        return List.of(
                zab.counter("ids").get().join(),
                zab.latch("ready", 3).remaining().join(),
                zab.config().history("key").join().stream()
                        .map(entry -> List.of(entry.revision(), entry.value()[0], entry.time()))
                        .toList(),
                messages,
                items,
                zab.election("election").leader().join(),
                overview.locks().stream()
                        .map(lock -> List.of(lock.name(), lock.kind(), lock.holders()))
                        .toList());
    }

    /** The lease is so long that the old session outlasts the test. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoredStateEqualsTheSource(boolean salvaged) {
        Path file = root.resolve("backup");
        List<Object> source;
        try (TestCluster<Coordination> old = start("old", LONG)) {
            fill(old.get(1));
            takeEverything(old.get(1));
            source = describe(old.get(1));
            if (!salvaged) {
                old.node(1).admin().backup(file, LONG).join();
            }
            old.kill(1);
        }
        if (salvaged) {
            Backups.salvage(
                    root.resolve("old"), null, List.of(Coordination.create().mount()), file);
        }
        Backups.restore(file, root.resolve("new"), "new", 1, Backups.verify(file), EPOCH_ABOVE);

        try (TestCluster<Coordination> restored = start("new", LONG)) {
            assertThat(describe(restored.get(1))).isEqualTo(source);
        }
    }

    @Test
    void oldSessionEndsAndAllNewTokensAreHigherAlsoAfterASecondRestore() {
        Path file = root.resolve("backup");
        Zxid zxid;
        Zxid highest;
        try (TestCluster<Coordination> old = start("old", SHORT_LEASE)) {
            Coordination zab = old.get(1);
            fill(zab);
            takeEverything(zab);
            zab.config().register("instance", new byte[0]);
            old.await(() -> zab.config().get("instance").join().isPresent());
            zxid = old.node(1).admin().backup(file, LONG).join();
            old.restart(1);
            highest = new Zxid(old.get(1).lock("other").acquire().join().token());
        }
        for (String directory : List.of("first", "second")) {
            Backups.restore(file, root.resolve(directory), directory, 1, zxid, Math.max(EPOCH_ABOVE, highest.epoch()));
            try (TestCluster<Coordination> restored = start(directory, LONG)) {
                Coordination zab = restored.get(1);
                long earlier = highest.value();

                assertThat(takeEverything(zab)).allMatch(token -> token > earlier);

                assertThat(zab.config().get("instance").join()).isEmpty();
                highest = restored.node(1).readBarrier().join();
            }
        }
    }

    /** Resumes a watch, and returns what it is told first. */
    private static String firstCall(Coordination zab, long afterRevision) {
        CompletableFuture<String> call = new CompletableFuture<>();
        Watch watch = zab.config().watch("", afterRevision, new Watcher() {
            @Override
            public void onReset(List<Entry> entries) {
                call.complete("reset " + entries.stream().map(Entry::key).toList());
            }

            @Override
            public void onChanges(List<Change> changes) {
                call.complete("change " + changes.get(0).key());
            }
        });
        try (watch) {
            return call.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    @Test
    void watchThatResumesAtALostRevisionIsReset() {
        Path file = root.resolve("backup");
        long kept;
        long lost;
        long lostInALaterEpoch;
        try (TestCluster<Coordination> old = start("old", LONG)) {
            old.get(1).counter("ids").addAndGet(1).join();
            long beforeAnElection = old.node(1).readBarrier().join().value();
            old.restart(1);
            kept = old.get(1).config().put("kept", new byte[0]).join();
            assertThat(firstCall(old.get(1), beforeAnElection)).isEqualTo("change kept");
            old.node(1).admin().backup(file, LONG).join();
            lost = old.get(1).config().put("lost", new byte[0]).join();
            old.restart(1);
            lostInALaterEpoch = old.get(1).config().put("lost", new byte[0]).join();
        }
        Backups.restore(file, root.resolve("new"), "new", 1, Backups.verify(file), EPOCH_ABOVE);

        try (TestCluster<Coordination> restored = start("new", LONG)) {
            Coordination zab = restored.get(1);
            zab.counter("ids").addAndGet(1).join();
            long afterTheRestore = restored.node(1).readBarrier().join().value();
            assertThat(firstCall(zab, lost)).isEqualTo("reset [kept]");
            zab.config().put("new", new byte[0]).join();

            assertThat(firstCall(zab, lost)).isEqualTo("reset [kept, new]");
            assertThat(firstCall(zab, lostInALaterEpoch)).isEqualTo("reset [kept, new]");
            assertThat(firstCall(zab, 0)).isEqualTo("change kept");
            assertThat(firstCall(zab, kept)).isEqualTo("change new");
            assertThat(firstCall(zab, afterTheRestore)).isEqualTo("change new");
        }
    }
}
