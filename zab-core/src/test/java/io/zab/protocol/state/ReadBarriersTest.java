package io.zab.protocol.state;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerEntry;
import io.zab.message.PeerState;
import io.zab.message.ReadResult;
import io.zab.message.SyncPlan;
import io.zab.protocol.Dropped;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.ReadRequest;
import io.zab.protocol.history.HistoryTest;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads at a follower. The test acts as its leader and its application. */
class ReadBarriersTest {
    private final OnePeer peer = new OnePeer(1, 3, formed(1, 3, promise(2, 3), "1:5", "2:3"));
    private long session;

    /** Follows {@code leader} in {@code epoch} and is up to date. */
    private void open(int leader, long epoch) {
        peer.linkUp(leader);
        peer.sent.clear();
        peer.receive(leader, peer.notify(leader, PeerState.LEADING_ESTABLISHED, "2:3", null, leader, epoch))
                .round(1);
        session = peer.only(Message.FollowerInfo.class).session();
        peer.receive(leader, new Message.NewEpoch(session, epoch)).durable();
        peer.receive(leader, new Message.Sync(session, epoch, new SyncPlan.Diff(Zxid.of(2, 3)), null));
        if (epoch > 2) {
            peer.receive(
                    leader, new Message.Records(session, epoch, OnePeer.batch("2:3", epoch + ":0"), Zxid.of(2, 3), 0));
        }
        peer.durable();
        peer.receive(
                leader,
                new Message.UpToDate(
                        session, epoch, Zxid.of(2, 1), peer.peer.status().last(), 1000));
    }

    private List<Long> asked(int leader) {
        return peer.sentTo(leader, Message.ReadIndex.class).stream()
                .map(Message.ReadIndex::id)
                .toList();
    }

    private void answer(int leader, long epoch, long id, String point) {
        peer.receive(leader, new Message.ReadIndexReply(session, epoch, id, Zxid.parse(point)));
    }

    @Test
    void readsOfOneRoundShareOneRequest() {
        open(3, 2);
        peer.barrier("a");
        peer.barrier("b");
        peer.round(1).round(1);
        assertThat(asked(3)).containsExactly(1L);

        answer(3, 2, 1, "2:2");

        assertThat(peer.barriers).containsExactly("a reached 2:2", "b reached 2:2");
        assertThat(peer.marks).contains(Mark.READS_SHARED_A_REQUEST);
    }

    @Test
    void readsArrivingDuringRequestShareTheNext() {
        open(3, 2);
        peer.barrier("first");
        peer.round(1);
        for (int i = 0; i < 1000; i++) {
            peer.barrier("later");
            peer.round(0);
        }
        assertThat(asked(3)).containsExactly(1L);

        answer(3, 2, 1, "2:2");
        assertThat(peer.barriers).containsExactly("first reached 2:2");
        peer.round(0);
        assertThat(asked(3)).containsExactly(1L, 2L);
        answer(3, 2, 1, "2:2");
        assertThat(peer.barriers)
                .as("the reply to the first request does not cover later reads")
                .hasSize(1);

        answer(3, 2, 2, "2:3");
        assertThat(peer.barriers).hasSize(1001).last().isEqualTo("later reached 2:3");
    }

    /** Starts requests 1 to 3, a heartbeat interval apart, with one read each. */
    private void overlapThreeRequests() {
        open(3, 2);
        for (String name : List.of("a", "b", "c")) {
            peer.barrier(name);
            peer.round(100);
        }
    }

    @Test
    void requestsOverlapOnceOneIsUnansweredForAHeartbeatInterval() {
        overlapThreeRequests();
        peer.barrier("d");
        peer.round(99);
        assertThat(asked(3)).containsExactly(1L, 2L, 3L);
        assertThat(peer.peer.status().reads()).isEqualTo(4);
        peer.round(1);
        assertThat(asked(3)).containsExactly(1L, 2L, 3L, 4L);
    }

