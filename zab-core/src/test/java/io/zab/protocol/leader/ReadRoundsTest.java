package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.Dropped;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.ReadRequest;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Read index requests at a leader. The test acts as its followers. With five peers, a quorum needs two followers. */
class ReadRoundsTest {
    private static final long EPOCH = 2;

    private final OnePeer peer = new OnePeer(3, 5, formed(3, 5, promise(1, 3), "1:5"));

    private void established() {
        peer.established(range("1:5"), 1, 2, 4).sent.clear();
    }

    private void ask(int from, long id) {
        peer.receive(from, new Message.ReadIndex(from, EPOCH, id));
    }

    private void beat(int from, long sequence) {
        peer.receive(from, new Message.HeartbeatAck(from, EPOCH, sequence, 0));
    }

    private long lastBeat() {
        List<Message.Heartbeat> all = peer.sentTo(1, Message.Heartbeat.class);
        return all.get(all.size() - 1).sequence();
    }

    private List<Message.ReadIndexReply> answers(int to) {
        return peer.sentTo(to, Message.ReadIndexReply.class);
    }

    private static Message.ReadIndexReply answer(int to, long id) {
        return new Message.ReadIndexReply(to, EPOCH, id, Zxid.of(EPOCH, 0));
    }

    @Test
    void sendsHeartbeatAtOnceAndWaitsForQuorum() {
        established();
        ask(1, 7);
        peer.round(0);
        assertThat(peer.sent(Message.Heartbeat.class)).hasSize(3);
        beat(1, lastBeat());
        assertThat(answers(1)).isEmpty();
        beat(2, lastBeat());
        assertThat(answers(1)).containsExactly(answer(1, 7));
    }

    @Test
    void replyToEarlierHeartbeatDoesNotConfirmRead() {
        established();
        peer.round(100);
        long before = lastBeat();
        ask(1, 7);
        peer.round(0);
        assertThat(lastBeat()).isEqualTo(before + 1);
        beat(1, before);
        beat(2, before);
        beat(4, before);
        assertThat(answers(1)).isEmpty();
        peer.round(100);
        beat(2, before + 2);
        beat(4, before + 1);
        assertThat(answers(1))
                .as("a reply to a later heartbeat confirms the read")
                .containsExactly(answer(1, 7));
    }

    @Test
    void requestsDuringRoundShareTheNext() {
        established();
        ask(1, 1);
        peer.round(0);
        ask(1, 2);
        ask(2, 1);
        ReadRequest own = peer.barrier("own");
        peer.round(0).round(0);
        long first = lastBeat();
        assertThat(peer.sentTo(1, Message.Heartbeat.class))
                .as("no second round within a heartbeat interval")
                .hasSize(1);

        beat(1, first);
        beat(2, first);
        peer.round(0);
        assertThat(answers(1)).containsExactly(answer(1, 1));
        assertThat(answers(2)).isEmpty();
        assertThat(peer.barriers).isEmpty();

        assertThat(lastBeat()).isEqualTo(first + 1);
        beat(1, first + 1);
        beat(4, first + 1);
        peer.round(0);
        assertThat(answers(1)).containsExactly(answer(1, 1), answer(1, 2));
        assertThat(answers(2)).containsExactly(answer(2, 1));
        assertThat(peer.barriers).containsExactly(own + " reached 2:0");
        assertThat(lastBeat()).as("no read is waiting").isEqualTo(first + 1);
        assertThat(peer.marks).contains(Mark.READS_SHARED_A_ROUND);
        assertThat(peer.marks).contains(Mark.READ_MISSED_A_ROUND);
    }

    @Test
    void overlappingRoundAnswersOnlyItsOwnRequestsWithItsOwnCommitPoint() {
        established();
        ask(1, 1);
        peer.round(0);
        long first = lastBeat();
        peer.propose("x");
        peer.round(0);
        Zxid written = peer.durable().peer.status().last();
        peer.receive(1, new Message.Ack(1, EPOCH, written));
        peer.receive(2, new Message.Ack(2, EPOCH, written));
        ask(1, 2);
        ask(2, 1);
        peer.round(100);
        long second = lastBeat();

        beat(1, first);
        beat(2, first);
        assertThat(answers(1)).containsExactly(answer(1, 1));
        assertThat(answers(2)).isEmpty();

        beat(1, second);
        beat(2, second);
        assertThat(answers(1)).containsExactly(answer(1, 1), new Message.ReadIndexReply(1, EPOCH, 2, written));
    }

    @Test
    void onSlowLinksARoundBeginsAnEighthOfTheRoundTripAfterThePreviousOne() {
        established();
        for (int id = 1; id <= 20; id++) {
            ask(1, id);
            peer.round(0).round(4);
            beat(1, lastBeat());
            beat(2, lastBeat());
        }
        ask(1, 21);
        peer.round(0);
        long first = lastBeat();
        ask(2, 1);
        peer.shortRoundIfSteady(100);
        assertThat(lastBeat()).isEqualTo(first);
        assertThat(peer.peer.roundDueNanos()).isEqualTo(400_000);

        peer.shortRoundIfSteady(400);
        beat(1, first);
        beat(2, first);
        assertThat(answers(1)).endsWith(answer(1, 21));
        assertThat(answers(2)).isEmpty();
        beat(1, first + 1);
        beat(2, first + 1);
        assertThat(answers(2)).containsExactly(answer(2, 1));
    }

