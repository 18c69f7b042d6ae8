package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peer 3 leads, and peer 1 acknowledges everything. Peer 2 has a full window and lacks committed records. */
class LaggingVoterTest {
    private static final int WINDOW = 8_000;
    private static final PeerSettings.Limits LIMITS =
            new PeerSettings.Limits(1000, 1 << 20, WINDOW, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 100, 10, 1_000_000);

    private final OnePeer leader = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), LIMITS);
    private final long[] diskMillis = new long[3];
    private long sequence;

    private void letPeerTwoLag() {
        leader.withEmptyReads().established(range("1:5"), 1, 2);
        assertThat(offer(20)).isEqualTo(20);
        acknowledge(1);
        leader.durable();
    }

    /** Forwards requests of a batch each, and returns how many batches the leader then proposes. */
    private long offer(int requests) {
        Zxid before = last();
        for (int i = 0; i < requests; i++) {
            RequestBlock.Builder block = new RequestBlock.Builder(64);
            block.add(RecordKind.TRANSACTION, 0, 1, 9, ++sequence, OnePeer.bytes("x".repeat(800)));
            leader.receive(1, new Message.Forward(1, 2, block.build()));
        }
        leader.round(1);
        return last().counter() - before.counter();
    }

    private Zxid last() {
        return leader.peer.status().last();
    }

    private void acknowledge(int follower) {
        for (int windows = 0; windows < 4; windows++) {
            Zxid sent = leader.sentTo(follower, Message.Records.class).stream()
                    .filter(records -> records.batch() != null)
                    .map(records -> records.batch().last())
                    .reduce(Zxid.NONE, Zxid::max);
            leader.receive(follower, new Message.Ack(follower, 2, sent)).round(1);
        }
    }

    @Test
    void leaderProposesAQuarterOfAWindowPerCommitUntilTheVoterHasCaughtUp() {
        letPeerTwoLag();

        assertThat(offer(20)).isEqualTo(3);
        assertThat(leader.marks).contains(Mark.PAUSED_FOR_LAGGING_VOTER);
        leader.durable().receive(1, new Message.Ack(1, 2, last())).round(1);
        assertThat(last().counter()).as("commits go on without peer 2").isEqualTo(26);

        acknowledge(2);
        assertThat(last().counter()).isEqualTo(40);
    }

    /** Peers 1 and 2 answer each heartbeat after these delays. */
    private void reply(int firstMillis, int secondMillis, int forMillis) {
        int[] delays = {0, firstMillis, secondMillis};
        List<Long> newest = new ArrayList<>();
        for (int step = 0; step < forMillis / 10; step++) {
            leader.pass(10, 1, 2);
            newest.add(leader.sent(Message.Heartbeat.class).stream()
                    .mapToLong(Message.Heartbeat::sequence)
                    .max()
                    .orElse(0));
            for (int peer = 1; peer <= 2; peer++) {
                if (step >= delays[peer] / 10) {
                    leader.receive(
                            peer,
                            new Message.HeartbeatAck(
                                    peer, 2, newest.get(step - delays[peer] / 10), diskMillis[peer] * 1_000_000));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"60, 300, 20", "60, 100, 20", "0, 40, 20", "0, 10, 3", "300, 300, 3", "300, 60, 3"})
    void laggingVoterSlowsTheLeaderOnlyIfItIsAboutAsNearAsTheQuorum(int quorumMillis, int ownMillis, int batches) {
        letPeerTwoLag();
        reply(quorumMillis, ownMillis, 2500);
        assertThat(offer(20)).isEqualTo(batches);
    }

    @ParameterizedTest
    @CsvSource({"2, 300, 2500, 20", "2, 300, 400, 3", "0, 40, 2500, 3", "75, 300, 2500, 3"})
    void nearVoterStopsSlowingTheLeaderIfItsDiskStaysTooSlowToCatchUp(
            int quorumMillis, int ownMillis, int forMillis, int batches) {
        letPeerTwoLag();
        diskMillis[1] = quorumMillis;
        diskMillis[2] = ownMillis;
        reply(0, 0, forMillis);
        assertThat(offer(20)).isEqualTo(batches);
    }

    @Test
    void voterCatchesUpAgainOnceItsLinkHasRecovered() {
        letPeerTwoLag();
        reply(0, 300, 2500);
        reply(0, 0, 300);
        reply(0, 300, 500);
        assertThat(offer(20)).isEqualTo(3);
    }

    @Test
    void silentVoterDoesNotSlowTheLeader() {
        letPeerTwoLag();
        for (int beat = 0; beat < 10; beat++) {
            leader.receive(1, new Message.HeartbeatAck(1, 2, beat, 0)).pass(100, 1, 2);
        }
        assertThat(offer(20)).isEqualTo(20);
    }

    @Test
    void voterWithAStalledDiskDoesNotSlowTheLeader() {
        letPeerTwoLag();
        leader.receive(2, new Message.HeartbeatAck(2, 2, 1, 1_000_000_000));
        assertThat(offer(20)).isEqualTo(20);
    }

    @Test
    void logReadFillsTheFollowersWindow() {
        leader.established(range("1:3"), 1);
        assertThat(leader.reads.values()).contains(new ReadOp.ReadLog(Zxid.of(1, 3), WINDOW));
    }

    @Test
    void readsForTheStateMachineGrowWhileTheyAreUsed() {
        leader.established(range("1:5"), 1);
        ReadOp.ReadLog first = (ReadOp.ReadLog) leader.reads.firstEntry().getValue();
        Batch epoch = OnePeer.batch("0:0", "1:0");
        Batch next = OnePeer.batch("1:0", "1:1", "x".repeat(900));

        leader.answer(new ReadResult.Batches(List.of(epoch, next)));

        int used = epoch.lengthBytes() + next.lengthBytes();
        assertThat(first.maxBytes()).isEqualTo(LIMITS.batchBytesMax());
        assertThat(leader.reads.values()).containsExactly(new ReadOp.ReadLog(next.last(), 2 * used));
    }
}