    /** Runs reads one after the other, whose replies each take this long, and returns the last id. */
    private long readInTurn(int count, long micros) {
        for (int left = count; left > 0; left--) {
            peer.barrier("earlier");
            peer.shortRoundIfSteady(0);
            peer.shortRoundIfSteady(micros);
            answer(3, 2, asked(3).getLast(), "2:2");
        }
        peer.barriers.clear();
        return asked(3).getLast();
    }

    /** Starts a read, and returns whether a request is sent this much later. */
    private boolean asksAfter(long micros, String name) {
        int before = asked(3).size();
        peer.barrier(name);
        peer.shortRoundIfSteady(micros);
        return asked(3).size() > before;
    }

    @Test
    void onASlowLinkAReadWaitsAnEighthOfTheRoundTripAndNeedsItsOwnReply() {
        open(3, 2);
        long last = readInTurn(20, 4_000);
        assertThat(asksAfter(0, "a")).isTrue();
        assertThat(peer.peer.awaitsReadIndex()).as("no timer is set yet").isFalse();

        assertThat(asksAfter(100, "b")).isFalse();
        assertThat(peer.peer.roundDueNanos()).isEqualTo(400_000);
        assertThat(peer.peer.awaitsReadIndex()).isTrue();
        assertThat(asksAfter(400, "c")).isTrue();
        assertThat(peer.peer.roundDueNanos()).isZero();

        answer(3, 2, last + 1, "2:2");
        assertThat(peer.barriers).containsExactly("a reached 2:2");
        answer(3, 2, last + 2, "2:3");
        assertThat(peer.barriers).containsExactly("a reached 2:2", "b reached 2:3", "c reached 2:3");
    }

    /** It runs in the peer's virtual time. The callers return one by one, so each reply causes a burst. */
    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void sixtyFourCallersNeedLittleMoreThanOneRoundTripEach(int roundTripMicros) {
        open(3, 2);
        record Sent(long id, int micros) {}
        ArrayDeque<Sent> inFlight = new ArrayDeque<>();
        int idle = 64;
        int reads = 0;
        for (int micros = 0; micros < 40 * roundTripMicros; micros += 20) {
            if (!inFlight.isEmpty() && micros - inFlight.getFirst().micros >= roundTripMicros) {
                answer(3, 2, inFlight.removeFirst().id, "2:2");
                idle += peer.barriers.size();
                reads += micros >= 20 * roundTripMicros ? peer.barriers.size() : 0;
                peer.barriers.clear();
            }
            if (idle > 0) {
                idle--;
                peer.barrier("read");
            }
            peer.sent.clear();
            peer.shortRoundIfSteady(20);
            for (long id : asked(3)) {
                inFlight.add(new Sent(id, micros));
            }
        }

        assertThat(20.0 * 64 / reads).isBetween(1.0, 1.2);
    }

    @Test
    void aFewSlowRepliesOnAFastLinkCauseNoOverlapAndNoTimer() {
        open(3, 2);
        readInTurn(20, 4_000);
        readInTurn(1, 100);
        readInTurn(3, 20_000);
        assertThat(asksAfter(0, "a")).isTrue();
        assertThat(peer.peer.awaitsReadIndex()).isTrue();

        assertThat(asksAfter(5_000, "b")).isFalse();
        assertThat(peer.peer.roundDueNanos()).isZero();
    }

    @Test
    void requestsStopPilingUpWhenTheRepliesStall() {
        open(3, 2);
        long last = readInTurn(20, 4_000);
        for (int left = 50; left > 0; left--) {
            asksAfter(500, "a");
        }

        assertThat(asked(3).getLast()).isEqualTo(last + ReadPace.OVERLAP_MAX);
    }

    /** A leader may skip an id, because its reply covers the earlier requests. */
    @Test
    void replyAnswersItsOwnAndEarlierRequestsButNoLaterOne() {
        overlapThreeRequests();
        answer(3, 2, 2, "2:2");
        assertThat(peer.barriers).containsExactly("a reached 2:2", "b reached 2:2");
        answer(3, 2, 3, "2:3");
        assertThat(peer.barriers).containsExactly("a reached 2:2", "b reached 2:2", "c reached 2:3");
    }

