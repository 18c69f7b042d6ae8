package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader divides the memory of voters that do not exist among the windows of the others. */
class VoterWindowTest {
    private static final int WIDE = 1 << 20;
    private static final int OBSERVER = 40;

    /** The window holds two batches, and each unused place of a follower holds two more. */
    @ParameterizedTest
    @CsvSource({"2, 2", "4, 4", "8, 8", "50, 8"})
    void leaderSendsMoreToEachOfTwoFollowersIfItHasMemoryForMore(int followersMax, int batches) {
        PeerSettings.Limits limits =
                new PeerSettings.Limits(1000, WIDE, 2000, WIDE, WIDE, WIDE, WIDE, 100, 10, 1000, 0, WIDE, followersMax);
        OnePeer leader = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), limits).withEmptyReads();
        leader.established(range("1:5"), 1, 2);
        leader.sent.clear();

        forwardTwentyBatches(leader);

        assertThat(leader.round(1).sentTo(2, Message.Records.class))
                .filteredOn(records -> records.batch() != null)
                .hasSize(batches);
    }

    @Test
    void observerInOneOfTheLastPlacesWaitsUntilTheVotersHaveReturnedItsMemory() {
        OnePeer leader = leaderWithFullWindowsAndANewObserver();
        leader.receive(1, new Message.Ack(1, 2, Zxid.of(2, 6))).round(1);
        assertThat(leader.sentTo(OBSERVER, Message.Sync.class)).isEmpty();

        leader.receive(2, new Message.Ack(2, 2, Zxid.of(2, 6))).round(1);

        assertThat(leader.sentTo(OBSERVER, Message.Sync.class)).hasSize(1);
        assertThat(leader.disconnected).isEmpty();
    }

    @Test
    void leaderDisconnectsALaggingVoterThatKeepsTheMemoryOfAnObserver() {
        OnePeer leader = leaderWithFullWindowsAndANewObserver();
        leader.receive(1, new Message.Ack(1, 2, Zxid.of(2, 6))).pass(700, 1, 2, OBSERVER);

        assertThat(leader.disconnected).containsExactly(2);
        assertThat(leader.sentTo(OBSERVER, Message.Sync.class)).hasSize(1);
    }

    @Test
    void leaderDisconnectsNoVoterThatTheQuorumNeeds() {
        OnePeer leader = leaderWithFullWindowsAndANewObserver().pass(700, 1, 2, OBSERVER);

        assertThat(leader.disconnected).isEmpty();
        assertThat(leader.sentTo(OBSERVER, Message.Sync.class)).isEmpty();
    }

    @Test
    void leaderKeepsALaggingVoterOnceTheOtherHasFailed() {
        OnePeer leader = leaderWithFullWindowsAndANewObserver();
        leader.receive(1, new Message.Ack(1, 2, Zxid.of(2, 6))).round(1);

        leader.linkDown(1).pass(700, 2, OBSERVER);

        assertThat(leader.disconnected).isEmpty();
    }

    @Test
    void leaderKeepsAVoterThatReturnsTheMemoryBeforeItsLinkIsClosed() {
        OnePeer leader = leaderWithFullWindowsAndANewObserver().pass(700, 1, 2, OBSERVER);
        leader.receive(1, new Message.Ack(1, 2, Zxid.of(2, 6))).round(0);

        leader.receive(2, new Message.Ack(2, 2, Zxid.of(2, 6))).pass(200, 1, 2, OBSERVER);

        assertThat(leader.disconnected).isEmpty();
        assertThat(leader.sentTo(OBSERVER, Message.Sync.class)).hasSize(1);
    }

    /** Each voter has six batches in flight, and the observer shrinks their windows to five. */
    private static OnePeer leaderWithFullWindowsAndANewObserver() {
        PeerSettings.Limits limits =
                new PeerSettings.Limits(1000, WIDE, 2000, WIDE, WIDE, WIDE, WIDE, 100, 10, 1000, 0, WIDE, 6);
        OnePeer leader = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), limits, 2).withEmptyReads();
        leader.established(range("1:5"), 1, 2);
        forwardTwentyBatches(leader);
        Opening opening = new Opening(OnePeer.storage(OBSERVER), OnePeer.boot(OBSERVER), Promise.NONE, Zxid.NONE);
        return leader.round(1)
                .durable()
                .linkUp(OBSERVER, opening)
                .receive(OBSERVER, OnePeer.info(OBSERVER, promise(1, 3), "1:5"))
                .durable()
                .receive(OBSERVER, new Message.AckEpoch(OBSERVER, 2, range("1:5"), Place.NONE))
                .round(1);
    }

    private static void forwardTwentyBatches(OnePeer leader) {
        for (int sequence = 1; sequence <= 20; sequence++) {
            RequestBlock.Builder block = new RequestBlock.Builder(64);
            block.add(RecordKind.TRANSACTION, 0, 1, 9, sequence, OnePeer.bytes("x".repeat(1000)));
            leader.receive(1, new Message.Forward(1, 2, block.build()));
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 6400", "2, 28, 2304", "2, 30, 256", "4, 0, 2304", "8, 0, 256", "1, 0, 8192"})
    void windowLeavesObserversTheirMemoryAndNeverExceedsWhatFollowersReserve(int voters, int observers, long kib) {
        PeerSettings.Limits limits =
                new PeerSettings.Limits(1 << 20, WIDE, 256 << 10, WIDE, WIDE, WIDE, WIDE, 100, 10, 1000, 0, WIDE, 32);

        assertThat(limits.voterWindowBytes(voters, observers)).isEqualTo(kib << 10);
    }
}
