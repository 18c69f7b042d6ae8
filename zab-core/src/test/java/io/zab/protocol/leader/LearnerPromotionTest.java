package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static io.zab.protocol.OnePeer.storage;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.RequestBlock;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerStatus;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Rule B7: the voting members commit a configuration that registers a learner's directory, and the leader seals it. */
class LearnerPromotionTest {
    /** Peer 1 leads epoch 2 with peer 2. Peer 3 joins with its original directory or a new one. */
    private final OnePeer leader = new OnePeer(1, 3, formed(1, 3, promise(1, 1), "1:5"));

    private final OnePeer five = new OnePeer(1, 5, formed(1, 5, promise(1, 1), "1:5"));

    private List<Batch> records(RecordKind kind) {
        return leader.ops.stream()
                .filter(StoreOp.Append.class::isInstance)
                .map(op -> ((StoreOp.Append) op).batch())
                .filter(batch -> batch.kind() == kind)
                .toList();
    }

    private List<StorageId> bound(int peer) {
        return records(RecordKind.CONFIGURATION).stream()
                .map(batch ->
                        Configuration.decode(batch.firstPayload()).voters().get(PeerId.of(peer)))
                .toList();
    }

    private void comes(int peer, StorageId directory) {
        leader.linkUp(peer, directory)
                .receive(peer, new Message.FollowerInfo(peer, Promise.NONE, CLUSTER_ID))
                .receive(peer, new Message.AckEpoch(peer, 2, range(), Place.NONE))
                .round(1);
    }

    private void acks(int peer, String zxid) {
        leader.receive(peer, new Message.Ack(peer, 2, Zxid.parse(zxid))).round(1);
    }

    private Zxid committed() {
        return leader.peer.status().committed();
    }

    private boolean isVoter(int peer) {
        return leader.peer.status().peers().stream()
                .filter(other -> other.peer().equals(PeerId.of(peer)))
                .allMatch(PeerStatus.Other::voter);
    }

    @Test
    void promotesLearnerOnceItHoldsEpochRecord() {
        leader.established(range("1:5"), 2);
        comes(3, storage(33));
        assertThat(bound(3)).isEmpty();
        acks(3, "2:0");
        assertThat(bound(3)).containsExactly(storage(33));
    }

    @Test
    void promotionIsCommittedWithoutLearnerAndTakesEffectOnlyThen() {
        leader.established(range("1:5"), 2);
        comes(3, storage(33));
        acks(3, "2:0");
        leader.durable();
        acks(3, "2:1");
        assertThat(committed()).as("2 has not acknowledged it").isEqualTo(Zxid.of(2, 0));
        assertThat(isVoter(3)).isFalse();
        acks(2, "2:1");
        assertThat(committed()).isEqualTo(Zxid.of(2, 1));
        assertThat(records(RecordKind.SEAL)).hasSize(1);
        assertThat(isVoter(3)).isTrue();
        leader.durable();
        acks(3, "2:2");
        assertThat(committed()).as("the new directory votes").isEqualTo(Zxid.of(2, 2));
    }

    /** The leader re-evaluates earlier acknowledgements, because no later one may arrive. */
    @Test
    void countsEarlierAcksOfPromotedPeer() {
        leader.established(range("1:5"), 2);
        comes(3, storage(33));
        acks(3, "2:0");
        RequestBlock.Builder request = new RequestBlock.Builder(64);
        request.add(RecordKind.TRANSACTION, 0, 2, 1, 1, OnePeer.bytes("x"));
        leader.receive(2, new Message.Forward(2, 2, request.build())).round(1).durable();
        assertThat(leader.peer.status().last())
                .as("a request follows the configuration")
                .isEqualTo(Zxid.of(2, 2));
        acks(3, "2:2");
        acks(2, "2:1");
        assertThat(committed()).isEqualTo(Zxid.of(2, 2));
    }

    /** Peer 3 has observed a rollback of peer 2, but its report is ignored while it is a learner. */
    @Test
    void usesLearnersRollbackReportOncePromoted() {
        // Regression, found by the simulator: a learner's rollback report was still ignored after its promotion.
        leader.established(range("1:5"), 2);
        Sighting rolledBack = Sighting.none(PeerId.of(2), storage(2)).forgetful();
        leader.linkUp(3, storage(33))
                .receive(3, new Message.FollowerInfo(3, Promise.NONE, CLUSTER_ID))
                .receive(3, new Message.AckEpoch(3, 2, range(), Place.NONE, Place.NONE, List.of(rolledBack)))
                .round(1);
        acks(3, "2:0");
        leader.durable();
        acks(3, "2:1");
        assertThat(leader.sent(Message.Reject.class)).isEmpty();
        acks(2, "2:1");
        assertThat(leader.sentTo(2, Message.Reject.class))
                .extracting(Message.Reject::reason)
                .containsExactly(Message.Rejection.ROLLED_BACK);
    }