    @Test
    void resendsOverlappingRequestsToNextLeaderInOrder() {
        overlapThreeRequests();
        peer.linkDown(3).round(1);
        peer.barrier("d");
        open(2, 3);
        peer.round(1);
        answer(2, 3, 4, "3:0");
        assertThat(peer.barriers).containsExactly("a reached 3:0", "b reached 3:0", "c reached 3:0", "d reached 3:0");
    }

    /** An unanswered request whose reads have expired must not delay later reads. */
    @Test
    void expiredRequestDoesNotBlockLaterReads() {
        open(3, 2);
        peer.barrier("late", peer.now() + 30 * OnePeer.MS);
        peer.round(1);
        peer.barrier("next");
        peer.round(1);
        assertThat(asked(3)).containsExactly(1L);

        peer.round(40);
        assertThat(peer.barriers).containsExactly("late failed DEADLINE ASKED");
        assertThat(asked(3)).containsExactly(1L, 2L);
        answer(3, 2, 1, "2:2");
        assertThat(peer.barriers)
                .as("that request was sent before the next read began")
                .hasSize(1);
        answer(3, 2, 2, "2:3");
        assertThat(peer.barriers).last().isEqualTo("next reached 2:3");
    }

    @Test
    void sendsNoReadIndexBeforeUpToDate() {
        peer.barrier("a");
        long early = peer.followingIn(3, 2);
        peer.round(1);
        assertThat(asked(3)).isEmpty();
        peer.receive(3, new Message.ReadIndexReply(early, 2, 9, Zxid.of(2, 3)));
        assertThat(peer.barriers).isEmpty();
        assertThat(peer.dropped).contains(Dropped.NOT_IN_THIS_PHASE);
    }

    @Test
    void resendsUnansweredReadsToNextLeaderInOrder() {
        open(3, 2);
        peer.barrier("a");
        peer.round(1);
        long first = session;
        peer.linkDown(3).round(1);
        peer.barrier("b");

        open(2, 3);
        peer.round(1);
        peer.receive(2, new Message.ReadIndexReply(first, 2, 1, Zxid.of(2, 1)));
        assertThat(peer.barriers).as("a reply from another session is ignored").isEmpty();

        assertThat(asked(2)).containsExactly(2L);
        answer(2, 3, 2, "3:0");
        assertThat(peer.barriers).containsExactly("a reached 3:0", "b reached 3:0");
        assertThat(peer.marks).contains(Mark.READ_ASKED_AGAIN);
    }

    /** The read index was confirmed after the read began, so it stays valid under a new leader. */
    @Test
    void doesNotResendAnsweredReads() {
        open(3, 2);
        peer.barrier("a");
        peer.round(1);
        answer(3, 2, 1, "2:3");
        peer.linkDown(3).round(1);
        open(2, 3);
        peer.round(1);
        assertThat(asked(2)).isEmpty();
        assertThat(peer.marks).doesNotContain(Mark.READ_ASKED_AGAIN);
    }

    @Test
    void readIndexReplyAdvancesCommitPoint() {
        open(3, 2);
        peer.barrier("a");
        peer.round(1);
        answer(3, 2, 1, "2:3");
        assertThat(peer.peer.status().committed()).isEqualTo(Zxid.of(2, 3));
    }

    /** Applies this process's registration record, and then loses the leader. */
    private void serveAndLoseLeader() {
        open(3, 2);
        peer.receive(3, new Message.Records(session, 2, OnePeer.batch("2:3", "2:4", "h"), Zxid.of(2, 3), 0))
                .round(1)
                .answer(new ReadResult.Batches(List.of(
                        HistoryTest.forming("0:0", "1:0", 3),
                        HistoryTest.seal("1:0", "1:1", "1:0"),
                        OnePeer.batch("1:1", "1:2", "a", "b", "c", "d"),
                        OnePeer.batch("1:5", "2:0"),
                        OnePeer.batch("2:0", "2:1", "e"),
                        OnePeer.batch("2:1", "2:2", "f", "g"))));
        peer.appliedUpTo("2:3", new PeerEntry(PeerId.of(1), Zxid.of(2, 3), OnePeer.boot(1), 0))
                .round(1);
        assertThat(peer.peer.status().ready()).isTrue();
        peer.linkDown(3).round(1);
    }

