package io.zab.protocol.state;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Credentials;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.OnePeer;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Peer 3 has restarted, and has applied none of its log. The follower timeout is one second. */
class CatchUpTest {
    private long recordNanos;
    private OnePeer peer = withLog("1:50000");

    private OnePeer withLog(String... ends) {
        return new OnePeer(
                3,
                3,
                formed(3, 3, promise(ends.length, 3), ends),
                1,
                new DriverSettings(
                        /* groupsCommits= */ false,
                        () -> Zxid.NONE,
                        () -> recordNanos,
                        /* database= */ null,
                        /* stopsIfOrphaned= */ false));
    }

    private int announcedPriority() {
        List<Message.Notify> sent = peer.sent(Message.Notify.class);
        return sent.get(sent.size() - 1).own().priority();
    }

    private void followerAnnounces(int id, int priority) {
        Credentials own = new Credentials(Zxid.of(2, 0), priority, PeerId.of(id));
        peer.receive(
                id,
                new Message.Notify(
                        PeerState.FOLLOWING, own, null, false, new TreeSet<>(), PeerId.of(3), 2, Place.NONE));
    }

    private void lead(long millis) {
        peer.withEmptyReads();
        for (long passed = 0; passed < millis && peer.role() == Role.LEADING; passed += 10) {
            peer.receive(1, new Message.HeartbeatAck(1, 2, 1, 0))
                    .receive(2, new Message.HeartbeatAck(2, 2, 1, 0))
                    .round(10);
        }
    }

    @Test
    void longReplayLowersThePriorityWithoutBlockingThePeer() {
        peer.linkUp(1).round(1);
        assertThat(announcedPriority()).isEqualTo(ApplyHealth.RECOVERED);
    }

    @Test
    void recordsOfAllEpochsCount() {
        peer = withLog("1:6000", "2:6000").linkUp(1).round(1);
        assertThat(announcedPriority()).isEqualTo(ApplyHealth.RECOVERED);

        peer = withLog("1:4000", "2:4000").linkUp(1).round(1);
        assertThat(announcedPriority()).isZero();
    }

    @Test
    void priorityReturnsWithoutCoolDownOnceLittleWorkIsLeft() {
        peer.linkUp(1).round(1);
        recordNanos = 15_000;
        peer.round(1);
        assertThat(announcedPriority()).as("with 0.75 s left").isEqualTo(ApplyHealth.RECOVERED);

        recordNanos = 5_000;
        peer.round(1);
        assertThat(announcedPriority()).isZero();
    }

    @Test
    void replayingLeaderStaysUntilAFollowerIsHealthy() {
        peer.established(range("1:50000"), 1, 2).durable();
        followerAnnounces(1, ApplyHealth.RECOVERED);
        followerAnnounces(2, ApplyHealth.BLOCKED);
        lead(3000);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        assertThat(peer.peer.status().notReadyReason()).endsWith("replaying the log: 0 of 50002 records");

        followerAnnounces(1, 0);
        lead(10);

        assertThat(peer.sentTo(2, Message.HandOver.class))
                .containsExactly(new Message.HandOver(2, 2, PeerId.of(1), Zxid.of(2, 0)));
    }

    @Test
    void restoringLeaderTransfersOnlyAfterAFollowerTimeout() {
        Recovered found = formed(3, 3, promise(1, 3), "1:9");
        Zxid base = Zxid.of(1, 4);
        var header = new SnapshotHeader(base, found.range().ends().cutAfter(base), found.configurations(), List.of());
        peer = new OnePeer(
                3, 3, new Recovered(found.storage(), found.promise(), header, found.range(), found.configurations()));
        peer.established(range("1:9"), 1, 2).durable();
        followerAnnounces(1, 0);
        lead(800);
        assertThat(peer.role()).isEqualTo(Role.LEADING);

        lead(250);

        assertThat(peer.sentTo(1, Message.HandOver.class)).hasSize(1);
    }

    @Test
    void closingLeaderIsNoTargetForItsReplayingSuccessor() {
        peer = withLog("1:5").established(range("1:5"), 1, 2).durable();
        followerAnnounces(1, ApplyHealth.RECOVERED);
        followerAnnounces(2, ApplyHealth.RECOVERED);

        peer.peer.leave();
        peer.round(1);

        assertThat(peer.sentTo(2, Message.HandOver.class)).hasSize(1);
        assertThat(announcedPriority()).isEqualTo(ApplyHealth.RECOVERED);
    }
}