    @Test
    void unconfirmedRoundsAreBoundedAndTheSurplusSharesALaterOne() {
        established();
        int requests = 2 * ReadRounds.ROUNDS_MAX;
        for (int id = 1; id <= requests; id++) {
            ask(1, id);
            beat(2, 0);
            peer.round(100);
        }
        beat(1, lastBeat());
        beat(2, lastBeat());
        assertThat(answers(1)).hasSize(ReadRounds.ROUNDS_MAX);

        peer.round(0);
        beat(1, lastBeat());
        beat(2, lastBeat());
        assertThat(answers(1)).hasSize(ReadRounds.ROUNDS_MAX + 1).endsWith(answer(1, requests));
    }

    /** Heartbeat replies are not ordered with acknowledgements. A read may see later commits, but does not have to. */
    @Test
    void readIndexIsCommitPointAtStartOfRound() {
        established();
        ask(1, 1);
        peer.round(0);
        peer.propose("x");
        peer.round(0);
        peer.receive(1, new Message.Ack(1, EPOCH, peer.peer.status().last()));
        peer.receive(2, new Message.Ack(2, EPOCH, peer.peer.status().last()));
        beat(1, lastBeat());
        beat(2, lastBeat());
        assertThat(answers(1)).containsExactly(answer(1, 1));
    }

    /** Heartbeats overtake records and are sent as fast as a quorum answers, so they could saturate a slow link. */
    @Test
    void laggingFollowerGetsOnlyPeriodicHeartbeats() {
        established();
        for (int id = 1; id <= 100; id++) {
            readOf(1, 2);
        }
        assertThat(peer.sentTo(1, Message.Heartbeat.class)).hasSize(100);
        assertThat(peer.sentTo(4, Message.Heartbeat.class)).hasSize(32);

        peer.round(100);
        long due = lastBeat();
        assertThat(peer.sentTo(4, Message.Heartbeat.class)).hasSize(33).last().matches(beat -> beat.sequence() == due);

        beat(4, due);
        readOf(1, 2);
        assertThat(peer.sentTo(4, Message.Heartbeat.class))
                .as("once it has answered")
                .hasSize(34);
    }

    /** Heartbeats sent before the follower joined do not count as unanswered. */
    @Test
    void lateJoinerIsNotTreatedAsLagging() {
        peer.established(range("1:5"), 1, 2).sent.clear();
        for (int id = 1; id <= 100; id++) {
            readOf(1, 2);
        }
        peer.linkUp(4)
                .receive(4, new Message.FollowerInfo(4, Promise.NONE, CLUSTER_ID))
                .durable();
        for (int id = 1; id <= 5; id++) {
            readOf(1, 2);
        }
        assertThat(peer.sentTo(4, Message.Heartbeat.class)).hasSize(5);
    }

    /** A skipped follower must still answer a heartbeat that was sent after the request. */
    @Test
    void skippedFollowerConfirmsWithLaterHeartbeat() {
        established();
        for (int id = 1; id <= 100; id++) {
            readOf(1, 2);
        }
        long seen = peer.sentTo(4, Message.Heartbeat.class).get(31).sequence();
        ask(1, ++question);
        peer.round(0);
        long asked = lastBeat();
        beat(1, asked);
        beat(4, seen);
        assertThat(answers(1)).hasSize(100);

        peer.round(100);
        beat(4, asked + 1);
        assertThat(answers(1)).hasSize(101);
    }

    private long question;

    /** Runs one read of {@code asker}, confirmed by it and {@code other}, without advancing time. */
    private void readOf(int asker, int other) {
        ask(asker, ++question);
        peer.round(0);
        beat(asker, lastBeat());
        beat(other, lastBeat());
    }

    @Test
    void learnerGetsRepliesButDoesNotConfirm() {
        peer.linkUp(1).linkUp(2).linkUp(4, OnePeer.storage(44)).peer.declareCandidate();
        peer.round(1);
        for (int id : new int[] {1, 2, 4}) {
            peer.receive(id, new Message.FollowerInfo(id, Promise.NONE, CLUSTER_ID));
        }
        peer.durable();
        for (int id : new int[] {1, 2, 4}) {
            peer.receive(id, new Message.AckEpoch(id, EPOCH, range("1:5"), Place.NONE));
        }
        peer.durable();
        for (int id : new int[] {1, 2, 4}) {
            peer.receive(id, new Message.Ack(id, EPOCH, Zxid.of(EPOCH, 0)));
        }
        ask(4, 1);
        peer.round(1);
        beat(1, lastBeat());
        beat(4, lastBeat());
        assertThat(answers(4)).isEmpty();
        beat(2, lastBeat());
        assertThat(answers(4)).containsExactly(answer(4, 1));
    }

