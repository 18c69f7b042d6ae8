package io.zab.protocol.peer;

import static io.zab.protocol.OnePeer.MS;
import static io.zab.protocol.SteadyPeers.EPOCH;
import static io.zab.protocol.SteadyPeers.REGISTRATION;
import static io.zab.protocol.SteadyPeers.follower;
import static io.zab.protocol.SteadyPeers.leader;
import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.protocol.OnePeer;
import org.junit.jupiter.api.Test;

/** Tests rule R5. */
class IdleRoundsTest {
    private static OnePeer idle(OnePeer peer) {
        peer.pass(60).sent.clear();
        assertThat(peer.peer.idleNanos()).isPositive();
        return peer;
    }

    @Test
    void leaderAnswersTheReadOfAFollowerAndSleepsOn() {
        OnePeer leader = idle(leader());
        long sleep = leader.peer.idleNanos();

        leader.receive(1, new Message.ReadIndex(1, EPOCH, 7));
        assertThat(leader.peer.tryEndIdleRound()).isTrue();
        for (int id = 1; id <= 2; id++) {
            for (Message.Heartbeat heartbeat : leader.sentTo(id, Message.Heartbeat.class)) {
                leader.receive(id, new Message.HeartbeatAck(id, EPOCH, heartbeat.sequence(), 0));
            }
        }
        assertThat(leader.peer.tryEndIdleRound()).isTrue();

        assertThat(leader.sentTo(1, Message.ReadIndexReply.class))
                .containsExactly(new Message.ReadIndexReply(1, EPOCH, 7, REGISTRATION));
        assertThat(leader.peer.idleNanos()).isEqualTo(sleep);
    }

    @Test
    void ownWriteNeedsAFullRound() {
        OnePeer follower = idle(follower());
        follower.propose("a");

        assertThat(follower.peer.tryEndIdleRound()).isFalse();
    }

    @Test
    void ownReadNeedsAFullRound() {
        OnePeer follower = idle(follower());
        follower.barrier("r");

        assertThat(follower.peer.tryEndIdleRound()).isFalse();
    }

    @Test
    void beatNeedsAFullRound() {
        OnePeer leader = idle(leader());
        leader.peer.tick(leader.now() + leader.peer.idleNanos(), 0);

        assertThat(leader.peer.tryEndIdleRound()).isFalse();
    }

    @Test
    void onlyThePingOfItsLeaderMakesAFollowerBeat() {
        OnePeer follower = idle(follower().linkUp(2).withPings());
        follower.peer.tick(follower.now() + follower.peer.idleNanos() - MS, 0);

        follower.receive(2, new Message.LinkPing(ids(1, 3)));
        assertThat(follower.peer.tryEndIdleRound()).isTrue();
        follower.receive(3, new Message.LinkPing(ids(1, 2)));
        assertThat(follower.peer.tryEndIdleRound()).isFalse();
        follower.peer.endOfInput();

        assertThat(follower.sent(Message.LinkPing.class)).hasSize(2);
    }

    @Test
    void leadershipTransferNeedsAFullRound() {
        OnePeer leader = idle(leader());
        leader.peer.transfer(() -> PeerId.of(1));

        assertThat(leader.peer.tryEndIdleRound()).isFalse();
    }
}
