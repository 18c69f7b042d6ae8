package io.zab.protocol.peer;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.protocol.OnePeer;
import org.junit.jupiter.api.Test;

/** A paused process has heard from no peer, so it must give the others a full timeout after the pause. */
class OwnPauseTest {
    private static final long LONGER_THAN_ALL_TIMEOUTS_MS = 60_000;

    @Test
    void pausedFollowerDoesNotTimeOutItsLeader() {
        OnePeer peer = new OnePeer(1, 3, formed(1, 3, promise(2, 3), "1:5", "2:3"));
        long session = peer.followingIn(3, 2);

        peer.round(LONGER_THAN_ALL_TIMEOUTS_MS).pass(800);
        assertThat(peer.role()).isEqualTo(Role.FOLLOWING);
        peer.receive(3, new Message.Heartbeat(session, 2, 1, Zxid.NONE, 0, 0)).pass(900);
        assertThat(peer.role()).isEqualTo(Role.FOLLOWING);
        assertThat(peer.disconnected).isEmpty();

        peer.pass(200);
        assertThat(peer.reasons).as("silence after the pause still times out").contains(Reason.LEADER_TIMEOUT);
    }

    @Test
    void pausedLeaderDoesNotTimeOutItsFollowers() {
        OnePeer peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
        peer.withEmptyReads().established(range("1:5"), 1, 2).durable();

        peer.round(LONGER_THAN_ALL_TIMEOUTS_MS).pass(700);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        peer.receive(1, new Message.HeartbeatAck(1, 2, 1, 0)).pass(800);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        assertThat(peer.disconnected).isEmpty();

        peer.pass(200);
        assertThat(peer.reasons).as("silence after the pause still times out").contains(Reason.QUORUM_LOST);
    }
}
