package io.zab.protocol.peer;

import static io.zab.protocol.OnePeer.MS;
import static io.zab.protocol.SteadyPeers.EPOCH;
import static io.zab.protocol.SteadyPeers.REGISTRATION;
import static io.zab.protocol.SteadyPeers.acknowledge;
import static io.zab.protocol.SteadyPeers.follower;
import static io.zab.protocol.SteadyPeers.leader;
import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerEntry;
import io.zab.protocol.OnePeer;
import io.zab.protocol.Outcome;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.TestChange;
import io.zab.protocol.history.HistoryTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests rules R1 and R2. */
class ShortRoundsTest {
    private static final long SOON_MICROS = 100;

    @Test
    void leaderProposesCommitsAndAppliesInShortRounds() {
        OnePeer leader = leader();
        leader.propose("a");
        assertThat(leader.shortRoundIfSteady(SOON_MICROS)).isTrue();
        assertThat(leader.sentTo(1, Message.Records.class)).hasSize(1);

        assertThat(acknowledge(leader.durable(), 1).shortRoundIfSteady(SOON_MICROS))
                .isTrue();
        assertThat(leader.applied.get(leader.applied.size() - 1).last()).isEqualTo(Zxid.of(EPOCH, 2));
    }

    @Test
    void leaderConfirmsAReadInShortRounds() {
        OnePeer leader = leader();
        leader.barrier("r");
        assertThat(leader.shortRoundIfSteady(SOON_MICROS)).isTrue();
        assertThat(leader.barriers).isEmpty();

        long sequence = leader.sentTo(1, Message.Heartbeat.class).get(0).sequence();
        leader.receive(1, new Message.HeartbeatAck(1, EPOCH, sequence, 0));
        assertThat(leader.shortRoundIfSteady(SOON_MICROS)).isTrue();
        assertThat(leader.barriers).containsExactly("r reached " + REGISTRATION);
    }

    @Test
    void followerPassesOnWritesAndReadsInAShortRound() {
        OnePeer follower = follower();
        follower.propose("a");
        follower.barrier("r");

        assertThat(follower.shortRoundIfSteady(SOON_MICROS)).isTrue();
        assertThat(follower.sent(Message.Forward.class)).hasSize(1);
        assertThat(follower.sent(Message.ReadIndex.class)).hasSize(1);
    }

    @Test
    void fullRoundRunsInEachTenthOfAHeartbeat() {
        OnePeer follower = follower();

        assertThat(follower.shortRoundIfSteady(9_900)).isTrue();
        assertThat(follower.shortRoundIfSteady(100)).isFalse();
        assertThat(follower.shortRoundIfSteady(100)).isTrue();
    }

    @Test
    void fullRoundRunsEveryTenMillisecondsWithALongHeartbeat() {
        Duration second = Duration.ofSeconds(1);
        Duration minute = Duration.ofMinutes(1);
        OnePeer leader = leader(
                PeerSettings.Limits.defaults(),
                new PeerSettings.Timings(second, minute, minute, minute, minute, minute, second, minute, minute));

        assertThat(leader.shortRoundIfSteady(9_900)).isTrue();
        assertThat(leader.shortRoundIfSteady(100)).isFalse();
    }

    @Test
    void idlePeerWakesWithAFullRound() {
        OnePeer follower = follower().pass(60);
        assertThat(follower.peer.idleNanos()).isPositive();
        follower.propose("a");

        assertThat(follower.shortRoundIfSteady(SOON_MICROS)).isFalse();
        assertThat(follower.peer.idleNanos()).isZero();
    }

    @Test
    void leaderSendsHeartbeatsAndPingsAndLosesItsQuorumAtTheSameTimes() {
        List<String> events =
                assertSameTimesAsWithFullRounds(() -> leader().withPings(), leader -> leader.barrier("r"));

        assertThat(events).anyMatch(event -> event.endsWith("QUORUM_LOST"));
    }

    @Test
    void followerSendsPingsAndLeavesASilentLeaderAtTheSameTimes() {
        List<String> events =
                assertSameTimesAsWithFullRounds(() -> follower().withPings(), follower -> follower.barrier("r"));

        assertThat(events).anyMatch(event -> event.endsWith("LEADER_TIMEOUT"));
    }

