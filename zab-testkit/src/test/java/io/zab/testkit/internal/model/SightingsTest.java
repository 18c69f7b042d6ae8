package io.zab.testkit.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which rollbacks a running process could detect. */
class SightingsTest {
    private static final StorageId DIRECTORY = new StorageId(new UUID(1, 2));
    private static final StorageId ANOTHER = new StorageId(new UUID(3, 4));
    private static final Promise THREE = new Promise(3, PeerId.of(1));

    private final Model model = new Model(3, List.of());
    private final ModelPeer leader = model.peer(1);
    private final Sender follower = new Sender(model.peer(2), DIRECTORY, false);

    @Test
    void detectsLowerAcceptedEpoch() {
        accepts(3);
        assertThat(knows(new Promise(2, PeerId.of(3)), Zxid.of(2, 9))).isTrue();
        assertThat(knows(THREE, Zxid.NONE)).isFalse();
    }

    @Test
    void detectsLogEndingBeforeAckInTheSameEpoch() {
        acknowledges(3, Zxid.of(3, 7));
        assertThat(knows(THREE, Zxid.of(3, 6))).isTrue();
        assertThat(knows(THREE, Zxid.of(3, 7))).isFalse();
    }

    @Test
    void allowsTruncationByALaterLeader() {
        acknowledges(3, Zxid.of(3, 7));
        assertThat(knows(new Promise(4, PeerId.of(3)), Zxid.of(2, 1))).isFalse();
    }

    @Test
    void ignoresAcksSentDuringAdoption() {
        acknowledges(3, Zxid.of(2, 7));
        assertThat(knows(THREE, Zxid.of(2, 1))).isFalse();
    }

    @Test
    void recordsLastZxidOfFollowerInfoInItsAcceptedEpoch() {
        model.role(leader, Role.LOOKING, Role.LEADING, Reason.ELECTED);
        model.delivered(leader, follower, new Message.FollowerInfo(1, THREE, Zxid.of(3, 5), null, false));
        assertThat(knows(THREE, Zxid.of(3, 4))).isTrue();
        assertThat(knows(THREE, Zxid.of(3, 5))).isFalse();
    }

    @Test
    void ignoresFollowerInfoAtANonLeader() {
        model.delivered(leader, follower, new Message.FollowerInfo(1, THREE, Zxid.NONE, null, false));
        assertThat(knows(Promise.NONE, Zxid.NONE)).isFalse();
    }

    @Test
    void tracksDirectoriesOfOnePeerSeparately() {
        accepts(3);
        assertThat(model.sightings().of(leader, ANOTHER).isMoreThan(Promise.NONE, Zxid.NONE))
                .isFalse();
    }

    @Test
    void ignoresDroppedMessages() {
        accepts(2);
        model.dropped(accepts(3));
        assertThat(knows(new Promise(2, PeerId.of(1)), Zxid.NONE)).isFalse();
        assertThat(knows(Promise.NONE, Zxid.NONE)).isTrue();
    }

    @Test
    void forgetsObservationsOnCrash() {
        accepts(3);
        model.crashed(leader);
        assertThat(knows(Promise.NONE, Zxid.NONE)).isFalse();
        assertThat(model.sightings().of(leader)).isEmpty();
    }

    private Message accepts(long epoch) {
        Message ack = new Message.AckEpoch(1, epoch, new HistoryRange(Zxid.NONE, EpochEnds.EMPTY), Place.NONE);
        model.delivered(leader, follower, ack);
        return ack;
    }

    private void acknowledges(long epoch, Zxid durable) {
        model.delivered(leader, follower, new Message.Ack(1, epoch, durable));
    }

    private boolean knows(Promise promise, Zxid last) {
        return model.sightings().of(leader, DIRECTORY).isMoreThan(promise, last);
    }
}
