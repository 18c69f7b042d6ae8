package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.MS;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerEntry;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupCommitTest {
    private final GroupCommit group = new GroupCommit();
    private long now = -7 * MS;

    /** Commits batches whose callers all write again at once. */
    private void commitRepeatedly(int callers, long commitNanos, long bytes) {
        for (int i = 0; i < 50; i++) {
            assertThat(group.delayNanos(now, callers)).isZero();
            commit(callers, commitNanos, bytes);
        }
    }

    private void commit(int records, long commitNanos, long bytes) {
        group.onProposed(now, records, bytes);
        now += commitNanos;
        group.onCommitted(now, records, 0);
    }

    @Test
    void requestsWaitAtMostHalfACommitForTheOtherCallers() {
        commitRepeatedly(16, MS, 100);

        assertThat(group.delayNanos(now, 15)).isBetween(MS / 4, MS / 2);
        assertThat(group.delayNanos(now, 16)).isZero();
        assertThat(group.delayNanos(now + MS / 2, 1)).isZero();
    }

    @Test
    void requestsWaitOnlyBrieflyForABatchThatDoesNotCommit() {
        commitRepeatedly(16, MS, 100);
        group.onProposed(now, 16, 100);

        assertThat(group.delayNanos(now + MS, 1)).isEqualTo(GroupCommit.COMMIT_NANOS_MAX - MS);
        assertThat(group.delayNanos(now + GroupCommit.COMMIT_NANOS_MAX, 1)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 100", "3, 1, 100", "256, 1, 100", "16, 6, 100", "16, 1, 1000000"})
    void nothingWaitsBesideFewOrManyCallersSlowCommitsOrLargeBatches(int callers, long commitMillis, long bytes) {
        commitRepeatedly(callers, commitMillis * MS, bytes);

        assertThat(group.delayNanos(now, 1)).isZero();
        group.onProposed(now, 1, 100);
        assertThat(group.delayNanos(now, 1)).isZero();
    }

    @Test
    void waitingPausesIfTheCallersDoNotReturn() {
        commitRepeatedly(16, MS, 100);

        assertThat(waitsWhileHalfOfTheCallersStayAway(100)).isEqualTo(6);
        assertThat(waitsWhileHalfOfTheCallersStayAway(2_000))
                .as("after 0.2, 0.6 and 1.4 s")
                .isEqualTo(3 * 3);
    }

    private int waitsWhileHalfOfTheCallersStayAway(int commits) {
        int waits = 0;
        for (int i = 0; i < commits; i++) {
            long delay = group.delayNanos(now, 8);
            waits += delay > 0 ? 1 : 0;
            now += delay;
            assertThat(group.delayNanos(now, 8)).isZero();
            commit(16, MS, 100);
        }
        return waits;
    }

    @Test
    void leaderProposesAWaitingRequestWhenItsDelayHasPassed() {
        OnePeer leader = leaderWithAWaitingRequest();

        assertThat(leader.round(leader.peer.groupDelayNanos() / MS)
                        .peer
                        .status()
                        .last())
                .isEqualTo(Zxid.of(2, 7));
        assertThat(leader.peer.groupDelayNanos()).isZero();
    }

    @Test
    void eachKindOfWaitHasItsOwnMark() {
        commit(16, MS, 100);
        assertThat(group.delayNanos(now, 8)).isPositive();
        assertThat(group.waitMark()).isEqualTo(Mark.GROUP_AWAITS_CALLERS);
        assertThat(leaderWithAWaitingRequest().marks).contains(Mark.GROUP_AWAITS_COMMIT);
    }

    @Test
    void forwardedRequestDoesNotWaitAndTakesTheLeadersAlong() {
        OnePeer leader = leaderWithAWaitingRequest();
        RequestBlock.Builder block = new RequestBlock.Builder(64);
        block.add(RecordKind.TRANSACTION, 0, 1, 9, 1, OnePeer.bytes("forwarded"));

        leader.receive(1, new Message.Forward(1, 2, block.build())).round(0);

        assertThat(leader.peer.status().last()).isEqualTo(Zxid.of(2, 8));
    }

    /** The leader has committed four requests, one is in flight as 2:6, and another waits for that one. */
    private static OnePeer leaderWithAWaitingRequest() {
        OnePeer leader = new OnePeer(
                3,
                3,
                formed(3, 3, promise(1, 3), "1:5"),
                1,
                new DriverSettings(true, () -> Zxid.NONE, () -> 0, null, false));
        leader.established(range("1:5"), 1, 2).answer(LeadingTest.log());
        leader.appliedUpTo("2:0", null).round(1);
        leader.durable().receive(1, new Message.Ack(1, 2, Zxid.of(2, 1))).round(1);
        leader.appliedUpTo("2:1", new PeerEntry(PeerId.of(3), Zxid.of(2, 1), OnePeer.boot(3), 0));
        for (int i = 0; i < 4; i++) {
            leader.propose("committed");
        }
        leader.round(1)
                .durable()
                .receive(1, new Message.Ack(1, 2, Zxid.of(2, 5)))
                .round(1);
        leader.propose("in flight");
        leader.round(1).propose("waits");

        assertThat(leader.round(1).peer.status().last()).isEqualTo(Zxid.of(2, 6));
        return leader;
    }
}
