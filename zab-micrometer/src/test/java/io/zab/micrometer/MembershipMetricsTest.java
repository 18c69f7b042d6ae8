package io.zab.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.ClusterAdmin;
import io.zab.Members;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("integration")
class MembershipMetricsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final MeterRegistry registry = new SimpleMeterRegistry();

    @TempDir
    Path directory;

    /** Starts one voter, so that the leader is known. */
    private static TestCluster<Coordination> start() {
        return TestCluster.start(1, builder -> {
            Coordination zab = Coordination.create();
            builder.dynamicMembership().mount(zab.mount()).proposeTimeout(WAIT);
            return zab;
        });
    }

    private double gauge(Object node, String name, String... tags) {
        return registry.get(name)
                .tag("zab.node", node.toString())
                .tags(tags)
                .gauge()
                .value();
    }

    private Set<String> peerTags(String name) {
        return registry.find(name).gauges().stream()
                .map(gauge -> gauge.getId().getTag("peer"))
                .collect(Collectors.toSet());
    }

    private Set<Meter.Id> meterIds() {
        return registry.getMeters().stream().map(Meter::getId).collect(Collectors.toSet());
    }

    @Test
    void peerMetersFollowVoterChanges() {
        try (TestCluster<Coordination> cluster = start()) {
            ZabMetrics metrics = new ZabMetrics(cluster.node(1));
            metrics.bindTo(registry);
            assertThat(cluster.addSpares(2)).containsExactly(2, 3);
            cluster.await(() -> gauge(1, "zab.observers.connected") == 2);
            assertThat(peerTags("zab.peer.connected")).isEmpty();

            cluster.changeVoters(VoterChange.create().add(2, 3).settingsUpdated());
            cluster.await(() -> peerTags("zab.follower.lag").equals(Set.of("2", "3"))
                    && gauge(1, "zab.peer.connected", "peer", "3") == 1
                    && gauge(1, "zab.voters") == 3
                    && gauge(1, "zab.voters.changing") == 0
                    && gauge(1, "zab.observers.connected") == 0
                    && gauge(1, "zab.observer") == 0);

            cluster.changeVoters(VoterChange.create().remove(1, 3));
            cluster.await(() -> peerTags("zab.follower.lag").equals(Set.of("2"))
                    && peerTags("zab.peer.connected").equals(Set.of("2"))
                    && gauge(1, "zab.voters") == 1
                    && gauge(1, "zab.observer") == 1
                    && gauge(1, "zab.health", "check", "ready") == 1
                    && gauge(1, "zab.health", "check", "safe_to_restart") == 1
                    && Double.isNaN(gauge(1, "zab.observers.lag")));

            metrics.close();
            assertThat(registry.getMeters()).isEmpty();
        }
    }

    @Test
    void leaderShowsTheLagOfAPausedObserverAndGainsNoMeters() {
        try (TestCluster<Coordination> cluster = start()) {
            new ZabMetrics(cluster.node(1)).bindTo(registry);
            Set<Meter.Id> before = meterIds();
            cluster.awaitReady(cluster.addObserver());
            int slow = cluster.addObserver();
            cluster.await(() -> gauge(1, "zab.observers.connected") == 2);

            // The leader drops a silent observer after a timeout, so a starved machine may need several attempts.
            cluster.await(() -> {
                cluster.awaitReady(slow);
                cluster.pause(slow);
                for (int i = 0; i < 5; i++) {
                    cluster.get(1).config().put("key", new byte[1]).get();
                }
                double lag = gauge(1, "zab.observers.lag");
                cluster.resume(slow);
                return lag >= 4;
            });
            cluster.await(() -> gauge(1, "zab.observers.lag") == 0);

            assertThat(gauge(1, "zab.upgrade.held")).isZero();
            assertThat(gauge(1, "zab.feature.level")).isEqualTo(2);
            assertThat(meterIds()).isEqualTo(before);
            cluster.stop(1);
            assertThat(gauge(1, "zab.observers.connected")).isZero();
        }
    }

    @Test
    void observersWithRandomIdsAllPublishTheSameTimeSeries() throws Exception {
        InMemoryNetwork network = new InMemoryNetwork();
        List<Set<Meter.Id>> published = new ArrayList<>();
        try (ZabNode voter = ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .dynamicMembership()
                .dataDir(directory.resolve("voter"))
                .transport(network.transport())
                .mount(Coordination.create().mount())
                .start()) {
            voter.awaitReady(WAIT);
            for (String name : List.of("a", "b")) {
                Coordination zab = Coordination.create();
                try (ZabNode observer = ZabNode.builder()
                                .observer()
                                .peers("1=a:1")
                                .dataDir(directory.resolve(name))
                                .transport(network.transport())
                                .mount(zab.mount())
                                .start();
                        ZabMetrics metrics = new ZabMetrics(observer);
                        RecipeMetrics recipes = new RecipeMetrics(observer, zab)) {
                    metrics.bindTo(registry);
                    recipes.bindTo(registry);
                    assertThat(gauge("observer", "zab.observer")).isEqualTo(1);
                    assertThat(gauge("observer", "zab.observers.connected")).isZero();
                    published.add(meterIds());
                }
            }
        }

        assertThat(published.get(0))
                .isEqualTo(published.get(1))
                .allMatch(id -> "observer".equals(id.getTag("zab.node")));
    }

    @Test
    void countsBackupsAndKeepsTheTimeOfTheLastSuccess() throws Exception {
        try (TestCluster<Coordination> cluster = start()) {
            new ZabMetrics(cluster.node(1)).bindTo(registry);
            ClusterAdmin admin = cluster.node(1).admin();
            Path file = directory.resolve("backup");
            assertThat(gauge(1, "zab.backup.last.success")).isNaN();

            double began = System.currentTimeMillis() / 1e3;
            admin.backup(file, WAIT).get();
            double success = gauge(1, "zab.backup.last.success");
            assertThatThrownBy(admin.backup(file, WAIT)::get).hasMessageContaining("exists");
            assertThat(admin.backup(directory.resolve("late"), Duration.ZERO)).isCompletedExceptionally();

            assertThat(success).isBetween(began, System.currentTimeMillis() / 1e3);
            assertThat(gauge(1, "zab.backup.last.success")).isEqualTo(success);
            assertThat(List.of("written", "failed"))
                    .map(outcome -> registry.get("zab.backups")
                            .tag("outcome", outcome)
                            .timer()
                            .count())
                    .containsExactly(1L, 2L);
        }
    }

    @Test
    void showsAChangeInProgress() {
        List<PeerId> both = List.of(PeerId.of(1), PeerId.of(2));
        try (TestCluster<Coordination> cluster = start()) {
            // A real change ends within milliseconds, so this replaces the members of a real node.
            ZabNode real = cluster.node(1);
            Members changing = Members.of(both.subList(0, 1), both, List.of(), 2);
            ClusterAdmin admin = replacing(ClusterAdmin.class, real.admin(), "members", () -> changing);
            new ZabMetrics(replacing(ZabNode.class, real, "admin", () -> admin)).bindTo(registry);

            assertThat(gauge(1, "zab.voters.changing")).isEqualTo(1);
            assertThat(gauge(1, "zab.voters")).isEqualTo(1);
        }
    }

    private static <T> T replacing(Class<T> type, T real, String name, Supplier<Object> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) ->
                        method.getName().equals(name) ? result.get() : method.invoke(real, arguments)));
    }
}
