package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NodeHealth;
import io.zab.ZabNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new cluster needs every voter to activate its mounts, so it must not look ready to lose one before that. */
@Tag("integration")
@Timeout(120)
class NewClusterTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final RuntimeCluster cluster = new RuntimeCluster("new", 3);
    private final Map<Integer, Mount<MountTest.Command, Long, MountTest.Sum>> seconds = new HashMap<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Mount<MountTest.Command, Long, MountTest.Sum> sum(int id, int version) {
        return Mount.of(id, "sum" + id, version, Codec.records(MountTest.Command.class), new MountTest.Sum());
    }

    private ZabNode startWithTwoMounts(int id) {
        seconds.put(id, sum(2, 2));
        return cluster.start(id, builder -> builder.mount(sum(1, 1)).mount(seconds.get(id)));
    }

    private void startAll(int delayMillis) {
        cluster.network.delay(Duration.ofMillis(delayMillis));
        cluster.ids().forEach(this::startWithTwoMounts);
    }

    private void assertThatMajorityWritesWithout(int lost) throws Exception {
        int survivor = lost % 3 + 1;
        cluster.network.cut(lost, survivor);
        cluster.network.cut(lost, survivor % 3 + 1);
        assertThat(seconds.get(survivor).activeVersion()).isEqualTo(2);
        assertThat(seconds.get(survivor)
                        .propose(new MountTest.Command.Negate(), WAIT)
                        .get())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 150})
    void majorityTakesWritesAfterAwaitReadyOnAllNodes(int delayMillis) throws Exception {
        startAll(delayMillis);
        for (int id : cluster.ids()) {
            cluster.node(id).awaitReady(WAIT);
        }
        assertThatMajorityWritesWithout(cluster.leader());
    }

    @Test
    void majorityTakesWritesOnceAllReadinessChecksPass() throws Exception {
        startAll(50);
        cluster.await(
                "all readiness checks",
                () -> cluster.ids().stream()
                        .allMatch(id -> cluster.node(id).health().ready().ok()));
        assertThatMajorityWritesWithout(cluster.follower());
    }

    private ZabNode startWithoutMountsOnOneVoter() {
        startWithTwoMounts(1);
        startWithTwoMounts(2);
        cluster.start(3);
        cluster.awaitReady(1);
        return cluster.node(1);
    }

    @Test
    void mountThatAVoterLacksDelaysReadinessOnlyForAWhile() throws Exception {
        ZabNode node = startWithoutMountsOnOneVoter();
        NodeHealth early = node.health();
        assertThat(early.live().ok()).isTrue();
        assertThat(early.ready().ok()).isFalse();
        assertThat(early.ready().reason()).contains("sum1", "have not announced it");
        assertThat(early.safeToRestart().ok()).isFalse();

        node.awaitReady(Duration.ofDays(1));

        assertThat(seconds.get(1).activeVersion()).isZero();
        cluster.await(
                "the checks",
                () -> node.health().ready().ok()
                        && node.health().safeToRestart().ok());
    }

    @Test
    void awaitReadyReturnsAtItsTimeoutWhileMountsAreInactive() throws Exception {
        ZabNode node = startWithoutMountsOnOneVoter();

        node.awaitReady(Duration.ZERO);
        node.awaitReady(Duration.ofMillis(1));

        assertThat(node.health().ready().ok()).isFalse();
    }

    @Test
    void nodeThatAddsAMountToARunningClusterIsReadyWithoutIt() {
        cluster.startAll();
        cluster.awaitAllReady();
        int upgraded = cluster.follower();
        cluster.close(upgraded);

        ZabNode node = startWithTwoMounts(upgraded);

        cluster.await("the node", () -> {
            NodeHealth.Check ready = node.health().ready();
            assertThat(ready.reason()).doesNotContain("sum1");
            return ready.ok();
        });
    }
}