    /** The promotion could not be committed and would take the vote from peer 3's previous directory. */
    @Test
    void promotesNoLearnerWithoutQuorum() {
        leader.established(range("1:5"), 2).linkDown(2);
        comes(3, storage(33));
        acks(3, "2:0");
        assertThat(bound(3)).isEmpty();
    }

    /**
     * Peers 4 and 5 join with new directories. Peer 4 is promoted but does not hold its seal yet. Returns the seal's
     * zxid.
     */
    private Zxid bindOneOfTwo() {
        five.established(range("1:5"), 2, 3);
        for (int learner : new int[] {4, 5}) {
            five.linkUp(learner, storage(10 * learner))
                    .receive(learner, new Message.FollowerInfo(learner, Promise.NONE, CLUSTER_ID))
                    .receive(learner, new Message.AckEpoch(learner, 2, range(), Place.NONE))
                    .receive(learner, new Message.Ack(learner, 2, Zxid.of(2, 0)));
        }
        five.round(1).durable();
        Zxid first = five.peer.status().last();
        for (int voter : new int[] {2, 3}) {
            five.receive(voter, new Message.Ack(voter, 2, first));
        }
        five.round(1).durable().round(1);
        Zxid seal = five.peer.status().last();
        assertThat(seal).isEqualTo(first.plus(1));
        for (int voter : new int[] {2, 3, 5}) {
            five.receive(voter, new Message.Ack(voter, 2, seal)).round(1);
        }
        assertThat(five.peer.status().last()).as("4 does not hold its seal").isEqualTo(seal);
        return seal;
    }

    @Test
    void promotesNextLearnerOncePreviousHoldsItsSeal() {
        Zxid seal = bindOneOfTwo();
        five.receive(4, new Message.Ack(4, 2, seal)).round(1);
        assertThat(five.peer.status().last()).isEqualTo(seal.plus(1));
    }

    @Test
    void nextPromotionDoesNotWaitForStalledDisk() {
        // Regression, found by the simulator: one learner with a stalled disk blocked all other promotions.
        Zxid seal = bindOneOfTwo();
        five.receive(4, new Message.HeartbeatAck(4, 2, 1, 1_001_000_000)).round(1);
        assertThat(five.peer.status().last()).isEqualTo(seal.plus(1));
    }

    @Test
    void promotesPeerAgainWithAnotherDirectory() {
        leader.established(range("1:5"), 2);
        comes(3, storage(33));
        acks(3, "2:0");
        leader.durable();
        acks(2, "2:1");
        leader.durable();
        acks(2, "2:2");
        comes(3, storage(34));
        acks(3, "2:0");
        assertThat(bound(3)).containsExactly(storage(33), storage(34));
        assertThat(leader.marks).contains(Mark.PROMOTED_AGAIN);
    }

    @Test
    void nextLeaderSealsInheritedConfiguration() {
        TreeMap<PeerId, StorageId> voters =
                new TreeMap<>(OnePeer.configuration(3).voters());
        voters.put(PeerId.of(3), storage(33));
        Recovered old = formed(1, 3, promise(1, 1), "1:5");
        OnePeer heir = new OnePeer(
                1,
                3,
                new Recovered(
                        old.storage(),
                        old.promise(),
                        null,
                        old.range(),
                        List.of(
                                old.configurations().get(0),
                                new ConfigurationEntry(
                                        Zxid.of(1, 4), new Configuration(CLUSTER_ID, voters, 1 << 20), null))));
        heir.established(range("1:5"), 2);
        Batch seal = ((StoreOp.Append) heir.ops.get(heir.ops.size() - 1)).batch();
        assertThat(seal.kind()).isEqualTo(RecordKind.SEAL);
        assertThat(seal.firstPayload().getLong()).isEqualTo(Zxid.of(1, 4).value());
        assertThat(heir.marks).contains(Mark.PROMOTION_INHERITED);
    }
}
