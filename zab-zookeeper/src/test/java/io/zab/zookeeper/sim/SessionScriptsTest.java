package io.zab.zookeeper.sim;

import static io.zab.zookeeper.sim.ScriptedCluster.SECOND;
import static io.zab.zookeeper.sim.ScriptedCluster.TICK;
import static io.zab.zookeeper.sim.ScriptedCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.sim.ScriptedCluster.Node;
import io.zab.zookeeper.sim.ScriptedCluster.Socket;
import org.junit.jupiter.api.Test;

/** The schedules at the limits of the session argument, which random runs rarely reach. */
class SessionScriptsTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Node owner = cluster.second;
    private final Socket client = owner.connect(null);

    private long awaitExpiry() {
        return cluster.runUntil(() -> !cluster.isOpen(client));
    }

    private void assertExpiresOneTimeoutAfterTheLastFrame() {
        long expiredAt = awaitExpiry();
        assertThat(expiredAt - client.heardAt).isBetween(TIMEOUT, TIMEOUT + 4 * TICK);
    }

    @Test
    void sessionOfACutOffNodeExpiresOneTimeoutAfterItsLastFrame() {
        cluster.run(SECOND);
        owner.setConnected(false);
        assertExpiresOneTimeoutAfterTheLastFrame();
    }

    @Test
    void resumedMachineSendsNothingOnItsOldLease() {
        cluster.run(SECOND);
        long heardAt = client.heardAt;
        owner.setConnected(false);
        cluster.now += 2 * TIMEOUT;
        owner.asleepNanos = 2 * TIMEOUT;

        cluster.run(SECOND);

        assertThat(client.heardAt).isEqualTo(heardAt);
    }

    @Test
    void suspectedOwnerStopsSendingAlthoughItsReadsSucceed() {
        cluster.run(SECOND);
        owner.followsLeader = false;
        owner.proposes = false;
        assertExpiresOneTimeoutAfterTheLastFrame();
    }

    @Test
    void silentClientExpiresOneTimeoutAfterItsLastEvent() {
        client.request(OpCode.GET_CHILDREN, out -> out.writeString("/").writeBoolean(true));
        client.silent = true;
        cluster.run(TIMEOUT - SECOND);
        cluster.third.connect(null).request(OpCode.CREATE, Frames.createEphemeral("/a", null));
        assertThat(client.heardAt).isEqualTo(cluster.now);
        assertExpiresOneTimeoutAfterTheLastFrame();
    }

    @Test
    void abandonedHandshakeExpiresTheSessionOnlyAfterThePreviousOwnersLease() {
        cluster.run(SECOND);
        owner.proposes = false;
        owner.applies = false;
        cluster.third.connect(client).silent = true;
        assertExpiresOneTimeoutAfterTheLastFrame();
    }

    @Test
    void silentClientExpiresAfterItsTimeout() {
        client.silent = true;
        assertExpiresOneTimeoutAfterTheLastFrame();
    }

    @Test
    void expiryFromAnEarlierEpochHasNoEffect() {
        client.silent = true;
        owner.proposes = false;
        cluster.run(TIMEOUT + SECOND);
        long records = cluster.records();
        cluster.beginEpoch();
        owner.proposes = true;
        long electedAt = cluster.now;

        assertThat(awaitExpiry() - electedAt).isGreaterThanOrEqualTo(TIMEOUT);
        assertThat(cluster.records() - records)
                .as("Expire, Suspect, Resume, Expire")
                .isEqualTo(4);
    }

    @Test
    void expiryHasNoEffectAfterTheOwnerHasResumed() {
        owner.setConnected(false);
        cluster.run(SECOND);
        cluster.leader.proposes = false;
        cluster.run(2 * TIMEOUT);
        owner.setConnected(true);
        cluster.run(TICK);
        long records = cluster.records();
        cluster.leader.proposes = true;
        cluster.run(TICK);

        assertThat(cluster.records()).isEqualTo(records + 1);
        assertThat(cluster.isOpen(client)).isTrue();
    }

    @Test
    void writeOfAnOldConnectionHasNoEffectAfterAMove() {
        owner.proposes = false;
        client.request(OpCode.CREATE, Frames.createEphemeral("/old", null));
        cluster.third.connect(client).request(OpCode.CREATE, Frames.createEphemeral("/new", null));
        owner.proposes = true;
        cluster.run(TICK);

        assertThat(client.closed).isTrue();
        assertThat(cluster.exists("/new")).isTrue();
        assertThat(cluster.exists("/old")).isFalse();
    }

    @Test
    void sessionOfAStalledNodeExpiresAlthoughNewClientsKeepArriving() {
        owner.applies = false;
        for (int second = 0; second < 15; second++) {
            owner.connect(null);
            cluster.run(SECOND);
        }
        assertThat(cluster.isOpen(client)).isFalse();

        owner.applies = true;
        cluster.run(SECOND);
        assertThat(cluster.isOpen(owner.connect(null))).isTrue();
    }

    @Test
    void outageOfAllNodesEndsNoSession() {
        for (Node node : new Node[] {cluster.leader, owner, cluster.third}) {
            node.setConnected(false);
        }
        cluster.leader.frontend.leader().onNotLeading();
        cluster.run(5 * TIMEOUT);
        assertThat(client.closed).isTrue();
        cluster.beginEpoch();
        for (Node node : new Node[] {cluster.leader, owner, cluster.third}) {
            node.setConnected(true);
        }
        cluster.run(TIMEOUT - SECOND);

        assertThat(cluster.third.connect(client).session).isEqualTo(client.session);
    }

    @Test
    void idleSessionWritesNothing() {
        long records = cluster.records();
        cluster.run(10 * TIMEOUT);
        assertThat(cluster.records()).isEqualTo(records);
        assertThat(client.heardAt).isEqualTo(cluster.now);
    }
}
