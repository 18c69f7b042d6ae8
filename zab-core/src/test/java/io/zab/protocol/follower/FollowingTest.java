package io.zab.protocol.follower;

import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Promise;
import io.zab.message.StoreOp;
import io.zab.message.SyncPlan;
import io.zab.protocol.Dropped;
import io.zab.protocol.InvariantBrokenException;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.history.HistoryTest;
import org.junit.jupiter.api.Test;

class FollowingTest {
    private static final Zxid NONE = Zxid.NONE;

    /** The peer's log ends at 2:3, epoch 1 ended at 1:5, and it has accepted epoch 2 from peer 3. */
    private final OnePeer peer = new OnePeer(1, 3, formed(1, 3, promise(2, 3), "1:5", "2:3"));

    @Test
    void sendsFollowerInfoWhenLeaderAnnouncesItself() {
        peer.linkUp(3).receive(3, peer.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 2));

        assertThat(peer.role()).isEqualTo(Role.FOLLOWING);
        assertThat(peer.sentTo(3, Message.FollowerInfo.class))
                .containsExactly(
                        OnePeer.info(peer.only(Message.FollowerInfo.class).session(), promise(2, 3), "2:3"));
    }

    @Test
    void acknowledgesEpochOnlyOnceAcceptanceIsDurable() {
        peer.linkUp(3).receive(3, peer.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 4));
        long session = peer.only(Message.FollowerInfo.class).session();
        peer.receive(3, new Message.NewEpoch(session, 4));

        assertThat(peer.ops).containsExactly(new StoreOp.SavePromise(promise(4, 3)));
        assertThat(peer.sent(Message.AckEpoch.class)).isEmpty();
        peer.durable();
        Message.AckEpoch ack = peer.only(Message.AckEpoch.class);
        assertThat(ack.range().last()).isEqualTo(Zxid.of(2, 3));
        assertThat(ack.epoch()).isEqualTo(4);
    }

    @Test
    void repeatedOfferFromSameLeaderNeedsNoWrite() {
        peer.followingIn(3, 2);
        assertThat(peer.ops).isEmpty();
        assertThat(peer.only(Message.AckEpoch.class).epoch()).isEqualTo(2);
        assertThat(peer.marks).contains(Mark.PROMISE_RENEWED);
    }

    @Test
    void rejectsEpochAcceptedFromAnotherLeader() {
        OnePeer other = new OnePeer(1, 3, formed(1, 3, promise(4, 2), "1:5"));
        other.followingIn(3, 4);
        assertThat(other.only(Message.Reject.class).reason()).isEqualTo(Message.Rejection.EPOCH_TOO_OLD);
        assertThat(other.reasons).endsWith(Reason.EPOCH_TOO_OLD);
        assertThat(other.ops).isEmpty();
        assertThat(other.marks).contains(Mark.OFFER_REFUSED);
    }

    @Test
    void acknowledgesRecordsOnlyOnceTheyAreDurable() {
        long session = peer.followingIn(3, 2);
        peer.receive(3, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(2, 3)), null))
                .durable();
        peer.sent.clear();
        peer.receive(3, new Message.Records(session, 2, batch("2:3", "2:4", "a"), NONE, 0));
        peer.receive(3, new Message.Records(session, 2, batch("2:4", "2:5", "b"), NONE, 0));
        assertThat(peer.sent(Message.Ack.class)).isEmpty();

        peer.durableThrough(1);
        assertThat(peer.sent(Message.Ack.class)).containsExactly(new Message.Ack(session, 2, Zxid.of(2, 4)));
        peer.durable();
        assertThat(peer.sent(Message.Ack.class)).last().isEqualTo(new Message.Ack(session, 2, Zxid.of(2, 5)));
    }

    /** Otherwise a follower that returns to an idle leader would never receive {@code UpToDate}. */
    @Test
    void acknowledgesLogEndAfterEmptyDiff() {
        // Regression, found by the simulator: a follower that rejoined with a complete log sent no acknowledgement.
        long session = peer.followingIn(3, 2);
        peer.receive(3, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(2, 3)), null))
                .durable();
        assertThat(peer.sent(Message.Ack.class)).containsExactly(new Message.Ack(session, 2, Zxid.of(2, 3)));
        assertThat(peer.marks).contains(Mark.CAME_BACK_WITH_THE_EPOCH_RECORD);
    }

    @Test
    void acknowledgesTruncationOnlyOnceDurable() {
        long session = peer.followingIn(3, 4);
        peer.receive(3, new Message.Sync(session, 4, new SyncPlan.Trunc(Zxid.of(1, 5)), null));
        assertThat(peer.ops).endsWith(new StoreOp.Truncate(Zxid.of(1, 5), Zxid.of(1, 0)));
        assertThat(peer.sent(Message.Ack.class)).isEmpty();
        peer.durable();
        assertThat(peer.sent(Message.Ack.class)).containsExactly(new Message.Ack(session, 4, Zxid.of(1, 5)));
    }

    @Test
    void learnsACommitPointOnlyOnceItHoldsTheEpochRecord() {
        long session = peer.followingIn(3, 4);
        peer.receive(3, new Message.Heartbeat(session, 4, 1, Zxid.of(2, 3), 0, 0))
                .round(1);
        assertThat(peer.peer.status().committed())
                .as("only the commit proven by the seal")
                .isEqualTo(Zxid.of(1, 0));

        peer.receive(3, new Message.Sync(session, 4, new SyncPlan.Diff(Zxid.of(2, 3)), null));
        peer.receive(3, new Message.Records(session, 4, batch("2:3", "4:0"), Zxid.of(9, 9), 0));
        assertThat(peer.peer.status().committed()).isEqualTo(Zxid.of(4, 0));
        assertThat(peer.marks).contains(Mark.COMMIT_HELD_BACK);
    }

    @Test
    void stopsInsteadOfTruncatingCommittedRecords() {
        peer.linkUp(2).receive(2, peer.notifyWithCommit(2, "2:3", "2:3"));
        long session = peer.followingIn(3, 2);
        assertThatThrownBy(() -> peer.receive(3, new Message.Sync(session, 2, new SyncPlan.Trunc(Zxid.of(1, 5)), null)))
                .isInstanceOf(InvariantBrokenException.class);
    }

    @Test
    void recordsThatLeaveAGapEndTheSession() {
        long session = peer.followingIn(3, 2);
        peer.receive(3, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(2, 3)), null));
        peer.receive(3, new Message.Records(session, 2, batch("2:4", "2:5", "b"), NONE, 0));
        assertThat(peer.reasons).endsWith(Reason.PROTOCOL_VIOLATION);
    }

    @Test
    void dropsMessagesOfEarlierSession() {
        long first = peer.followingIn(3, 2);
        peer.receive(3, peer.notify(3, PeerState.LOOKING, "2:3", null, null, 0));
        peer.sent.clear();
        peer.round(1).receive(3, peer.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 2));
        long second = peer.only(Message.FollowerInfo.class).session();
        assertThat(second).isNotEqualTo(first);
        peer.receive(3, new Message.NewEpoch(second, 2));
        peer.receive(3, new Message.Sync(first, 2, new SyncPlan.Trunc(Zxid.of(1, 5)), null));
        peer.receive(3, new Message.Records(first, 2, batch("2:3", "2:4", "b"), NONE, 0));
        assertThat(peer.ops).isEmpty();
        assertThat(peer.dropped).endsWith(Dropped.STALE_SESSION, Dropped.STALE_SESSION);
    }

    @Test
    void discardsHeldAcksWhenRoleEnds() {
        long session = peer.followingIn(3, 2);
        peer.receive(3, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(2, 3)), null))
                .durable();
        peer.sent.clear();
        peer.receive(3, new Message.Records(session, 2, batch("2:3", "2:4", "b"), NONE, 0));
        peer.receive(3, peer.notify(3, PeerState.LOOKING, "2:3", null, null, 0));
        peer.durable();
        assertThat(peer.sent(Message.Ack.class)).isEmpty();
    }

    /** Pings keep the link alive, so a leader that has dropped the session could keep its follower waiting forever. */
    @Test
    void leavesLeaderThatDroppedItsSession() {
        peer.followingIn(3, 2);
        for (int i = 0; i < 150; i++) {
            peer.receive(
                            3,
                            new Message.LinkPing(peer.notify(3, PeerState.LOOKING, "0:0", null, null, 0)
                                    .heard()))
                    .round(10);
        }
        assertThat(peer.reasons).contains(Reason.LEADER_TIMEOUT);
        assertThat(peer.marks).contains(Mark.LEADER_SILENT);
    }

    /** The rejection arrives before any offer, so the follower must skip the epoch named in the notification. */
    @Test
    void rejectedFollowerDoesNotRetryAtOnce() {
        peer.linkUp(3).receive(3, peer.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 2));
        for (int i = 0; i < 50; i++) {
            peer.sentTo(3, Message.FollowerInfo.class).stream()
                    .reduce((_, b) -> b)
                    .ifPresent(info -> peer.receive(
                            3,
                            new Message.Reject(info.session(), Message.Rejection.EPOCH_TOO_OLD, "no", Promise.NONE)));
            peer.round(1);
        }
        assertThat(peer.sentTo(3, Message.FollowerInfo.class)).hasSize(1);
    }

    @Test
    void rejectsImplausibleEpochWithoutRetryLoop() {
        peer.linkUp(3).receive(3, peer.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 2));
        for (int i = 0; i < 50; i++) {
            peer.sentTo(3, Message.FollowerInfo.class).stream()
                    .reduce((_, b) -> b)
                    .ifPresent(info -> peer.receive(3, new Message.NewEpoch(info.session(), 1 << 28)));
            peer.round(1);
        }
        assertThat(peer.sentTo(3, Message.FollowerInfo.class)).hasSize(1);
        assertThat(peer.reasons).last().isEqualTo(Reason.PROTOCOL_VIOLATION);
    }

    /** The leader returned to the election and won again at once, which is no reason to skip it. */
    @Test
    void rejoinsLeaderThatWasBrieflyLooking() {
        peer.linkUp(3).linkUp(2);
        peer.receive(3, peer.notify(3, PeerState.LOOKING, "2:3", 3, null, 0));
        peer.receive(3, peer.notify(3, PeerState.LEADING_PROSPECTIVE, "2:3", null, 3, 0));
        long session = peer.only(Message.FollowerInfo.class).session();
        peer.receive(3, new Message.Reject(session, Message.Rejection.NOT_LEADING, "looking", Promise.NONE));
        peer.receive(3, peer.notify(3, PeerState.LOOKING, "2:3", 3, null, 0)).round(1);
        peer.receive(3, peer.notify(3, PeerState.LEADING_PROSPECTIVE, "2:3", null, 3, 0));
        assertThat(peer.sentTo(3, Message.FollowerInfo.class)).hasSize(2);
    }

    /** A configuration that this log lacks may register the leader. This peer can only get it by following. */
    @Test
    void followsAnEstablishedLeaderWhoseDirectoryItDoesNotKnowYet() {
        peer.linkUp(3, OnePeer.storage(33));
        peer.receive(3, peer.notify(3, PeerState.LEADING_PROSPECTIVE, "2:3", null, 3, 0))
                .round(1);
        assertThat(peer.role()).isEqualTo(Role.LOOKING);
        peer.receive(3, peer.notify(3, PeerState.LEADING_ESTABLISHED, "2:3", null, 3, 2))
                .round(1);
        assertThat(peer.peer.status().leader()).isEqualTo(PeerId.of(3));
    }

    @Test
    void keepsFollowingWhenAnotherPeerIsLooking() {
        peer.followingIn(3, 2);
        peer.linkUp(2)
                .receive(2, peer.notify(2, PeerState.LOOKING, "9:9", 2, null, 0))
                .round(1);
        assertThat(peer.role()).isEqualTo(Role.FOLLOWING);
    }

    /** Otherwise a snapshot that arrives faster than the disk writes would pile up in memory. */
    @Test
    void acknowledgesSnapshotChunkOnlyOnceWritten() {
        long session = peer.followingIn(3, 4);
        peer.receive(3, new Message.Sync(session, 4, new SyncPlan.Snap(), HistoryTest.header("4:7", 3)));
        peer.receive(3, new Message.SnapshotChunk(session, 4, Zxid.of(4, 7), 0, OnePeer.bytes("abc"), false));
        assertThat(peer.sent(Message.ChunkReceived.class)).isEmpty();
        peer.durable();
        assertThat(peer.only(Message.ChunkReceived.class).offset()).isEqualTo(3);
        assertThat(peer.peer.status().notReadyReason()).endsWith("receiving snapshot 4:7: 0 MiB so far");
    }

    @Test
    void acknowledgesASnapshotOnceItIsInstalledDurably() {
        long session = peer.followingIn(3, 4);
        peer.receive(3, new Message.Sync(session, 4, new SyncPlan.Snap(), HistoryTest.header("4:7", 3)));
        peer.receive(3, new Message.SnapshotChunk(session, 4, Zxid.of(4, 7), 0, OnePeer.bytes("abc"), true));
        assertThat(peer.sent(Message.Ack.class)).isEmpty();
        assertThat(peer.restores).isEmpty();
        peer.durable();
        assertThat(peer.sent(Message.Ack.class)).containsExactly(new Message.Ack(session, 4, Zxid.of(4, 7)));
        assertThat(peer.restores).hasSize(1);
    }

    @Test
    void discardsOwnSnapshotSupersededByLeaders() {
        long session = peer.followingIn(3, 4);
        peer.receive(3, new Message.Sync(session, 4, new SyncPlan.Snap(), HistoryTest.header("4:7", 3)));
        peer.receive(3, new Message.SnapshotChunk(session, 4, Zxid.of(4, 7), 0, OnePeer.bytes("abc"), true));
        peer.durable();
        peer.peer.snapshotWritten(Zxid.of(3, 1));
        assertThat(peer.ops).endsWith(new StoreOp.PublishSnapshot(Zxid.of(3, 1), Zxid.NONE));
        assertThat(peer.marks).contains(Mark.SNAPSHOT_OVERTAKEN);
    }

    @Test
    void rejectsSnapshotFromLaterEpoch() {
        long session = peer.followingIn(3, 4);
        peer.receive(3, new Message.Sync(session, 4, new SyncPlan.Snap(), HistoryTest.header("5:7", 3)));
        assertThat(peer.reasons).endsWith(Reason.PROTOCOL_VIOLATION);
    }

    @Test
    void handOverAdvancesCommitPointAndEndsSession() {
        long session = peer.followingIn(3, 3);
        peer.receive(3, new Message.Sync(session, 3, new SyncPlan.Diff(Zxid.of(2, 3)), null));
        peer.receive(3, new Message.Records(session, 3, batch("2:3", "3:0"), Zxid.NONE, 0))
                .durable();
        peer.receive(3, new Message.HandOver(session, 3, PeerId.of(2), Zxid.of(3, 0)));
        assertThat(peer.reasons).last().isEqualTo(Reason.HANDED_OVER);
        assertThat(peer.peer.status().committed()).isEqualTo(Zxid.of(3, 0));
    }
}
