package io.zab.protocol.peer;

import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.ConfigurationEntry;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.protocol.OnePeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Empty directories that replace quarantined ones must not be taken for a new cluster. */
class DamagedDirectoriesTest {
    private static Recovered replacingCorrupt(int id) {
        Recovered empty = Recovered.empty(OnePeer.storage(id));
        return new Recovered(empty.storage(), empty.promise(), null, empty.range(), List.of(), Zxid.NONE, 1);
    }

    /** Peer 3 leads and all peers have accepted its epoch, so it is about to bootstrap the cluster. */
    private static OnePeer leads(Recovered own, boolean first, boolean second) {
        OnePeer leader = new OnePeer(3, 3, own);
        look(leader.linkUp(1).linkUp(2));
        leader.peer.declareCandidate();
        leader.round(1);
        leader.receive(1, new Message.FollowerInfo(1, Promise.NONE, Zxid.NONE, null, first));
        leader.receive(2, new Message.FollowerInfo(2, Promise.NONE, Zxid.NONE, null, second))
                .durable();
        long epoch = leader.peer.status().epoch();
        for (int id : new int[] {1, 2}) {
            leader.receive(id, new Message.AckEpoch(id, epoch, range(), Place.NONE));
        }
        return leader;
    }

    private static void look(OnePeer leader) {
        for (int id : new int[] {1, 2}) {
            leader.receive(id, leader.notify(id, PeerState.LOOKING, "0:0", null, null, 0));
        }
    }

    private static void refuses(OnePeer leader, String whose) {
        assertThat(leader.reasons).last().isEqualTo(Reason.FORMING_REFUSED);
        assertThat(leader.ops).as("no epoch record").hasSize(1);
        assertThat(leader.peer.status().notReadyReason())
                .contains("the data directories of peers " + whose + " were corrupt")
                .containsSubsequence(
                        "salvage",
                        "quarantine folder",
                        "restore intact directories",
                        "delete the data directories of peers " + whose);
    }

    @Test
    void refusesBootstrapIfFollowerHasQuarantinedData() {
        refuses(leads(Recovered.empty(OnePeer.storage(3)), true, false), "[1]");
    }

    @Test
    void refusesBootstrapIfLeaderHasQuarantinedData() {
        refuses(leads(replacingCorrupt(3), false, true), "[2, 3]");
    }

    @Test
    void refusesBootstrapIfAllPeersHaveQuarantinedData() {
        refuses(leads(replacingCorrupt(3), true, true), "[1, 2, 3]");
    }

    /** The next attempt starts automatically once the operator has deleted a directory, and not before. */
    @Test
    void retriesBootstrapOnlyAfterADirectoryChanges() {
        OnePeer leader = leads(Recovered.empty(OnePeer.storage(3)), true, false).withEmptyReads();
        look(leader);
        long tried = leader.peer.status().promisedEpoch();
        leader.pass(60_000, 1, 2);
        assertThat(leader.role()).isEqualTo(Role.LOOKING);
        assertThat(leader.sent(Message.Notify.class)).last().matches(sent -> !sent.candidate());
        assertThat(leader.peer.status().promisedEpoch()).isEqualTo(tried);
        leader.linkDown(1).linkUp(1, OnePeer.storage(11));
        leader.receive(1, leader.notify(1, PeerState.LOOKING, "0:0", null, null, 0))
                .round(1);
        assertThat(leader.sent(Message.Notify.class)).last().matches(Message.Notify::candidate);
    }

    @Test
    void newDirectoriesFormACluster() {
        OnePeer leader = leads(Recovered.empty(OnePeer.storage(3)), false, false);
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        assertThat(leader.ops).hasSize(2);
    }

    /**
     * Rule B3 then decides by storage ids: a majority of the directories includes one with every acknowledged record.
     */
    @Test
    void resumesBootstrapDespiteQuarantineIfMajorityOfDirectoriesRemains() {
        Recovered forming = new Recovered(
                OnePeer.storage(3),
                promise(1, 3),
                null,
                range("1:0"),
                List.of(new ConfigurationEntry(Zxid.of(1, 0), OnePeer.configuration(3), null)));
        OnePeer leader = leads(forming, false, true);
        assertThat(leader.role()).isEqualTo(Role.LEADING);
    }

    @Test
    void followerReportsQuarantineToLeader() {
        OnePeer follower = new OnePeer(1, 3, replacingCorrupt(1));
        follower.linkUp(3).receive(3, follower.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 2));
        assertThat(follower.only(Message.FollowerInfo.class).replacesDamaged()).isTrue();
    }

    @Test
    void statusExplainsOwnQuarantineWhileNoPeerHasData() {
        OnePeer alone = new OnePeer(1, 3, replacingCorrupt(1));
        assertThat(alone.peer.status().notReadyReason()).contains("This peer's directory was corrupt", "quarantine");
        alone.linkUp(PeerId.of(2).value());
        assertThat(alone.peer.status().notReadyReason()).contains("This peer's directory was corrupt");
    }
}
