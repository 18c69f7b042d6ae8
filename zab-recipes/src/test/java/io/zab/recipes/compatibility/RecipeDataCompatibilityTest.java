package io.zab.recipes.compatibility;

import static io.zab.recipes.compatibility.RecipeFixture.EXPIRING;
import static io.zab.recipes.compatibility.RecipeFixture.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.NotAppliedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.queue.Traced;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkGroup;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the data directories and backups that released versions wrote with {@link RecipeFixtureWriter}. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RecipeDataCompatibilityTest {
    private static final Path FIXTURES = Path.of("../compatibility/recipes");
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    @TempDir
    private Path root;

    static List<Path> baselineFixtures() throws IOException {
        return fixtures(true);
    }

    static List<Path> olderFixtures() throws IOException {
        return fixtures(false);
    }

    private static List<Path> fixtures(boolean ofBaseline) throws IOException {
        List<String> baseline = Files.readAllLines(FIXTURES.resolveSibling("baseline.properties"));
        try (Stream<Path> files = Files.walk(FIXTURES)) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .filter(file ->
                            baseline.contains("version=" + file.getParent().getFileName()) == ofBaseline)
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("olderFixtures")
    @Tag("long")
    void everyRecipeKeepsTheStateOfAnOlderRelease(Path fixture) throws IOException {
        everyRecipeKeepsItsStateAndPendingTimersFire(fixture);
    }

    @ParameterizedTest
    @MethodSource("baselineFixtures")
    @Tag("integration")
    void everyRecipeKeepsItsStateAndPendingTimersFire(Path fixture) throws IOException {
        unzip(fixture);
        List<String> written = Files.readAllLines(root.resolve(RecipeFixture.STATE));

        try (TestCluster<Coordination> cluster = open()) {
            for (int id : cluster.ids()) {
                assertThat(cluster.node(id).status().quarantine())
                        .as("quarantine of node %d", id)
                        .isNull();
                assertThat(RecipeFixture.describe(cluster.get(id)))
                        .as("state of node %d", id)
                        .containsExactlyElementsOf(written);
            }
            Coordination zab = cluster.get(1);
            if (Engine.of(zab).process().gate().isHeld()) {
                finishTheUpgradeOfOlderData(cluster);
            }
            assertStoredValuesAreUsed(zab);
            assertShortTimersFire(zab);
            if (!fixture.getParent().endsWith("0.2.0")) {
                assertVersion2StateIsKept(cluster, fixture.getParent().endsWith("0.4.0"));
            }
            if (Files.exists(root.resolve(Version3Fixture.STATE))) {
                assertVersion3StateIsKept(cluster);
            }
            if (Files.exists(root.resolve(Version4Fixture.STATE))) {
                assertVersion4StateIsKept(cluster);
            }
            if (Files.exists(root.resolve(Version5Fixture.STATE))) {
                assertVersion5StateIsKept(cluster);
            }
            if (Files.exists(root.resolve(Version6Fixture.LEASE))) {
                assertVersion6StateIsKept(zab);
            }
            if (Files.exists(root.resolve(Version8Fixture.STATE))) {
                assertVersion8StateIsKept(cluster);
            }
            if (Files.exists(root.resolve(Version9Fixture.STATE))) {
                assertVersion9StateIsKept(cluster);
            }

            cluster.node(1).admin().finishUpgrade(DEADLINE).join();

            // The long timers have not fired with the short ones, or with the upgrade.
            assertThat(RecipeFixture.jobs(zab).stats().join().delayed()).isOne();
            assertThat(zab.lock("lock").tryAcquire(Duration.ZERO).join()).isEmpty();
        }
    }

    private TestCluster<Coordination> open() {
        Path backup = root.resolve(RecipeFixture.BACKUP);
        boolean restored = Files.exists(backup);
        if (restored) {
            Backups.restore(backup, RecipeFixture.dataDir(root, 1), "fixture", 1, Backups.verify(backup), EPOCH_ABOVE);
        }
        // The fixture's leases must end under the version that granted them, so no activation may overtake them.
        return TestCluster.start(
                restored ? 1 : 3,
                (id, builder) -> RecipeFixture.mount(
                        builder.holdUpgrades(true), RecipeFixture.dataDir(root, id), RecipeFixture.options()));
    }

    /** Queues serve such data only after that. The fixture's short leases first end under the rules that granted them. */
    private static void finishTheUpgradeOfOlderData(TestCluster<Coordination> cluster) {
        Coordination zab = cluster.get(1);
        assertThatThrownBy(() -> take(RecipeFixture.jobs(zab)))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("zab finish-upgrade");
        for (WorkQueue<String> queue : List.of(RecipeFixture.expiringJobs(zab), Version2Fixture.expiringMails(zab))) {
            cluster.await("the short leases end", () -> queue.stats().join().leased() == 0);
        }
        cluster.node(1).admin().finishUpgrade(DEADLINE).join();
    }

    /** Checks the state that no read shows. */
    private static void assertStoredValuesAreUsed(Coordination zab) {
        assertThat(take(RecipeFixture.jobs(zab))).isEqualTo("urgent, attempt 1");
        assertThat(take(RecipeFixture.jobs(zab))).isEqualTo("ordinary, attempt 1");

        zab.latch("ready", 3).countDown("first").join();
        assertThat(zab.latch("ready", 3).remaining().join()).isEqualTo(2);

        assertThatThrownBy(() -> zab.barrier("round", 5).arrive(Duration.ZERO).join())
                .hasCauseInstanceOf(NameConflictException.class);
        assertThatThrownBy(() ->
                        zab.semaphore("permits", 5).tryAcquire(1, Duration.ZERO).join())
                .hasCauseInstanceOf(NameConflictException.class);
    }

    private static void assertShortTimersFire(Coordination zab) {
        WorkQueue<String> jobs = RecipeFixture.expiringJobs(zab);
        assertThat(List.of(take(jobs), take(jobs)))
                .containsExactlyInAnyOrder("leased, attempt 2", "delayed, attempt 1");
        assertThat(zab.lock(EXPIRING + "suspected").tryAcquire(DEADLINE).join()).isPresent();
        assertThat(zab.lock(EXPIRING + "live").tryAcquire(DEADLINE).join()).isPresent();
        assertThat(zab.config().get(EXPIRING + "key").join()).isEmpty();
    }

    private void assertVersion2StateIsKept(TestCluster<Coordination> cluster, boolean version3) throws IOException {
        for (int id : cluster.ids()) {
            assertThat(Version2Fixture.describe(cluster.get(id)))
                    .as("state of node %d", id)
                    .containsExactlyElementsOf(Files.readAllLines(root.resolve(Version2Fixture.STATE)));
        }
        Coordination zab = cluster.get(1);

        WorkGroup tenants = Version2Fixture.tenants(zab);
        CompletableFuture<String> stranger = new CompletableFuture<>();
        CompletableFuture<String> returned = new CompletableFuture<>();
        tenants.join("pod-2", 1, RecipeFixture.reportingTo(stranger)).joined().join();
        tenants.join("pod-0", 1, RecipeFixture.reportingTo(returned));
        assertThat(returned).succeedsWithin(DEADLINE).isEqualTo("tenant");
        assertThat(stranger).isNotDone();

        Version2Fixture.trigger(cluster, "failed", _ -> {});
        cluster.await(
                "the job runs again",
                () -> Version2Fixture.status(zab, "failed").lastSuccessTime().isPresent());

        WorkQueue<String> mails = Version2Fixture.expiringMails(zab);
        if (version3) {
            // Version 3 retries after a crash, unless the lease expires before the taker's restart is known.
            cluster.await("the lease ends", () -> mails.stats().join().leased() == 0);
            if (mails.stats().join().dead() == 0) {
                assertThat(take(mails)).isEqualTo("last attempt, attempt 2");
            }
        } else {
            cluster.await(
                    "the take's attempt limit applies",
                    () -> mails.stats().join().dead() == 1);
        }
        cluster.await("the key is forgotten", () -> {
            Version2Fixture.offerOnce(mails, "forgotten", LONG);
            return mails.stats().join().ready() == 1;
        });
    }

    private void assertVersion3StateIsKept(TestCluster<Coordination> cluster) throws IOException {
        for (int id : cluster.ids()) {
            assertThat(Version3Fixture.describe(cluster.get(id)))
                    .as("state of node %d", id)
                    .containsExactlyElementsOf(Files.readAllLines(root.resolve(Version3Fixture.STATE)));
        }
        assertThat(take(Version3Fixture.reminders(cluster.get(1)))).isEqualTo("due, attempt 1");
    }

    private void assertVersion4StateIsKept(TestCluster<Coordination> cluster) throws IOException {
        for (int id : cluster.ids()) {
            assertThat(Version4Fixture.describe(cluster.get(id)))
                    .as("state of node %d", id)
                    .containsExactlyElementsOf(Files.readAllLines(root.resolve(Version4Fixture.STATE)));
        }
        Coordination zab = cluster.get(1);
        assertThat(take(Version4Fixture.payments(zab))).isEqualTo("failed once, attempt 2");

        // The job's owner had only a default name, so another application takes the job over.
        CompletableFuture<Void> ran = new CompletableFuture<>();
        Version2Fixture.trigger(cluster, Version4Fixture.LAPSING_JOB, _ -> ran.complete(null));
        assertThat(ran).succeedsWithin(DEADLINE);
    }

    private void assertVersion5StateIsKept(TestCluster<Coordination> cluster) throws IOException {
        for (int id : cluster.ids()) {
            assertThat(Version5Fixture.describe(cluster.get(id)))
                    .as("state of node %d", id)
                    .containsExactlyElementsOf(Files.readAllLines(root.resolve(Version5Fixture.STATE)));
        }
        WorkQueue<String> invoices = Version5Fixture.invoices(cluster.get(1));
        Traced traced = (Traced) invoices.take(LONG, DEADLINE).join().orElseThrow();
        assertThat(traced.trace()).isEqualTo(Version5Fixture.TRACE);

        assertThat(invoices.rescheduleByKey("retried", Duration.ZERO).join()).isTrue();
        assertThat(take(invoices)).isEqualTo("failed once, attempt 2");
        assertThat(invoices.cancelByKey("moved").join()).isTrue();
        for (String key : List.of("released", "cancelled")) {
            invoices.offer("again " + key, Version5Fixture.keyed(key)).join();
            assertThat(take(invoices)).isEqualTo("again " + key + ", attempt 1");
        }
    }

    private void assertVersion6StateIsKept(Coordination zab) throws IOException {
        WorkQueue<String> purged = Version6Fixture.purged(zab);
        assertThat(purged.stats().join().leased()).isOne();
        Version6Fixture.failPurgedMessage(zab, root);
        assertThat(purged.stats().join()).isEqualTo(new QueueStats(0, 0, 0, 0, 0));

        Version6Fixture.raiseQuota(zab); // Otherwise the memory of a take evicts the other trace.
        for (String trace : List.of(Version5Fixture.TRACE, "")) {
            Traced message = (Traced)
                    Version6Fixture.traced(zab).take(LONG, DEADLINE).join().orElseThrow();
            assertThat(message.trace()).isEqualTo(trace);
        }
    }

    private void assertVersion8StateIsKept(TestCluster<Coordination> cluster) throws IOException {
        for (int id : cluster.ids()) {
            assertThat(Version8Fixture.describe(cluster.get(id)))
                    .as("state of node %d", id)
                    .containsExactlyElementsOf(Files.readAllLines(root.resolve(Version8Fixture.STATE)));
        }
        FencedLock lock = cluster.get(1).lock(Version8Fixture.LINGERING);
        assertThat(lock.tryAcquire(Duration.ZERO).join()).isEmpty();
        assertThat(lock.forceReleaseNow(lock.holders().join().getFirst().token())
                        .join())
                .isTrue();
        assertThat(lock.tryAcquire(DEADLINE).join()).isPresent();
    }

    private void assertVersion9StateIsKept(TestCluster<Coordination> cluster) throws IOException {
        for (int id : cluster.ids()) {
            assertThat(Version9Fixture.describe(cluster.get(id)))
                    .as("state of node %d", id)
                    .containsExactlyElementsOf(Files.readAllLines(root.resolve(Version9Fixture.STATE)));
        }
        Coordination zab = cluster.get(1);
        assertThat(zab.lock(Version9Fixture.FORCED_ONCE)
                        .tryAcquire(Duration.ZERO)
                        .join())
                .isEmpty();
        assertThat(zab.lock(Version9Fixture.FORCED_TWICE).tryAcquire(DEADLINE).join())
                .isPresent();
    }

    private static String take(WorkQueue<String> queue) {
        Delivery<String> delivery = queue.take(LONG, DEADLINE).join().orElseThrow();
        return delivery.value() + ", attempt " + delivery.attempt();
    }

    private void unzip(Path fixture) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(fixture))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = root.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(zip, target);
                }
            }
        }
    }
}