    @Test
    void localReadWaitsUntilThePeerIsFirstReady() {
        peer.peer.barrierAt(new OnePeer.Named("a", Long.MAX_VALUE), Zxid.NONE);
        peer.peer.barrierAt(new OnePeer.Named("brief", peer.now() + 30 * OnePeer.MS), Zxid.NONE);
        peer.round(40);
        assertThat(peer.barriers).containsExactly("brief failed DEADLINE CATCHING_UP");

        serveAndLoseLeader();

        assertThat(peer.barriers).containsExactly("brief failed DEADLINE CATCHING_UP", "a reached 0:0");
    }

    @Test
    void readAtGivenZxidNeedsNoLeader() {
        serveAndLoseLeader();
        peer.peer.barrierAt(new OnePeer.Named("a", Long.MAX_VALUE), Zxid.of(7, 7));
        assertThat(peer.barriers).containsExactly("a reached 7:7");
        assertThat(peer.peer.status().reads()).isOne();
    }

    @Test
    void expiredReadReportsItsPhase() {
        peer.barrier("waits", peer.now() + 30 * OnePeer.MS);
        peer.round(40);
        assertThat(peer.barriers).containsExactly("waits failed DEADLINE WAITING");
        peer.barriers.clear();

        open(3, 2);
        peer.barrier("asked", peer.now() + 30 * OnePeer.MS);
        peer.round(1).round(40);
        assertThat(peer.barriers).containsExactly("asked failed DEADLINE ASKED");
        answer(3, 2, 1, "2:3");
        assertThat(peer.barriers).hasSize(1);
        peer.barriers.clear();

        peer.barrier("pointed", peer.now() + 30 * OnePeer.MS);
        peer.round(1);
        answer(3, 2, 2, "2:3");
        peer.round(40).round(40);
        assertThat(peer.barriers).containsExactly("pointed reached 2:3", "pointed failed DEADLINE WAITING_FOR_APPLY");
        assertThat(peer.peer.status().reads()).isZero();
        assertThat(peer.marks)
                .contains(Mark.READ_EXPIRED_UNASKED, Mark.READ_EXPIRED_UNANSWERED, Mark.READ_EXPIRED_UNAPPLIED);
    }

    @Test
    void forgetsCompletedRead() {
        serveAndLoseLeader();
        ReadRequest local = new OnePeer.Named("a", peer.now() + 30 * OnePeer.MS);
        peer.peer.barrierAt(local, Zxid.NONE);
        peer.peer.barriersDone(List.of(local));
        peer.round(100);
        peer.peer.close(Reason.CLOSED);
        assertThat(peer.barriers).containsExactly("a reached 0:0");
    }

    @Test
    void closeFailsAllPendingReads() {
        open(3, 2);
        peer.barrier("pointed");
        peer.round(1);
        answer(3, 2, 1, "2:3");
        peer.barrier("asked");
        peer.round(1);
        peer.barrier("waits");
        peer.peer.close(Reason.CLOSED);
        peer.barrier("late");
        peer.peer.barrierAt(new OnePeer.Named("later", Long.MAX_VALUE), Zxid.NONE);

        // The role ends first, which puts the read in flight back into the waiting state.
        assertThat(peer.barriers)
                .containsExactlyInAnyOrder(
                        "pointed reached 2:3",
                        "asked failed CLOSED WAITING",
                        "waits failed CLOSED WAITING",
                        "pointed failed CLOSED WAITING_FOR_APPLY",
                        "late failed CLOSED WAITING",
                        "later failed CLOSED WAITING");
    }
}