    @Test
    void prospectiveLeaderAnswersNoReads() {
        peer.leading(1, 2);
        ask(1, 1);
        peer.barrier("own");
        peer.round(0);
        assertThat(peer.dropped).contains(Dropped.NOT_IN_THIS_PHASE);
        beat(1, 1);
        beat(2, 1);
        peer.round(0);
        assertThat(answers(1)).isEmpty();
        assertThat(peer.barriers).isEmpty();
    }

    /** Between its sessions, the follower may have followed another leader. */
    @Test
    void discardsHeartbeatRepliesOfEarlierSession() {
        established();
        ask(1, 1);
        ask(2, 1);
        peer.round(0);
        beat(1, lastBeat());
        peer.receive(1, OnePeer.info(11, promise(EPOCH, 3), EPOCH + ":0"));
        beat(2, lastBeat());
        assertThat(peer.sent(Message.ReadIndexReply.class)).isEmpty();
        beat(4, lastBeat());
        assertThat(answers(2)).containsExactly(answer(2, 1));
        assertThat(answers(1)).isEmpty();
    }

    @Test
    void ownReadsWaitForNextLeaderAfterStepDown() {
        established();
        ReadRequest own = peer.barrier("own");
        peer.round(0).pass(1000);
        assertThat(peer.role()).isEqualTo(io.zab.Role.LOOKING);
        assertThat(peer.marks).contains(Mark.READ_NOT_CONFIRMED);
        assertThat(peer.barriers).isEmpty();
        peer.peer.close(io.zab.Reason.CLOSED);
        assertThat(peer.barriers).containsExactly(own + " failed CLOSED WAITING");
    }

    /**
     * No current code path gets here, because a leader's accepted epoch changes only with its role. This guards against
     * future changes.
     */
    @Test
    void leaderConfirmsOnlyWhileItsAcceptedEpochIsUnchanged() {
        PeerContext context = new PeerContext(
                new PeerSettings(
                        PeerId.of(1),
                        new TreeSet<>(List.of(PeerId.of(1))),
                        0,
                        OnePeer.boot(1),
                        1 << 20,
                        OnePeer.TIMINGS,
                        PeerSettings.Limits.defaults()),
                DriverSettings.NONE,
                formed(1, 1, promise(2, 1), "1:5", "2:0"),
                peer,
                new SplittableRandom(1));
        Followers followers = new Followers(context);
        ReadRounds rounds = new ReadRounds(context, followers, new LeaderReplication(context, followers), 2);
        context.barriers.add(new OnePeer.Named("first", Long.MAX_VALUE));
        rounds.addRequest(followers.own(), context.barriers.startRequest());
        rounds.begin();
        assertThat(peer.barriers).containsExactly("first reached 1:0");

        context.savePromise(promise(3, 1));
        context.barriers.add(new OnePeer.Named("second", Long.MAX_VALUE));
        rounds.addRequest(followers.own(), context.barriers.startRequest());
        rounds.begin();
        assertThat(peer.barriers).hasSize(1);
    }

    @Test
    void requestNeedsARoundOnceTheLeaderHasAcceptedALaterEpoch() {
        assertThat(answersAtOnce(OnePeer.storage(3), EPOCH)).isTrue();
        assertThat(answersAtOnce(OnePeer.storage(3), EPOCH + 1)).isFalse();
    }

    @Test
    void requestNeedsARoundIfTheLeaderIsNoVotingMember() {
        assertThat(answersAtOnce(OnePeer.storage(33), EPOCH)).isFalse();
    }

    /** Creates a leader of three voters directly, because no current code path leads to these states. */
    private boolean answersAtOnce(StorageId directory, long acceptedEpoch) {
        var voters = new TreeSet<>(List.of(PeerId.of(1), PeerId.of(2), PeerId.of(3)));
        Recovered found = formed(3, 3, promise(acceptedEpoch, 3), "1:5", "2:0");
        PeerContext context = new PeerContext(
                new PeerSettings(
                        PeerId.of(3),
                        voters,
                        0,
                        OnePeer.boot(3),
                        1 << 20,
                        OnePeer.TIMINGS,
                        PeerSettings.Limits.defaults()),
                DriverSettings.NONE,
                new Recovered(directory, found.promise(), null, found.range(), found.configurations()),
                peer,
                new SplittableRandom(1));
        Followers followers = new Followers(context);
        var link = new Links.Link(
                PeerId.of(1),
                1,
                new Opening(OnePeer.storage(1), OnePeer.boot(1), Promise.NONE, Zxid.NONE),
                1,
                voters,
                0);
        context.links.add(link);
        ReadRounds rounds = new ReadRounds(context, followers, new LeaderReplication(context, followers), EPOCH);
        peer.sent.clear();
        rounds.addRequest(followers.open(link, OnePeer.info(1, promise(EPOCH, 3), "2:0")), 1);
        rounds.confirm();
        return !answers(1).isEmpty();
    }
}
