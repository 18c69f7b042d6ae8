package io.zab.recipes.compatibility;

import static io.zab.recipes.compatibility.RecipeFixture.EXPIRING;
import static io.zab.recipes.compatibility.RecipeFixture.LONG;

import io.zab.MetricsListener;
import io.zab.Timeouts;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import io.zab.storage.Inspection;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Writes one fixture with state of every recipe. {@code compatibility/update-baseline.sh} runs it on a released
 * version.
 *
 * <p>Node 1 has the holds, node 2 the waiting requests, and node 3 the sessions that expire. The nodes are killed at
 * the end, because closing them would end their sessions.
 */
public final class RecipeFixtureWriter {
    private static final Duration SHORT = Duration.ofSeconds(3);
    private static final int SNAPSHOT_EVERY = 500;

    private final Path root;
    private final TestCluster<Coordination> cluster;

    private RecipeFixtureWriter(Path root) {
        this.root = root;
        this.cluster = TestCluster.start(3, (id, builder) -> {
            builder.timeouts(Timeouts.defaults())
                    .snapshotEvery(SNAPSHOT_EVERY, 1L << 28)
                    .segmentBytes(64 * 1024);
            CoordinationOptions options = id == 3
                    ? CoordinationOptions.defaults().lease(SHORT).defaultApplication("former")
                    : RecipeFixture.options();
            return RecipeFixture.mount(builder, RecipeFixture.dataDir(root, id), options);
        });
    }

    /** Takes the name of the fixture, the directory to write it to, and a scratch directory. */
    public static void main(String[] args) throws IOException {
        Path out = Files.createDirectories(Path.of(args[1]));
        RecipeFixtureWriter writer = new RecipeFixtureWriter(args[0].equals("backup") ? Path.of(args[2]) : out);
        try (var _ = writer.cluster) {
            switch (args[0]) {
                case "snapshot" -> writer.writeSnapshot(out);
                case "log-tail" -> writer.writeLogTail(out);
                case "backup" -> writer.writeBackup(out);
                default -> throw new IllegalArgumentException("Unknown fixture: " + args[0]);
            }
        }
    }

    /** All state is in the snapshot. */
    private void writeSnapshot(Path out) throws IOException {
        fill(out);
        Zxid filled = cluster.node(1).readBarrier().join();
        forceSnapshot();
        kill();
        for (int id : cluster.ids()) {
            require(!base(id).isBefore(filled), "The snapshot of node " + id + " lacks some of the state");
        }
    }

    /** All state is in the log records that follow a snapshot. */
    private void writeLogTail(Path out) throws IOException {
        forceSnapshot();
        Zxid empty = cluster.node(1).readBarrier().join();
        fill(out);
        kill();
        for (int id : cluster.ids()) {
            require(!empty.isBefore(base(id)), "The snapshot of node " + id + " holds some of the state");
        }
    }

    private void writeBackup(Path out) throws IOException {
        fill(out);
        cluster.node(1).admin().backup(out.resolve(RecipeFixture.BACKUP), LONG).join();
        kill();
    }

    private void fill(Path out) throws IOException {
        writeValues(cluster.get(1));
        takeHolds(cluster.get(1));
        Version2Fixture.write(cluster);
        Version3Fixture.write(cluster);
        Version4Fixture.write(cluster);
        Version5Fixture.write(cluster.get(1));
        Version6Fixture.write(cluster.get(1), out);
        Version8Fixture.write(cluster.get(1));
        Version9Fixture.write(cluster.get(1));
        queueWaiters(cluster.get(2));
        Files.write(out.resolve(Version9Fixture.STATE), Version9Fixture.describe(cluster.get(1)));
        Files.write(out.resolve(Version8Fixture.STATE), Version8Fixture.describe(cluster.get(1)));
        Files.write(out.resolve(Version5Fixture.STATE), Version5Fixture.describe(cluster.get(1)));
        Files.write(out.resolve(Version4Fixture.STATE), Version4Fixture.describe(cluster.get(1)));
        Files.write(out.resolve(Version3Fixture.STATE), Version3Fixture.describe(cluster.get(1)));
        Files.write(out.resolve(Version2Fixture.STATE), Version2Fixture.describe(cluster.get(1)));
        startShortTimers();
        Version2Fixture.startShortTimers(cluster.get(1), SHORT);
        Version3Fixture.reminders(cluster.get(1))
                .offerAt("due", Instant.now().plus(SHORT))
                .join();
        Files.write(out.resolve(RecipeFixture.STATE), RecipeFixture.describe(cluster.get(1)));
    }

