package io.zab.testkit.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Backups;
import io.zab.Replicated;
import io.zab.Since;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.Tag;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A release must keep the components of every version that was active, and may change those of any other. */
@org.junit.jupiter.api.Tag("integration")
@Timeout(180)
class ReplacedComponentTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    interface Forum {
        Map<Long, String> posts();
    }

    record First(Map<Long, String> posts) implements Forum {}

    record Banned(Map<Long, String> posts, @Since(2) Set<String> banned) implements Forum {}

    record Renamed(Map<Long, String> posts, @Since(2) Set<String> blocked) implements Forum {}

    record Admins(Map<Long, String> posts, @Since(3) Set<String> admins) implements Forum {}

    record Retyped(Map<Long, String> posts, @Since(2) Set<Long> banned) implements Forum {}

    record TwoSets(
            Map<Long, String> posts,
            @Since(2) Set<String> banned,
            @Since(2) Set<String> muted) implements Forum {}

    record BannedFlag(Map<Long, String> posts, Map<String, User> users) implements Forum {
        record User(String name, @Since(2) boolean banned) {}
    }

    record AdminFlag(Map<Long, String> posts, Map<String, User> users) implements Forum {
        record User(String name, @Since(3) boolean admin) {}
    }

    record NoFlag(
            Map<Long, String> posts,
            Map<String, User> users,
            @Since(3) Set<String> admins) implements Forum {
        record User(String name) {}
    }

    record BanRole(Map<Long, String> posts, Map<String, Role> roles) implements Forum {
        sealed interface Role {}

        @Tag(value = 1, since = 2)
        record Ban() implements Role {}
    }

    record AdminRole(Map<Long, String> posts, Map<String, Role> roles) implements Forum {
        sealed interface Role {}

        @Tag(value = 1, since = 3)
        record Admin() implements Role {}
    }

    @TempDir
    Path temp;

    private final Map<Integer, Class<? extends Record>> releases = new ConcurrentHashMap<>();
    private volatile Class<? extends Record> initial = First.class;
    private volatile boolean holds;

    static Stream<Arguments> misreadings() {
        return Stream.of(
                Arguments.of(Banned.class, Admins.class, "Admins.admins took the place of banned"),
                Arguments.of(Banned.class, Retyped.class, "changed from String to long"),
                Arguments.of(TwoSets.class, Banned.class, "Banned.muted was removed"),
                Arguments.of(BannedFlag.class, AdminFlag.class, "User.admin took the place of banned"),
                Arguments.of(BannedFlag.class, NoFlag.class, "User.banned was removed"),
                Arguments.of(BanRole.class, AdminRole.class, "Admin took tag 1, which belonged to Ban"));
    }

    @ParameterizedTest
    @MethodSource("misreadings")
    void changeOfAnActiveVersionIsRefusedFromTheLogASnapshotAndABackup(
            Class<? extends Record> before, Class<? extends Record> after, String change) throws IOException {
        initial = before;
        try (var cluster = start(1)) {
            post(cluster, 1);
            assertThatThrownBy(() -> deploy(cluster, 1, after))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("would misread", change);
            assertThatThrownBy(() -> load(temp.resolve("1"), after)).hasMessageContaining(change);

            deploy(cluster, 1, before);
            cluster.node(1).admin().takeSnapshot(WAIT).join();
            cluster.node(1).admin().backup(temp.resolve("backup"), WAIT).join();
            cluster.stop(1);
            Files.delete(temp.resolve("1/layout-1"));

            assertStops(cluster, 1, after, change);
            assertThatThrownBy(() -> load(temp.resolve("backup"), after)).hasMessageContaining(change);
            deploy(cluster, 1, before);
        }
    }

    @Test
    void renamedMapKeepsItsData() {
        initial = Banned.class;
        try (var cluster = start(1)) {
            cluster.get(1)
                    .execute(all -> ((Banned) all).banned().add("mallory"))
                    .join();
            cluster.node(1).admin().takeSnapshot(WAIT).join();

            deploy(cluster, 1, Renamed.class);

            assertThat(((Renamed) cluster.get(1).read().join()).blocked()).containsExactly("mallory");
        }
    }

    @Test
    void activationIsLoggedOnceAndNotAtItsReplay() {
        List<String> lines = new CopyOnWriteArrayList<>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("(\"forum\") is now active")) {
                    lines.add(event.getFormattedMessage());
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try (var cluster = start(1)) {
            post(cluster, 1);
            deploy(cluster, 1, Banned.class);
            cluster.get(1)
                    .execute(all -> ((Banned) all).banned().add("mallory"))
                    .join();

            cluster.await(() -> lines.stream().anyMatch(line -> line.contains("version 2")));
            assertThat(lines).hasSize(2).allMatch(line -> line.contains("cannot be undone"));
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(level);
        }
    }

    @Test
    void refusedRollbackDoesNotHideTheActiveVersion() {
        initial = Banned.class;
        try (var cluster = start(1)) {
            post(cluster, 1);

            assertStops(cluster, 1, First.class, "has only version 1");

            assertThatThrownBy(() -> deploy(cluster, 1, Admins.class)).hasMessageContaining("took the place");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Admins.class, Retyped.class})
    void canaryThatWasNeverActiveBlocksNeitherItsCorrectionNorItsBackup(Class<? extends Record> corrected) {
        try (var cluster = start(3)) {
            post(cluster, 2);
            deploy(cluster, 1, Banned.class);
            post(cluster, 1);
            cluster.node(1).admin().takeSnapshot(WAIT).join();
            cluster.node(1).admin().backup(temp.resolve("backup"), WAIT).join();

            cluster.ids().forEach(id -> deploy(cluster, id, corrected));

            cluster.ids().forEach(cluster::awaitReady);
            deploy(cluster, 1, corrected);
            assertThat(((Forum) cluster.get(1).read().join()).posts()).hasSize(2);
            assertThat(load(temp.resolve("backup"), corrected).posts()).hasSize(2);
        }
    }

    @Test
    void heldVersionIsCorrectedNodeByNodeWhileEachNodeWrites() {
        holds = true;
        try (var cluster = start(3)) {
            post(cluster, 1);
            cluster.ids().forEach(id -> deploy(cluster, id, Banned.class));

            for (int id : cluster.ids()) {
                deploy(cluster, id, Retyped.class);
                cluster.ids().forEach(writer -> post(cluster, writer));
            }

            cluster.node(1).admin().finishUpgrade(WAIT).join();
            cluster.get(1).execute(all -> ((Retyped) all).banned().add(7L)).join();
            cluster.assertReplicasAgree();
        }
    }

    /** Node 1 announces version 2 and stops. The others then activate it. */
    @Test
    void versionThatBecameActiveWhileItsAnnouncerWasDownIsChecked() {
        try (var cluster = start(3)) {
            post(cluster, 1);
            deploy(cluster, 2, Banned.class);
            deploy(cluster, 3, Banned.class);
            int observer = cluster.addObserver(); // It runs the first release, and so holds the activation up.
            deploy(cluster, 1, Banned.class);
            cluster.await("node 2 to have each voter's announcement", () -> awaitsOnlyObservers(cluster, 2));
            cluster.await("node 3 to have each voter's announcement", () -> awaitsOnlyObservers(cluster, 3));
            cluster.stop(1);
            cluster.remove(observer);
            cluster.get(2)
                    .execute(all -> ((Banned) all).banned().add("mallory"), WAIT)
                    .join();

            assertStops(cluster, 1, First.class, "has only version 1");
            assertStops(cluster, 1, Admins.class, "would misread");
            assertStops(cluster, 1, Retyped.class, "would misread");
            assertStops(cluster, 1, Retyped.class, "would misread");

            deploy(cluster, 1, Banned.class);
            assertThat(((Banned) cluster.get(1).read().join()).banned()).containsExactly("mallory");
        }
    }

    private static boolean awaitsOnlyObservers(TestCluster<Replicated<?>> cluster, int id) throws InterruptedException {
        try {
            cluster.node(id).awaitMountsActive(Duration.ofMillis(20));
            throw new AssertionError("The version is active too early");
        } catch (TimeoutException e) {
            return String.valueOf(e.getMessage()).contains("observers");
        }
    }

    @Test
    void emptyNodeDoesNotMisreadAnActiveVersionOfItsLeader() {
        initial = Banned.class;
        try (var cluster = start(3)) {
            cluster.get(1)
                    .execute(all -> ((Banned) all).banned().add("mallory"))
                    .join();
            initial = Admins.class;

            assertThatThrownBy(() -> cluster.awaitReady(cluster.addObserver()))
                    .hasStackTraceContaining("would misread");
        }
    }

    @Test
    void emptyNodeJoinsALeaderWhoseOtherVersionIsInactive() {
        holds = true;
        try (var cluster = start(1)) {
            post(cluster, 1);
            deploy(cluster, 1, Banned.class);
            initial = Retyped.class;

            int observer = cluster.addObserver();

            assertThat(((Forum) cluster.get(observer).read().join()).posts()).hasSize(1);
        }
    }

    @Test
    void layoutFileWithoutAnActiveVersionIsCheckedAtTheActivation() throws IOException {
        initial = Banned.class;
        try (var cluster = start(1)) {
            post(cluster, 1);
            cluster.stop(1);
            // Releases up to 0.18.0 write no comments.
            Path file = temp.resolve("1/layout-1");
            List<String> old = Files.readAllLines(file).stream()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
            Files.write(file, old);

            assertThatThrownBy(() -> load(temp.resolve("1"), Admins.class)).hasMessageContaining("took the place");
            assertStops(cluster, 1, Admins.class, "took the place");

            assertThat(Files.readAllLines(file))
                    .filteredOn(line -> !line.startsWith("#"))
                    .isEqualTo(old);
            deploy(cluster, 1, Banned.class);
        }
    }

    @Test
    void salvagedLogIsCheckedAtEachVersion() {
        try (var cluster = start(1)) {
            post(cluster, 1);
            deploy(cluster, 1, Banned.class);
            cluster.get(1)
                    .execute(all -> ((Banned) all).banned().add("mallory"))
                    .join();
        }
        Path directory = temp.resolve("1");
        Path backup = temp.resolve("backup");
        Backups.salvageUpTo(
                directory,
                Backups.planSalvage(directory, Backups.planSalvage(directory).zxid()),
                backup);

        assertThatThrownBy(() -> load(backup, Admins.class)).hasMessageContaining("took the place");
        assertThat(((Renamed) load(backup, Renamed.class)).blocked()).containsExactly("mallory");
    }

    private TestCluster<Replicated<?>> start(int size) {
        return TestCluster.start(size, (id, builder) -> {
            Replicated<?> record = Replicated.of(1, "forum", releases.computeIfAbsent(id, _ -> initial));
            builder.storage(Storage.directory(temp.resolve("" + id)))
                    .holdUpgrades(holds)
                    .mount(record.mount());
            return record;
        });
    }

    private void deploy(TestCluster<Replicated<?>> cluster, int id, Class<? extends Record> release) {
        restart(cluster, id, release);
        cluster.get(id).read().join();
    }

    private void restart(TestCluster<Replicated<?>> cluster, int id, Class<? extends Record> release) {
        if (cluster.isRunning(id)) {
            cluster.stop(id);
        }
        releases.put(id, release);
        cluster.restart(id);
    }

    private void assertStops(TestCluster<Replicated<?>> cluster, int id, Class<? extends Record> release, String why) {
        restart(cluster, id, release);
        assertThatThrownBy(() -> cluster.node(id).awaitReady(WAIT)).hasMessageContaining(why);
    }

    private static void post(TestCluster<Replicated<?>> cluster, int id) {
        cluster.get(id)
                .execute(all -> ((Forum) all).posts().put((long) id, "hello"), WAIT)
                .join();
    }

    private static Forum load(Path source, Class<? extends Record> release) {
        Replicated<?> copy = Replicated.of(1, "forum", release);
        Backups.load(source, copy.mount());
        return (Forum) copy.readLocal().join();
    }
}
