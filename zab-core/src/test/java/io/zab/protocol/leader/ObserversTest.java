package io.zab.protocol.leader;

import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.RecordKind;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.LocalCluster.Node;
import io.zab.protocol.LocalCluster.TextRequest;
import io.zab.protocol.LocalDisk;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerSettings;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules O1 to O3 and B3.7. Peer 3 leads voters 1 to 3. */
class ObserversTest {
    private final LocalCluster cluster = new LocalCluster(3, 2);
    private final Node leader = cluster.node(3);

    @BeforeEach
    void elect() {
        cluster.runUntil(cluster::allReady);
    }

    private Node observer(int id, boolean listens) {
        return listens ? cluster.start(id, 1, 2, 3, id) : cluster.start(id, 1, 2, 3);
    }

    private void write(Node node, String text) {
        TextRequest request = node.propose(text);
        cluster.runUntil(() -> request.result != null);
        assertThat(request.result).isInstanceOf(Zxid.class);
    }

    private String refusalOf(Node node) {
        cluster.runUntil(() -> node.reasons.contains(Reason.REFUSED_BY_LEADER));
        return node.peer.status().notReadyReason();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void observerProposesAndReadsAndIsNotPromoted(boolean listens) {
        write(leader, "earlier");
        Node observer = observer(40, listens);
        write(observer, "own");
        observer.peer.barrier(new OnePeer.Named("read", Long.MAX_VALUE));
        cluster.runUntil(() -> !observer.reads.isEmpty());
        assertThat(observer.state).containsExactly("earlier", "own");
        assertThat(observer.peer.status().voter()).isFalse();
        assertThat(observer.peer.status().members()).isEqualTo(new PeerMembers(ids(1, 2, 3), ids(), ids(40), 2));
        assertThat(leader.disk.count(RecordKind.CONFIGURATION)).isZero();
        assertThat(leader.peer.status().peers()).hasSize(2);
        assertThat(leader.peer.replicas().observers())
                .singleElement()
                .matches(other -> other.upToDate() && !other.voter());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void observersAreInNoQuorum(boolean listens) {
        observer(40, listens);
        observer(41, listens);
        cluster.runUntil(cluster::allReady);
        cluster.stop(1);
        cluster.stop(2);
        TextRequest write = leader.propose("no quorum");
        leader.peer.barrier(new OnePeer.Named("read", Long.MAX_VALUE));
        cluster.runRounds(3000);
        assertThat(write.result).isNull();
        assertThat(leader.reads).isEmpty();
        assertThat(leader.reasons).last().isEqualTo(Reason.QUORUM_LOST);
    }

    @Test
    void observerIsNoTransferTarget() {
        observer(40, true);
        cluster.runUntil(cluster::allReady);
        leader.peer.transfer(() -> PeerId.of(40));
        assertThat(leader.transferred).containsExactly("40: peer 40 is not one of the voters [1, 2, 3]");
    }

    @Test
    void dialOnlyObserverAcceptsEpochOnlyOnceItIsEstablished() {
        Node observer = observer(40, false);
        cluster.runUntil(cluster::allReady);
        long epoch = observer.peer.status().promisedEpoch();
        cluster.node(1).diskPaused = true;
        cluster.stop(3);
        cluster.runRounds(500);
        assertThat(cluster.node(2).peer.status().promisedEpoch()).isGreaterThan(epoch);
        assertThat(observer.peer.status().role()).isEqualTo(Role.LOOKING);
        assertThat(observer.peer.status().promisedEpoch()).isEqualTo(epoch);

        cluster.node(1).diskPaused = false;
        write(observer, "after the failover");
    }

    @Test
    void dialOnlyObserverWithHigherAcceptedEpochDoesNotDeposeLeader() {
        long epoch = leader.peer.status().epoch();
        Node observer = cluster.start(
                40, 2, ids(1, 2, 3), new LocalDisk(OnePeer.storage(40), OnePeer.promise(epoch + 5, 1), null));
        refusalOf(observer);
        cluster.runRounds(1500);
        assertThat(leader.peer.status().epoch()).isEqualTo(epoch);
    }

    @Test
    void dialOnlyObserverWithOlderDirectoryJustCatchesUp() {
        Node observer = observer(40, false);
        write(observer, "first");
        LocalDisk older = observer.disk.copy();
        write(observer, "second");
        Node restarted = cluster.start(40, 2, ids(1, 2, 3), older);
        write(restarted, "third");
        assertThat(restarted.state).containsExactly("first", "second", "third");
    }

    @Test
    void refusesDialOnlyObserverWithIdOfVoter() {
        Node observer = cluster.start(1, 2, ids(2, 3), cluster.node(1).disk);
        assertThat(refusalOf(observer)).contains("the id 1, which belongs to a voter");
        assertThat(observer.peer.status().voter()).isFalse();
    }

    @Test
    void refusesObserverUntilLevelOneVoterIsUpgraded() {
        Node old = cluster.start(1, 1, ids(1, 2, 3), cluster.node(1).disk);
        Node observer = observer(40, false);
        assertThat(refusalOf(observer))
                .containsSubsequence("nodes [1] have fixed voters", "no observers", "fixedVoters()");
        cluster.start(1, 2, ids(1, 2, 3), old.disk);
        write(observer, "after the upgrade");
    }

    @Test
    void observerNamesLeaderAtLevelOne() {
        cluster.start(3, 1, ids(1, 2, 3), leader.disk);
        cluster.runUntil(cluster::allReady);
        assertThat(cluster.leader().id).isEqualTo(PeerId.of(3));
        Node observer = observer(40, false);
        cluster.runRounds(10);
        assertThat(observer.peer.status().notReadyReason())
                .containsSubsequence("follows node 3", "fixed voters", "fixedVoters()");
    }

    @Test
    void refusesObserverBeyondTheLimitUntilAnotherLeaves() {
        for (int i = 0; i < PeerSettings.OBSERVERS_MAX; i++) {
            observer(100 + i, false);
        }
        cluster.runRounds(5);
        Node extra = observer(40, false);
        assertThat(refusalOf(extra)).contains("already serves 128 observers");
        for (int i = 0; i < PeerSettings.OBSERVERS_MAX; i++) {
            cluster.stop(100 + i);
        }
        write(extra, "admitted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyFoundersDoNotBootstrapWhileObserverHasData(boolean listens) {
        write(observer(40, listens), "the only copy");
        List.of(1, 2, 3).forEach(cluster::stop);
        List.of(1, 2, 3).forEach(id -> cluster.start(id, 1, 2, 3));
        cluster.runRounds(2000);
        assertThat(cluster.node(3).peer.status().promisedEpoch()).isZero();
        assertThat(cluster.node(3).peer.status().notReadyReason())
                .contains("peer 40 holds the data of an existing cluster");

        cluster.stop(40);
        cluster.runUntil(cluster::allReady);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void founderBootstrapsOnceTheObserverThatInterruptedItHasLeft(boolean listens) {
        Node observer = observer(40, listens);
        write(observer, "the only copy");
        List.of(1, 2, 3, 40).forEach(cluster::stop);
        cluster.disksPaused = true;
        Node founder = cluster.start(1, 1);
        cluster.runUntil(() -> founder.reasons.contains(Reason.ELECTED));
        cluster.restart(observer);
        cluster.disksPaused = false;
        cluster.runRounds(3000);
        assertThat(founder.reasons).containsOnlyOnce(Reason.ELECTED).endsWith(Reason.FORMING_REFUSED);

        cluster.stop(40);
        cluster.runUntil(cluster::allReady);
    }

    @Test
    void bootstrapLeavesOutEmptyObservers() {
        LocalCluster fresh = new LocalCluster(3, 2);
        fresh.start(4, 1, 2, 3, 4);
        fresh.start(40, 1, 2, 3);
        fresh.runUntil(fresh::allReady);
        assertThat(fresh.leader().peer.status().members())
                .isEqualTo(new PeerMembers(ids(1, 2, 3), ids(), ids(4, 40), 2));
    }

    @Test
    void foundersWithDifferentListsDoNotBootstrap() {
        LocalCluster fresh = new LocalCluster(0);
        Node first = fresh.start(1, 1, 2);
        fresh.start(2, 1, 2, 3);
        fresh.runRounds(2000);
        assertThat(first.peer.status().promisedEpoch()).isZero();
        assertThat(first.peer.status().notReadyReason()).contains("peer 2 lists [1, 2, 3] in peers(...)");
    }
}
