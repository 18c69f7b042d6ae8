package io.zab.protocol.state;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.TestChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule O4: which notifications cross a link to a dial-only observer at once. Pings are sent every 100 ms. */
class NotifierTest {
    private static final int OBSERVER = 40;

    private static OnePeer connected(int self, int... others) {
        OnePeer peer = new OnePeer(self, 3, formed(self, 3, promise(1, 3), "1:9"), PeerSettings.Limits.defaults(), 2);
        for (int other : others) {
            peer.linkUp(other);
        }
        peer.round(1).sent.clear();
        return peer;
    }

    private static List<PeerState> statesSent(OnePeer peer, int to) {
        return peer.sentTo(to, Message.Notify.class).stream()
                .map(Message.Notify::state)
                .toList();
    }

    @Test
    void followerReportsItsStateToObserverWithTheNextPing() {
        OnePeer voter = connected(1, 2, OBSERVER);
        voter.receive(2, voter.notify(2, PeerState.LEADING_ESTABLISHED, "2:0", null, 2, 2))
                .receive(OBSERVER, voter.notifyWithCommit(OBSERVER, "1:9", "1:9"))
                .round(1);
        assertThat(statesSent(voter, 2)).containsExactly(PeerState.FOLLOWING);
        assertThat(statesSent(voter, OBSERVER)).isEmpty();

        voter.pass(300, 2, OBSERVER);
        assertThat(statesSent(voter, OBSERVER)).containsExactly(PeerState.FOLLOWING);
    }

    @Test
    void leaderReportsAtOnceThatItIsEstablishedAndThatItStepsDown() {
        OnePeer leader = connected(3, OBSERVER).established(range("1:9"), 1);
        assertThat(statesSent(leader, OBSERVER)).containsExactly(PeerState.LEADING_ESTABLISHED);

        leader.peer.declareFollower(PeerId.of(1));
        assertThat(statesSent(leader, OBSERVER)).containsExactly(PeerState.LEADING_ESTABLISHED, PeerState.LOOKING);
    }

    @Test
    void leaderAnswersLookingObserverAtOnce() {
        OnePeer leader = connected(3, OBSERVER).established(range("1:9"), 1);
        leader.sent.clear();
        leader.receive(OBSERVER, leader.notifyWithCommit(OBSERVER, "1:9", "1:9"));
        assertThat(statesSent(leader, OBSERVER)).containsExactly(PeerState.LEADING_ESTABLISHED);
    }

    @Test
    void observerReportsItsStateAtOnceOnlyToTheLeader() {
        OnePeer observer = connected(OBSERVER, 1, 3);
        observer.receive(3, observer.notify(3, PeerState.LEADING_ESTABLISHED, "2:0", null, 3, 2))
                .receive(3, new Message.LinkPing(TestChange.ids(1, OBSERVER)))
                .round(1);
        assertThat(statesSent(observer, 3)).containsExactly(PeerState.FOLLOWING);
        assertThat(statesSent(observer, 1)).isEmpty();

        observer.pass(100, 1, 3);
        assertThat(statesSent(observer, 1)).containsExactly(PeerState.FOLLOWING);
    }
}
