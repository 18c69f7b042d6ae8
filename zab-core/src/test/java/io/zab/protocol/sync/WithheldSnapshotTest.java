package io.zab.protocol.sync;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.SyncPlan;
import io.zab.protocol.OnePeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule C7: a peer that is out of service sends its log, but no snapshot. */
class WithheldSnapshotTest {
    private static final HistoryRange COMPACTED =
            new HistoryRange(Zxid.of(1, 7), range("1:9").ends());
    private static final Recovered LAGGING = formed(1, 3, promise(1, 1), "1:3");
    private static final SnapshotHeader SNAPSHOT =
            new SnapshotHeader(COMPACTED.base(), range("1:7").ends(), LAGGING.configurations(), List.of());

    private static OnePeer outOfService() {
        OnePeer one = new OnePeer(
                1,
                3,
                new Recovered(LAGGING.storage(), LAGGING.promise(), SNAPSHOT, COMPACTED, LAGGING.configurations()));
        one.peer.setOutOfService(true);
        return one;
    }

    private static OnePeer lead(OnePeer leader, HistoryRange ofSecond) {
        return leader.leading(2)
                .receive(2, new Message.AckEpoch(2, 2, ofSecond, Place.NONE))
                .durable();
    }

    @Test
    void leaderSendsItsLog() {
        assertThat(lead(outOfService(), range("1:8")).only(Message.Sync.class).plan())
                .isInstanceOf(SyncPlan.Diff.class);
    }

    @Test
    void leaderRefusesASnapshotAndWaitsForAnotherVoter() {
        OnePeer leader = lead(outOfService(), range("1:3"));
        assertThat(leader.only(Message.Reject.class).why()).contains("peer 1 is out of service");
        assertThat(leader.reads).isEmpty();

        leader.receive(2, leader.notify(2, PeerState.LOOKING, "1:3", 1, null, 0));
        assertWaitsForThirdVoter(leader);
    }

    @Test
    void peerThatReturnsToServiceIsACandidateAgain() {
        OnePeer one = lead(outOfService(), range("1:3"));
        one.receive(2, one.notify(2, PeerState.LOOKING, "1:3", 1, null, 0));
        one.pass(20_000, 2).sent.clear();

        one.peer.setOutOfService(false);

        assertThat(one.pass(1_000, 2).sent(Message.Notify.class)).anyMatch(Message.Notify::candidate);
    }

    @Test
    void followerRefusesASnapshotToItsLeader() {
        OnePeer follower = outOfService();
        follower.receive(2, new Message.Pull(follower.followingIn(2, 2), 2, range("1:3"), Place.NONE));
        assertThat(follower.only(Message.Reject.class).reason()).isEqualTo(Message.Rejection.RETRY);
        assertThat(follower.round(1).role()).isEqualTo(Role.FOLLOWING);
        assertThat(follower.reads).isEmpty();
    }

    @Test
    void leaderThatIsRefusedTheNewestHistoryBeginsNoEpoch() {
        OnePeer leader = lead(new OnePeer(1, 3, LAGGING).withEmptyReads(), COMPACTED);
        leader.receive(2, leader.notify(2, PeerState.FOLLOWING, "1:9", null, 1, 2));
        leader.receive(2, new Message.Reject(2, Message.Rejection.RETRY, "out of service", promise(2, 1)));
        assertWaitsForThirdVoter(leader);
        assertThat(leader.peer.status().last()).isEqualTo(Zxid.of(1, 3));
    }

    @Test
    void transferEndsWhenItsSourceGoesOutOfService() {
        OnePeer leader = outOfService();
        leader.peer.setOutOfService(false);
        lead(leader, range("1:3")).answer(new ReadResult.SnapshotOpened(SNAPSHOT, 1));
        leader.peer.setOutOfService(true);
        leader.answer(new ReadResult.SnapshotBytes(OnePeer.bytes("x"))).round(1);
        assertThat(leader.sent(Message.SnapshotChunk.class)).isEmpty();
        assertThat(leader.only(Message.Reject.class).why()).contains("out of service");
    }

    private static void assertWaitsForThirdVoter(OnePeer one) {
        one.pass(2_000, 2).sent.clear();
        one.pass(20_000, 2);
        assertThat(one.role()).isEqualTo(Role.LOOKING);
        assertThat(one.sent(Message.Notify.class)).noneMatch(Message.Notify::candidate);
        assertThat(one.peer.status().notReadyReason()).contains("out of service");

        one.linkUp(3)
                .receive(3, one.notify(3, PeerState.LOOKING, "1:9", null, null, 0))
                .round(1);
        assertThat(one.sent(Message.Notify.class)).anyMatch(Message.Notify::candidate);
    }
}
