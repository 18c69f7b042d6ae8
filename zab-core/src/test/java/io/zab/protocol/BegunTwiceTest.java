package io.zab.protocol;

import static io.zab.protocol.OnePeer.boot;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.info;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static io.zab.protocol.OnePeer.storage;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.Ends;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.RecordKind;
import io.zab.message.Sighting;
import io.zab.message.SyncPlan;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Rule B10: a data directory was put back from an older copy while nobody ran who remembers that an epoch was led before; its zxids are then those of two
 * histories, and only the leadership in each record tells them apart.
 */
class BegunTwiceTest {
    /** Peer 1 of five, whose log ends in epoch 1, which a process of leadership 7 has led. */
    private final OnePeer leader = new OnePeer(1, 5, formed(1, 5, promise(1, 1), "1:5#7"));

    private static Message.AckEpoch ack(int session, String knownCommit, String... ends) {
        return new Message.AckEpoch(session, 2, range(ends), Ends.place(knownCommit));
    }

    private void isRefusedInWords(int peer) {
        assertThat(leader.sentTo(peer, Message.Reject.class)).singleElement().satisfies(reject -> {
            assertThat(reject.reason()).isEqualTo(Message.Rejection.FOREIGN_HISTORY);
            assertThat(reject.why()).contains("started twice", "older copy", "delete neither data directory");
        });
    }

    @Test
    void whoHasOtherRecordsOfAnEpochIsRefusedInWordsAndDoesNotCount() {
        leader.leading(2, 3).receive(2, ack(2, "0:0", "1:5#7")).receive(3, ack(3, "0:0", "1:5#8"));
        isRefusedInWords(3);
        assertThat(leader.ops).as("no epoch begins with two of five").hasSize(1);
    }

    /** Its log ends later, but to adopt it would mix the two. */
    @Test
    void norIsItsHistoryAdopted() {
        leader.leading(2, 3, 4).receive(3, ack(3, "0:0", "1:9#8"));
        leader.receive(2, ack(2, "0:0", "1:5#7")).receive(4, ack(4, "0:0", "1:5#7"));
        isRefusedInWords(3);
        assertThat(leader.sent(Message.Pull.class)).isEmpty();
    }

    /** What it knows to be committed has the zxid of another record here. */
    @Test
    void norIsAnythingHeardOfWhatItKnowsToBeCommitted() {
        leader.leading(2, 3, 4)
                .receive(4, ack(4, "1:8#8", "1:9#8"))
                .receive(2, ack(2, "0:0", "1:5#7"))
                .receive(3, ack(3, "0:0", "1:5#7"));
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        assertThat(leader.ops).as("the epoch begins").hasSize(2);
    }

    /** Else the majority that agrees would stop as soon as the other history comes back. */
    @Test
    void norIsItsWordTakenOfWhoseDirectoryIsOlder() {
        leader.established(range("1:5#7"), 2, 3).linkUp(4).receive(4, info(4, promise(1, 1), "1:5"));
        leader.receive(
                4,
                new Message.AckEpoch(
                        4,
                        2,
                        range("1:5#8"),
                        Place.NONE,
                        Place.NONE,
                        List.of(Sighting.none(PeerId.of(2), storage(2)).forgetful())));
        isRefusedInWords(4);
        assertThat(leader.sentTo(2, Message.Reject.class)).isEmpty();
    }

