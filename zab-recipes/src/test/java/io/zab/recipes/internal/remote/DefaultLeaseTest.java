package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.LossCause;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** A client of node 2 has the default lease and holds a lock. Its next server is node 3. */
class DefaultLeaseTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedClient client = cluster.connect(2, "any", ClientSettings.DEFAULT_LEASE);
    private final Hold hold = cluster.await(client.zab.lock("lock").acquire());

    DefaultLeaseTest() {
        client.server = cluster.node(3)::gateway;
    }

    @Test
    void clientThatStallsForTenSecondsKeepsItsLinkAndItsHold() {
        int records = cluster.logSize();
        client.paused = true;
        cluster.advance(Duration.ofSeconds(10));
        client.paused = false;
        cluster.advance(ClientSettings.DEFAULT_LEASE);
        assertThat(hold.isValid()).isTrue();
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void slowClientMayTakeTenSecondsToAttach() {
        client.server = () -> {
            client.wire.down().held = true;
            return cluster.node(3).gateway();
        };
        client.wire.reset();
        while (client.wire.up().isClosed()) {
            cluster.advance(Duration.ofMillis(10));
        }
        cluster.run();
        client.paused = true;
        cluster.advance(Duration.ofSeconds(10));
        client.paused = false;
        client.wire.down().held = false;
        cluster.advance(ClientSettings.DEFAULT_LEASE);
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void clientLeavesASilentServerAfterTwoSeconds() {
        client.wire.hold();
        cluster.advance(Duration.ofMillis(2250));
        assertThat(cluster.node(3).gateway().clients()).hasSize(1);
    }

    @Test
    void holdSurvivesSixLinksToAFrozenServerWhileOtherHandshakesAreSlow() {
        AtomicInteger dialed = new AtomicInteger();
        client.wire.hold();
        client.server = () -> {
            ScriptedClient.Wire wire = client.wire;
            wire.down().held = true;
            if (dialed.incrementAndGet() > 6) {
                client.zab.process().scheduler().after(Duration.ofSeconds(6).toNanos(), () -> wire.down().held = false);
            }
            return cluster.node(3).gateway();
        };
        cluster.advance(ClientSettings.DEFAULT_LEASE.multipliedBy(2));
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void lostSessionNamesAStallOfTheClient() {
        client.paused = true;
        cluster.advance(ClientSettings.DEFAULT_LEASE);
        client.paused = false;
        assertLoss(client.zab, LossCause.STALLED, "this process stalled for 13500 ms");
    }

    @Test
    void lostSessionNamesABrokenLink() {
        client.wire.hold();
        client.server = () -> {
            client.wire.hold();
            return cluster.node(3).gateway();
        };
        assertLoss(client.zab, LossCause.LINK, "it reached no working server");
    }

    @Test
    void lostSessionNamesAMissingQuorum() {
        cluster.node(2).connected = false;
        cluster.node(3).connected = false;
        assertLoss(client.zab, LossCause.NO_QUORUM, "its servers had no quorum");
    }

    @Test
    void lostSessionOfANodeNamesAMissingQuorum() {
        cluster.await(cluster.zab(3).lock("own").acquire());
        cluster.node(3).connected = false;
        assertLoss(cluster.zab(3), LossCause.NO_QUORUM, "this node had no quorum");
    }

    @Test
    void lostSessionOfALaggingNodeNamesItsWaitForACpu() {
        stallNodeWithCpuWait(cluster.zab(3).process().scheduler()::now);
        assertLoss(cluster.zab(3), LossCause.STALLED, "in which it got no CPU");
    }

    @Test
    void lostSessionOfALaggingNodeIgnoresAnEarlierWaitForACpu() {
        stallNodeWithCpuWait(Duration.ofHours(1)::toNanos);
        assertLoss(cluster.zab(3), LossCause.LAG, "this node lagged behind the log");
    }

    private void stallNodeWithCpuWait(LongSupplier nanos) {
        cluster.await(cluster.zab(3).lock("own").acquire());
        cluster.node(3).outageCause = LossCause.LAG;
        cluster.node(3).cpuWaitNanos = nanos;
        cluster.node(3).stalled = true;
    }

    private void assertLoss(Engine zab, LossCause cause, String text) {
        var waiting = zab.lock("lock").acquire();
        assertThatThrownBy(() -> cluster.await(waiting)).hasMessageContaining(text);
        for (LossCause each : LossCause.values()) {
            assertThat(zab.process().session().losses(each)).as("%s", each).isEqualTo(each == cause ? 1 : 0);
        }
    }

    @Test
    void lockOfAKilledClientMovesAfterNineteenSeconds() {
        client.paused = true;
        client.wire.reset();
        cluster.run();
        client.wire.up().deliver();
        assertThat(cluster.advanceUntil(cluster.zab(1).lock("lock").acquire()))
                .isBetween(Duration.ofMillis(18_750), Duration.ofSeconds(20));
    }

    @Test
    void lockOfAFrozenClientMovesAfterThirtySeconds() {
        client.paused = true;
        assertThat(cluster.advanceUntil(cluster.zab(1).lock("lock").acquire()))
                .isBetween(Duration.ofSeconds(29), Duration.ofSeconds(31));
    }
}
