package io.zab.protocol.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.Recovered;
import io.zab.message.SyncPlan;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import org.junit.jupiter.api.Test;

/** Peer 3 leads with a complete log and is writing a snapshot. Peer 2 joins with an empty directory. */
class FreshSnapshotsTest {
    private static final Zxid COMING = Zxid.of(2, 0);

    private final OnePeer leader = new OnePeer(
            3,
            3,
            OnePeer.formed(3, 3, OnePeer.promise(1, 3), "1:5"),
            1,
            new DriverSettings(
                    /* groupsCommits= */ false,
                    () -> COMING,
                    () -> 0,
                    /* database= */ null,
                    /* stopsIfOrphaned= */ false));

    private void joinAndWait() {
        leader.withEmptyReads().established(OnePeer.range("1:5"), 1);
        Recovered empty = Recovered.empty(OnePeer.storage(20));
        leader.linkUp(2, empty.storage())
                .receive(2, OnePeer.info(2, Promise.NONE, "0:0"))
                .durable();
        leader.receive(2, new Message.AckEpoch(2, 2, empty.range(), Place.NONE)).round(1);
        assertThat(leader.sentTo(2, Message.Sync.class)).isEmpty();
        assertThat(leader.marks).contains(Mark.FRESH_SNAPSHOT_AWAITED);
    }

    @Test
    void emptyPeerGetsTheSnapshotOnceItIsPublished() {
        joinAndWait();
        leader.peer.snapshotWritten(COMING);
        leader.round(1);
        assertThat(leader.reads.values()).contains(new ReadOp.OpenSnapshot());
    }

    @Test
    void emptyPeerGetsTheLogIfTheSnapshotHangs() {
        joinAndWait();
        for (int beat = 0; beat < 51 && leader.sentTo(2, Message.Sync.class).isEmpty(); beat++) {
            leader.receive(1, new Message.HeartbeatAck(1, 2, beat, 0)).round(100);
            leader.receive(2, new Message.HeartbeatAck(2, 2, beat, 0));
        }
        assertThat(leader.sentTo(2, Message.Sync.class)).hasSize(1);
    }

    @Test
    void leaderThatIsOutOfServiceSendsItsLogInstead() {
        joinAndWait();
        leader.peer.setOutOfService(true);
        leader.peer.snapshotWritten(COMING);
        leader.round(1);
        assertThat(leader.sentTo(2, Message.Sync.class))
                .extracting(Message.Sync::plan)
                .containsExactly(new SyncPlan.Diff(Zxid.NONE));
    }
}