    /** It has promised this very epoch to this very peer, which has not asked for that yet: an earlier process has, whose directory was put back since. */
    @Test
    void anEpochThatSomebodyHasPromisedToThisPeerBeforeIsNotBegunAgain() {
        leader.leading(2, 3).linkUp(4).receive(4, info(4, promise(2, 1), "1:5"));
        assertThat(leader.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
    }

    /** Whoever has promised it to this process comes back with the same promise. */
    @Test
    void whoeverWasAskedForThePromiseMayComeBackWithIt() {
        leader.leading(2, 3, 4).linkDown(2).linkUp(2).receive(2, info(22, promise(2, 1), "1:5"));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
    }

    /** Peer 4, with a commit that the others lack. */
    private void tellsThatPeer2HasForgotten() {
        leader.receive(
                4,
                new Message.AckEpoch(
                        4,
                        2,
                        range("1:9#7"),
                        Ends.place("1:9#7"),
                        Place.NONE,
                        List.of(Sighting.none(PeerId.of(2), storage(2)).forgetful())));
    }

    /** It knows a commit that the majority has gone on without: for what it has seen of peer 2 before that the majority does not end. */
    @Test
    void norOfWhoeverCannotFollowTheHistoryThatIsServed() {
        leader.established(range("1:5#7"), 2, 3).linkUp(4).receive(4, info(4, promise(1, 1), "1:9"));
        tellsThatPeer2HasForgotten();
        assertThat(leader.sentTo(4, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.FOREIGN_HISTORY);
        assertThat(leader.sentTo(2, Message.Reject.class)).isEmpty();
    }

    /** Nobody relies on that history yet: the epoch record is only written, and no quorum holds it. */
    @Test
    void butTakenIsTheWordOfWhoeverCouldNotFollowAHistoryThatIsNotServedYet() {
        leader.leading(2, 3, 4).receive(2, ack(2, "0:0", "1:5#7")).receive(3, ack(3, "0:0", "1:5#7"));
        assertThat(leader.durable().ops).as("the epoch begins").hasSize(2);
        tellsThatPeer2HasForgotten();
        assertThat(leader.sentTo(2, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.ROLLED_BACK);
    }

    @Test
    void aCommitOfAnotherBeginningIsNotLearntFromAVote() {
        leader.linkUp(2).receive(2, knowing("1:4#8"));
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        leader.receive(2, knowing("1:4#7"));
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 4));
    }

    private Message.Notify knowing(String committed) {
        Message.Notify none = leader.knowing(2, "1:9", "0:0");
        return new Message.Notify(none.state(), none.own(), null, false, none.heard(), null, 0, Ends.place(committed));
    }

    /** An earlier process of the leader led it, and its directory has forgotten that. Nothing is lost as long as no second history of that epoch begins. */
    @Test
    void anEpochOfWhichSomebodyHasRecordsIsNotBegunAgain() {
        leader.leading(2, 3).linkUp(4).receive(4, info(4, promise(2, 1), "2:7"));
        assertThat(leader.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
        assertThat(leader.ops).as("its promise").hasSize(1);
    }

    @Test
    void norIfOneThatDoesNotCountHasThem() {
        leader.linkUp(4, storage(44)).linkUp(2).linkUp(3).peer.declareCandidate();
        leader.round(1).receive(4, info(4, promise(2, 1), "2:7"));
        leader.receive(2, info(2, promise(1, 1), "1:5")).receive(3, info(3, promise(1, 1), "1:5"));
        assertThat(leader.durable().sent(Message.NewEpoch.class)).hasSize(3).allMatch(offer -> offer.epoch() == 3);
    }

    @Test
    void norIfItHasOnlyPromisedThemToThisPeer() {
        leader.linkUp(4, storage(44)).linkUp(2).linkUp(3).peer.declareCandidate();
        leader.round(1).receive(4, info(4, promise(2, 1), "1:5"));
        leader.receive(2, info(2, promise(1, 1), "1:5")).receive(3, info(3, promise(1, 1), "1:5"));
        assertThat(leader.durable().sent(Message.NewEpoch.class)).hasSize(3).allMatch(offer -> offer.epoch() == 3);
    }

    @Test
    void whoHasOtherRecordsOfAnEpochThatHasBegunIsRefused() {
        leader.established(range("1:5#7"), 2, 3).linkUp(4).receive(4, info(4, promise(2, 1), "2:7"));
        leader.receive(4, ack(4, "0:0", "1:5#7", "2:7#8"));
        isRefusedInWords(4);
    }

    @Test
    void notWhoHasThemFromThisLeader() {
        leader.established(range("1:5#7"), 2, 3).linkDown(2).linkUp(2).receive(2, info(8, promise(2, 1), "2:0"));
        leader.receive(2, ack(8, "0:0", "1:5#7", "2:0#" + boot(1).leadership()));
        assertThat(leader.sent(Message.Reject.class)).isEmpty();
        assertThat(leader.sentTo(2, Message.Sync.class)).last().matches(sync -> sync.session() == 8);
    }

    /** The others may have one history, and serve: so it does not stand again while just they are here. */
    @Test
    void whoIsElectedForAHistoryThatTheOthersCannotTakeMakesRoom() {
        leader.whoseReadsBringNothing().leading(2, 3);
        leader.receive(2, ack(2, "0:0", "1:3#8")).receive(3, ack(3, "0:0", "1:3#8"));
        leader.receive(2, leader.notify(2, PeerState.LOOKING, "1:3", null, null, 0));
        leader.receive(3, leader.notify(3, PeerState.LOOKING, "1:3", null, null, 0));
        leader.pass(1200, 2, 3);
        assertThat(leader.reasons).last().isEqualTo(Reason.DISCOVERY_TIMEOUT);
        assertThat(leader.peer.status().missing()).contains("started twice");
        leader.pass(5000, 2, 3);
        assertThat(leader.role()).isEqualTo(Role.LOOKING);
        assertThat(leader.sent(Message.Notify.class)).last().matches(notify -> !notify.candidate());
    }

    /** It has led, was refused by others and has adopted since: what it heard of them must not keep those from leading who agree with it. */
    @Test
    void norIsAnythingHeardThatContradictsTheTellersOwnHistory() {
        leader.leading(2, 3, 4)
                .receive(4, ack(4, "1:9#8", "1:5#7"))
                .receive(2, ack(2, "0:0", "1:5#7"))
                .receive(3, ack(3, "0:0", "1:5#7"));
        assertThat(leader.ops).as("the epoch begins").hasSize(2);
    }

    // ---- the follower

    @Test
    void recordsOfAnotherBeginningAreNeverAppended() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:5#7"));
        long session = follower.followingIn(1, 2);
        follower.receive(1, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(1, 5)), null));
        BatchBuilder other = new BatchBuilder(Zxid.of(1, 5), Zxid.of(1, 6), 0, 8);
        other.add(RecordKind.SEAL, ByteBuffer.allocate(Long.BYTES));
        follower.receive(1, new Message.Records(session, 2, other.build(), Zxid.NONE, 0));
        assertThat(follower.reasons).last().isEqualTo(Reason.PROTOCOL_VIOLATION);
        assertThat(follower.peer.status().last()).isEqualTo(Zxid.of(1, 5));
    }

    /** Its leader leads the epoch a second time, and tells of a commit before it has compared the two histories. */
    @Test
    void norIsACommitTakenBeforeTheHistoriesAreOne() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(2, 1), "1:5#7", "2:7#8"));
        long session = follower.followingIn(1, 2);
        follower.receive(1, new Message.Heartbeat(session, 2, 1, Zxid.of(2, 5), 0, 0));
        assertThat(follower.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        follower.receive(1, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(2, 7)), null));
        follower.receive(1, new Message.Heartbeat(session, 2, 2, Zxid.of(2, 5), 0, 0));
        assertThat(follower.peer.status().committed()).isEqualTo(Zxid.of(2, 5));
    }

    @Test
    void noCommitIsToldBeforeTheHistoriesAreOne() {
        leader.leading(2, 3, 4).receive(2, ack(2, "1:4#7", "1:5#7")).pass(200, 2, 3, 4);
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 4));
        assertThat(leader.sent(Message.Heartbeat.class))
                .isNotEmpty()
                .allMatch(heartbeat -> heartbeat.commit().equals(Zxid.NONE));
    }

    @Test
    void whoIsRefusedSaysWhy() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:5#7"));
        long session = follower.followingIn(1, 2);
        follower.receive(
                1, new Message.Reject(session, Message.Rejection.FOREIGN_HISTORY, "since it is Monday", promise(2, 1)));
        assertThat(follower.peer.status().missing()).contains("rejected this peer: since it is Monday");
    }
}
