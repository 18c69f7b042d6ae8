package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.Message;
import io.zab.message.RecordKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitDelayTest {
    private static final PeerId FOLLOWER = PeerId.of(2);
    private static final long ROUND_NANOS = 10_000_000;
    private static final long SOON = CommitDelay.DELAY_NANOS / 4;

    private final List<Message> sent = new ArrayList<>();
    private final CommitDelay delay = new CommitDelay((to, link, message) -> sent.add(message));
    private long now = -ROUND_NANOS;
    private Zxid last = Zxid.of(1, 0);
    private long credit = 100;
    private boolean protocolThreadRuns = true;

    private void round(long afterNanos, Message... messages) {
        now += afterNanos;
        delay.beginRound(now);
        for (Message message : messages) {
            delay.send(FOLLOWER, 1, message);
        }
        delay.endRound();
        if (protocolThreadRuns) {
            delay.limitWait(ROUND_NANOS);
        }
    }

    private Message batch() {
        Zxid committed = last;
        last = last.plus(1);
        return new Message.Records(
                1,
                1,
                new BatchBuilder(committed, last, 0, 1)
                        .add(RecordKind.TRANSACTION, ByteBuffer.allocate(1))
                        .build(),
                committed,
                credit);
    }

    /**
     * Writes once, and returns the message with the commit point. Only what that round sends stays in {@link #sent}.
     */
    private Message write(long afterNanos) {
        round(afterNanos, batch());
        sent.clear();
        Message commit = new Message.Records(1, 1, null, last, credit);
        round(SOON, commit);
        return commit;
    }

    private Message writeSteadily() {
        for (int i = 0; i < 5 * CommitDelay.STREAK; i++) {
            write(SOON);
        }
        return write(SOON);
    }

    @Test
    void occasionalWritesAreNotDelayed() {
        for (int i = 0; i < 3 * CommitDelay.STREAK; i++) {
            Message commit = write(CommitDelay.DELAY_NANOS);
            assertThat(sent).containsExactly(commit);
        }
        assertThat(delay.limitWait(ROUND_NANOS)).isEqualTo(ROUND_NANOS);
    }

    @Test
    void nextBatchReplacesTheCommitUnderSteadyWrites() {
        writeSteadily();
        Message next = batch();

        round(SOON, next);
        round(ROUND_NANOS);

        assertThat(sent).containsExactly(next);
    }

    @Test
    void lastCommitIsSentAfterTheDelayAndTheTimerThenEnds() {
        Message commit = writeSteadily();
        assertThat(sent).isEmpty();

        round(SOON);
        assertThat(delay.limitWait(ROUND_NANOS)).isEqualTo(CommitDelay.DELAY_NANOS - SOON);
        round(delay.limitWait(ROUND_NANOS));

        assertThat(sent).containsExactly(commit);
        assertThat(delay.limitWait(ROUND_NANOS)).isEqualTo(ROUND_NANOS);
    }

    @Test
    void nextBatchReplacesTheLeadersAckUnderSteadyWrites() {
        writeSteadily();
        round(SOON, batch());
        sent.clear();

        round(SOON, new Message.Ack(1, 1, last));
        round(SOON, new Message.Records(1, 1, null, last, credit));
        Message next = batch();
        round(SOON, next);

        assertThat(sent).containsExactly(next);
    }

    @Test
    void earlierCommitPointDoesNotReplaceTheLeadersAck() {
        writeSteadily();
        round(SOON, batch());
        sent.clear();
        Message ack = new Message.Ack(1, 1, last);
        Message earlierCommit = new Message.Records(1, 1, null, Zxid.of(1, 1), credit);

        round(SOON, ack, earlierCommit);

        assertThat(sent).containsExactly(ack);
    }

    @Test
    void leadersAckIsSentAfterTheDelayIfTheCommitIsLate() {
        writeSteadily();
        round(SOON, batch());
        sent.clear();
        Message ack = new Message.Ack(1, 1, last);

        round(SOON, ack);
        round(delay.limitWait(ROUND_NANOS));

        assertThat(sent).containsExactly(ack);
    }

    @Test
    void followerWithARequestOfItsOwnGetsTheLeadersAckAtOnce() {
        writeSteadily();
        credit += 10;
        round(SOON, batch());
        Message ack = new Message.Ack(1, 1, last);

        round(SOON, ack);

        assertThat(sent).endsWith(ack);
    }

    @Test
    void shutdownSendsAHeldCommit() {
        Message commit = writeSteadily();

        delay.releaseAll();

        assertThat(sent).containsExactly(commit);
    }

    @Test
    void lateBatchEndsTheDelaying() {
        writeSteadily();

        Message commit = write(CommitDelay.DELAY_NANOS);

        assertThat(sent).containsExactly(commit);
    }

    @Test
    void followerWithARequestOfItsOwnGetsTheCommitAtOnce() {
        writeSteadily();
        credit += 10;

        Message commit = write(SOON);

        assertThat(sent).containsExactly(commit);
    }

    @Test
    void otherMessagesDoNotOvertakeAHeldCommit() {
        Message commit = writeSteadily();
        Message heartbeat = new Message.Heartbeat(1, 1, 1, last, credit, 0);

        round(1, heartbeat);

        assertThat(sent).containsExactly(commit, heartbeat);
    }

    @Test
    void nothingIsHeldWhileTheProtocolThreadSleepsLong() {
        protocolThreadRuns = false;

        Message commit = writeSteadily();

        assertThat(sent).containsExactly(commit);
    }
}
