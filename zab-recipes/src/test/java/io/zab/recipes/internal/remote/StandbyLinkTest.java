package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.node.gateway.ClientInfo;
import io.zab.recipes.internal.node.gateway.Rights;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client of node 2 holds a lock, and has a standby link to node 3. Its token permits one link to each server. */
class StandbyLinkTest {
    private static final Duration TWO_LEASES = ScriptedCluster.LEASE.multipliedBy(2);
    private static final Rights ONE_LINK = new Rights("one", List.of(Rights.ANY), List.of(), 1);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedClient client;
    private final ScriptedClient.Wire first;
    private final Hold hold;

    StandbyLinkTest() {
        cluster.tokens.put("one", ONE_LINK);
        client = cluster.connect(2, "one");
        client.server = cluster.node(1)::gateway;
        client.standbyServer = cluster.node(3)::gateway;
        first = client.wire;
        hold = cluster.await(client.zab.lock("lock").acquire());
        cluster.advance(TWO_LEASES);
    }

    private void assertHoldsAt(int node) {
        cluster.advance(TWO_LEASES);
        assertThat(hold.isValid()).isTrue();
        assertThat(cluster.node(node).gateway().clients())
                .extracting(ClientInfo::claims)
                .containsExactly(1);
    }

    @Test
    void clientLeavesAFrozenServerWithoutAHandshake() {
        first.hold();
        cluster.node(2).connected = false;
        cluster.elect(3);
        assertHoldsAt(3);
        assertThat(client.wire).isSameAs(first);
    }

    @Test
    void clientOpensANewStandbyLinkAfterEachMove() {
        client.standbyServer = cluster.node(2)::gateway;
        first.reset();
        assertHoldsAt(3);
        client.standbys.get(0).reset();
        assertHoldsAt(2);
        assertThat(client.wire).isSameAs(first);
    }

    @Test
    void holdSurvivesWhenBothLinksFreeze() {
        first.hold();
        client.standbys.get(0).hold();
        assertHoldsAt(1);
    }

    @Test
    void idleStandbyLinkStaysOpenAndWritesNothing() {
        int records = cluster.logSize();
        cluster.advance(Duration.ofSeconds(30));
        assertThat(cluster.logSize()).isEqualTo(records);
        assertThat(client.standbys).hasSize(1);
        assertThat(client.host.health().standby()).isTrue();
        assertThat(cluster.node(3).gateway().clients()).isEmpty();

        client.host.close();
        assertThat(client.standbys.get(0).up().isClosed()).isTrue();
    }

    @Test
    void bothSidesCloseASilentStandbyLink() {
        ScriptedClient.Wire silent = client.standbys.get(0);
        silent.hold();
        cluster.advance(Duration.ofSeconds(20));
        assertThat(List.of(silent.up(), silent.down())).allMatch(Pipe::isClosed);
        assertHoldsAt(2);
    }

    @Test
    void clientBacksOffWhenItReachesOnlyItsOwnServer() {
        ScriptedClient forwarded = cluster.connect(1, "any");
        forwarded.standbyServer = forwarded.server;
        cluster.advance(Duration.ofSeconds(30));
        assertThat(forwarded.standbys)
                .hasSizeBetween(3, 8)
                .allMatch(each -> each.up().isClosed());
        assertThat(forwarded.host.health().problem()).isNull();
    }

    @Test
    void standbyLinkGivesWayAtTheLimitOfItsToken() {
        ScriptedClient second = cluster.connect(3, "one");
        ScriptedClient.Wire admitted = second.wire;
        assertHoldsAt(2);
        assertThat(admitted.up().isClosed()).isFalse();
        assertThat(client.standbys).allMatch(each -> each.up().isClosed());
    }

    @Test
    void standbyLinkFollowsARotatedToken() {
        cluster.tokens.put("new", ONE_LINK);
        client.token = "new";
        cluster.advance(TWO_LEASES.multipliedBy(2));
        cluster.tokens.remove("one");
        cluster.node(3).gateway().recheckTokens();
        cluster.node(2).gateway().recheckTokens();
        assertHoldsAt(3);
    }

    @Test
    void standbyLinkToAnotherClusterDoesNotStopAServedClient() {
        cluster.clusterId = "another";
        assertHoldsAt(2);
        assertThat(client.standbys).allMatch(each -> each.up().isClosed());
    }
}
