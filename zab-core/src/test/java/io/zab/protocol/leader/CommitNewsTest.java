package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.MS;
import static io.zab.protocol.SteadyPeers.EPOCH;
import static io.zab.protocol.SteadyPeers.acknowledge;
import static io.zab.protocol.SteadyPeers.forward;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.protocol.OnePeer;
import io.zab.protocol.SteadyPeers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests rule R3. */
class CommitNewsTest {
    private static final Zxid FIRST = Zxid.of(EPOCH, 2);

    private final OnePeer leader = SteadyPeers.leader();

    private void shortRound(long micros) {
        assertThat(leader.shortRoundIfSteady(micros)).isTrue();
    }

    /** Proposes what waits, and commits it half a millisecond later with this follower's acknowledgement. */
    private void commitWith(int follower) {
        shortRound(0);
        acknowledge(leader.durable(), follower);
        shortRound(500);
    }

    private void writeAtTheLeader() {
        leader.propose("a");
        commitWith(1);
    }

    private List<Zxid> bareCommitsTo(int follower) {
        return leader.sentTo(follower, Message.Records.class).stream()
                .filter(records -> records.batch() == null)
                .map(Message.Records::commit)
                .toList();
    }

    @Test
    void consecutiveWritesAtTheLeaderSendOnlyTheirBatches() {
        for (int i = 0; i < 10; i++) {
            writeAtTheLeader();
        }

        assertThat(leader.sent)
                .hasSize(2 * 10)
                .allMatch(sent -> sent.message() instanceof Message.Records records && records.batch() != null);
    }

    @Test
    void lastCommitPointIsSentAtTheEndOfTheGap() {
        writeAtTheLeader();
        assertThat(leader.peer.roundDueNanos()).isEqualTo(CommitNews.GAP_NANOS - MS / 2);
        assertThat(bareCommitsTo(2)).isEmpty();

        shortRound(leader.peer.roundDueNanos() / 1_000);

        assertThat(bareCommitsTo(1)).containsExactly(FIRST);
        assertThat(bareCommitsTo(2)).containsExactly(FIRST);
        assertThat(leader.peer.roundDueNanos()).isZero();
    }

    @Test
    void slowCommitIsSentAtOnce() {
        leader.propose("a");
        shortRound(0);
        acknowledge(leader.durable(), 1);
        shortRound(3_000);

        assertThat(bareCommitsTo(2)).containsExactly(FIRST);
    }

    @Test
    void closingLeaderSendsTheDelayedCommitPoint() {
        writeAtTheLeader();
        leader.peer.leave();

        leader.shortRoundIfSteady(0);

        assertThat(bareCommitsTo(2)).containsExactly(FIRST);
    }

    @Test
    void onlyTheWritingFollowerGetsTheLeadersAckWhichSavesItsCommitPoint() {
        forward(leader, 1);
        commitWith(1);

        assertThat(leader.sent(Message.Ack.class)).containsExactly(new Message.Ack(1, EPOCH, FIRST));
        assertThat(bareCommitsTo(1)).isEmpty();
        assertThat(bareCommitsTo(2)).isEmpty();
    }

    @Test
    void writingFollowerWithASlowDiskGetsTheCommitPointAtOnce() {
        forward(leader, 1);
        commitWith(2);

        assertThat(bareCommitsTo(1)).containsExactly(FIRST);
    }

    @Test
    void writingFollowerGetsTheCommitPointAtOnceIfTheLeadersDiskIsSlow() {
        forward(leader, 1);
        shortRound(0);
        acknowledge(acknowledge(leader, 1), 2);
        shortRound(500);

        assertThat(bareCommitsTo(1)).containsExactly(FIRST);
    }

    @Test
    void followerCountsAsWritingForAHeartbeatInterval() {
        forward(leader, 1);
        commitWith(1);
        leader.pass(90, 1, 2).propose("soon");
        leader.round(0).durable();
        assertThat(leader.sentTo(1, Message.Ack.class)).hasSize(2);

        leader.pass(10, 1, 2).propose("later");
        leader.round(0).durable();
        assertThat(leader.sentTo(1, Message.Ack.class)).hasSize(2);
    }

    @Test
    void distantFollowerGetsTheLeadersAckWithoutWriting() {
        for (int i = 0; i < 3; i++) {
            List<Message.Heartbeat> heartbeats = leader.round(100).sentTo(1, Message.Heartbeat.class);
            long sequence = heartbeats.get(heartbeats.size() - 1).sequence();
            leader.round(1)
                    .receive(1, new Message.HeartbeatAck(1, EPOCH, sequence, 0))
                    .round(19)
                    .receive(2, new Message.HeartbeatAck(2, EPOCH, sequence, 0));
        }
        leader.round(100).propose("a");

        leader.round(0).durable();

        assertThat(leader.sent(Message.Ack.class)).containsExactly(new Message.Ack(2, EPOCH, FIRST));
    }
}
