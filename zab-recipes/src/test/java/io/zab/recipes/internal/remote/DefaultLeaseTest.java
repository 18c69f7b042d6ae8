package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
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