    private static void writeValues(Coordination zab) {
        zab.counter("ids").addAndGet(42).join();
        zab.latch("ready", 3).countDown("first").join();

        long first = zab.config().put("app/limit", new byte[] {1}).join();
        long second = zab.config().put("app/limit", new byte[] {2}).join();
        zab.config().rollback("app/limit", first, second).join();
        zab.config().put("app/deleted", new byte[] {3}).join();
        zab.config().delete("app/deleted").join();

        WorkQueue<String> jobs = RecipeFixture.jobs(zab);
        jobs.offer("acknowledged").join();
        jobs.take(LONG, LONG).join().orElseThrow().ack().join();
        jobs.offer("dead").join();
        jobs.take(LONG, LONG).join().orElseThrow().nack(Duration.ZERO).join();
        jobs.offer("leased").join();
        require(jobs.take(LONG, LONG).join().isPresent(), "No message was delivered");
        jobs.offer("delayed", 9, LONG).join();
        jobs.offer("ordinary").join();
        jobs.offer("urgent", 5, Duration.ZERO).join();
    }

    private static void takeHolds(Coordination zab) {
        zab.lock("lock").acquire().join();
        zab.readWriteLock("rw").read().acquire().join();
        zab.semaphore("permits", 3).acquire(2).join();
        zab.election("election").campaign().join();
        zab.config().register("app/instance", new byte[] {4}).registered().join();

        CompletableFuture<String> started = new CompletableFuture<>();
        zab.workGroup("shards").put("shard", 2).join();
        zab.workGroup("shards").join(1, RecipeFixture.reportingTo(started));
        started.join();
    }

    private void queueWaiters(Coordination zab) {
        var _ = zab.barrier("round", 2).arrive(LONG);
        var _ = zab.lock("lock").tryAcquire(LONG);
        var _ = zab.readWriteLock("rw").write().acquire();
        var _ = zab.semaphore("permits", 3).acquire(2);
        var _ = zab.election("election").campaign();
        cluster.await(() -> zab.overview().locks().stream()
                        .filter(lock -> !lock.waiters().isEmpty())
                        .count()
                == 4);
    }

    private void startShortTimers() {
        cluster.get(3).lock(EXPIRING + "suspected").acquire().join();
        // The new session makes the cluster suspect the old one, which starts its timer.
        cluster.restart(3);
        cluster.awaitReady(3);
        cluster.get(3).lock(EXPIRING + "live").acquire().join();
        cluster.get(3)
                .config()
                .register(EXPIRING + "key", new byte[0])
                .registered()
                .join();

        WorkQueue<String> jobs = RecipeFixture.expiringJobs(cluster.get(1));
        jobs.offer("leased").join();
        require(jobs.take(SHORT, LONG).join().isPresent(), "No message was delivered");
        jobs.offer("delayed", 0, SHORT).join();
    }

    private void forceSnapshot() {
        Set<Integer> written = ConcurrentHashMap.newKeySet();
        for (int id : cluster.ids()) {
            cluster.node(id).addMetricsListener(new MetricsListener() {
                @Override
                public void onSnapshot(long nanos, Throwable failure) {
                    written.add(id);
                }
            });
        }
        Counter padding = cluster.get(1).counter("padding");
        cluster.await(() -> {
            Stream.generate(() -> padding.addAndGet(1))
                    .limit(SNAPSHOT_EVERY / 10)
                    .toList()
                    .forEach(CompletableFuture::join);
            return written.containsAll(cluster.ids());
        });
    }

    private void kill() {
        for (int id : cluster.ids()) {
            QueueStats jobs =
                    RecipeFixture.expiringJobs(cluster.get(id)).stats().join();
            long locks = cluster.get(id).overview().locks().stream()
                    .filter(lock ->
                            lock.name().startsWith(EXPIRING) && !lock.holders().isEmpty())
                    .count();
            require(jobs.delayed() == 1 && jobs.leased() == 1 && locks == 2, "A short timer has already fired");
        }
        cluster.ids().forEach(cluster::kill);
    }

    private Zxid base(int id) throws IOException {
        Inspection found = Inspection.of(RecipeFixture.dataDir(root, id));
        require(!found.snapshots().isEmpty(), "Node " + id + " has no snapshot");
        return found.snapshot();
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem + ". Run the script again on an idle machine");
        }
    }
}
