package io.zab.protocol;

import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.boot;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerEntry;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.SyncPlan;
import io.zab.protocol.history.HistoryTest;
import java.util.List;

/** Creates ready peers of three voters, with the runtime's driver settings. Peer 3 leads epoch 2, and each log ends at 2:1. */
public final class SteadyPeers {
    public static final long EPOCH = 2;
    public static final Zxid REGISTRATION = Zxid.of(EPOCH, 1);

    private static final DriverSettings DRIVER = new DriverSettings(
            /* groupsCommits= */ true, () -> Zxid.NONE, () -> 0, /* database= */ null, /* stopsIfOrphaned= */ false);

    private SteadyPeers() {}

    public static OnePeer leader() {
        return leader(PeerSettings.Limits.defaults(), OnePeer.TIMINGS);
    }

    public static OnePeer leader(PeerSettings.Limits limits, PeerSettings.Timings timings) {
        OnePeer leader = new OnePeer(
                3, 3, formed(3, 3, promise(1, 3), "1:5"), limits, 2, IdentitySettings.NONE, DRIVER, timings);
        leader.established(range("1:5"), 1, 2).answer(log());
        leader.appliedUpTo("2:0", null).round(1);
        acknowledge(acknowledge(leader.durable(), 1), 2).round(1);
        return ready(leader, 3);
    }

    /** Returns peer 1, whose session has the number 1. */
    public static OnePeer follower() {
        OnePeer follower = new OnePeer(1, 3, formed(1, 3, promise(EPOCH, 3), "1:5", "2:0"), 2, DRIVER);
        Zxid start = Zxid.of(EPOCH, 0);
        assertThat(follower.followingIn(3, EPOCH)).isEqualTo(1);
        follower.receive(3, new Message.Sync(1, EPOCH, new SyncPlan.Diff(start), null))
                .receive(3, new Message.UpToDate(1, EPOCH, start, start, 1 << 20))
                .round(1)
                .answer(log())
                .appliedUpTo("2:0", null)
                .round(1)
                .receive(3, new Message.Records(1, EPOCH, batch("2:0", "2:1", "registration"), REGISTRATION, 1 << 20))
                .durable()
                .round(1);
        return ready(follower, 1);
    }

    private static ReadResult log() {
        return new ReadResult.Batches(List.of(
                HistoryTest.forming("0:0", "1:0", 3),
                HistoryTest.seal("1:0", "1:1", "1:0"),
                batch("1:1", "1:2", "a", "b", "c", "d"),
                batch("1:5", "2:0")));
    }

    private static OnePeer ready(OnePeer peer, int id) {
        peer.appliedUpTo("2:1", new PeerEntry(PeerId.of(id), REGISTRATION, boot(id), 0))
                .round(10);
        assertThat(peer.peer.isSteady()).isTrue();
        peer.sent.clear();
        return peer;
    }

    /** Lets a follower acknowledge the leader's whole log. */
    public static OnePeer acknowledge(OnePeer leader, int follower) {
        return leader.receive(
                follower, new Message.Ack(follower, EPOCH, leader.peer.status().last()));
    }

    public static OnePeer forward(OnePeer leader, int follower) {
        RequestBlock.Builder block = new RequestBlock.Builder(64);
        block.add(RecordKind.TRANSACTION, 0, follower, 9, 1, OnePeer.bytes("forwarded"));
        return leader.receive(follower, new Message.Forward(follower, EPOCH, block.build()));
    }
}