    @Test
    void requestsExpireAtTheSameTimes() {
        List<String> events = assertSameTimesAsWithFullRounds(() -> follower().round(3), follower -> {
            follower.propose("a", follower.now() + 33 * MS);
            follower.barrier("r", follower.now() + 55 * MS);
        });

        assertThat(events).anyMatch(event -> event.endsWith("a " + new Outcome.Unknown(Outcome.Cause.DEADLINE)));
        assertThat(events).anyMatch(event -> event.contains("r failed DEADLINE"));
    }

    private static List<String> assertSameTimesAsWithFullRounds(Supplier<OnePeer> created, Consumer<OnePeer> load) {
        List<String> expected = record(created.get(), load, peer -> peer.round(1));
        assertThat(record(created.get(), load, peer -> peer.shortRoundIfSteady(1_000)))
                .isEqualTo(expected);
        return expected;
    }

    /** Returns the effects with their times, until the role ends. No other peer answers. */
    private static List<String> record(OnePeer peer, Consumer<OnePeer> load, Consumer<OnePeer> round) {
        List<String> events = new ArrayList<>();
        Role role = peer.role();
        List<List<?>> effects = List.of(peer.sent, peer.settled, peer.barriers, peer.reasons);
        effects.forEach(List::clear);
        load.accept(peer);
        for (int millis = 1; millis < 2_000 && peer.role() == role; millis++) {
            round.accept(peer);
            for (List<?> kind : effects) {
                for (Object effect : kind) {
                    events.add(millis + " " + (effect instanceof OnePeer.Sent sent ? describe(sent) : effect));
                }
                kind.clear();
            }
        }
        return events;
    }

    private static String describe(OnePeer.Sent sent) {
        return sent.message().getClass().getSimpleName() + " to " + sent.to();
    }

    @Test
    void drainingLeaderProposesNothing() {
        OnePeer leader = leader();
        leader.propose("in flight");
        leader.round(0).peer.transfer(() -> PeerId.of(1));
        acknowledge(leader, 1).round(0).propose("for the successor");

        leader.shortRoundIfSteady(SOON_MICROS);

        assertThat(leader.peer.status().last()).isEqualTo(Zxid.of(EPOCH, 2));
    }

    @Test
    void leaderEndsAnExhaustedEpochWithItsLastCommit() {
        int bytes = 1 << 20;
        OnePeer leader = leader(
                new PeerSettings.Limits(bytes, bytes, bytes, bytes, bytes, bytes, bytes, 1024, 100, 1),
                OnePeer.TIMINGS);
        leader.propose("last");
        leader.shortRoundIfSteady(SOON_MICROS);

        acknowledge(leader.durable(), 1).shortRoundIfSteady(SOON_MICROS);

        assertThat(leader.reasons).contains(Reason.EPOCH_EXHAUSTED);
    }

    @Test
    void requestedVoterChangeGetsFullRounds() {
        OnePeer leader = leader();
        leader.peer.change(new TestChange(ids(), ids(2), true, leader.now() + 10_000 * MS, new ArrayList<>()));

        assertThat(leader.shortRoundIfSteady(SOON_MICROS)).isFalse();
    }

    @Test
    void followerChecksANewConfigurationInTheRoundOfItsArrival() {
        OnePeer follower = follower();
        var configuration = HistoryTest.forming("2:1", "2:2", 3);

        follower.receive(3, new Message.Records(1, EPOCH, configuration, REGISTRATION, 1 << 20));

        assertThat(follower.shortRoundIfSteady(SOON_MICROS)).isFalse();
    }

    @Test
    void supersededPeerStopsInTheSameRound() {
        OnePeer follower = follower();
        Zxid other = Zxid.of(EPOCH, 2);
        follower.receive(3, new Message.Records(1, EPOCH, OnePeer.batch("2:1", "2:2", "other"), other, 1 << 20))
                .round(0)
                .appliedUpTo("2:2", new PeerEntry(PeerId.of(1), other, OnePeer.boot(99), 0));

        follower.shortRoundIfSteady(SOON_MICROS);

        assertThat(follower.reasons).last().isEqualTo(Reason.SUPERSEDED);
    }

    @Test
    void followerWithoutItsLeaderIsUnreadyInTheSameRound() {
        OnePeer follower = follower();

        follower.linkDown(3).shortRoundIfSteady(SOON_MICROS);

        assertThat(follower.peer.status().ready()).isFalse();
    }

    @Test
    void followerWithoutRequestsLeavesInTheSameRound() {
        OnePeer follower = follower();
        follower.peer.leave();

        follower.shortRoundIfSteady(SOON_MICROS);

        assertThat(follower.peer.hasLeft()).isTrue();
    }
}
