package io.zab.benchmarks.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.load.Waits;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailoverWriterTest {
    private final ManualVoter voter = new ManualVoter();
    private final FailoverWriter writer = new FailoverWriter(voter, new byte[1]);
    private final Future<Boolean> running = Waits.inThread("writer", writer::run);

    @AfterEach
    void stop() {
        running.cancel(true);
    }

    @Test
    void lateAcknowledgementOfTheOldEpochDoesNotEndTheFailover() throws Exception {
        Voter.Reply old = voter.nextWrite();
        voter.epoch = 2;
        Voter.Reply current = voter.nextWrite();

        old.succeeded(1);
        assertThat(writer.firstAcknowledgementAfter(1)).isEmpty();

        current.succeeded(2);
        assertThat(writer.firstAcknowledgementAfter(1)).isPresent();
    }

    @Test
    void writeOfTheOldEpochIsAnErrorUntilTheNewLeaderCommitsIt() throws Exception {
        Voter.Reply old = voter.nextWrite();
        voter.epoch = 2;
        voter.nextWrite();
        assertThat(writer.errors()).isEqualTo(1);

        old.succeeded(2);

        assertThat(writer.errors()).isZero();
        assertThat(writer.firstAcknowledgementAfter(1)).isPresent();
    }

    private static final class ManualVoter implements Voter {
        private final BlockingQueue<Reply> writes = new LinkedBlockingQueue<>();
        volatile long epoch = 1;

        Reply nextWrite() throws InterruptedException {
            return Objects.requireNonNull(writes.poll(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS));
        }

        @Override
        public long epoch() {
            return epoch;
        }

        @Override
        public boolean isLeader() {
            return false;
        }

        @Override
        public long position() {
            return 0;
        }

        @Override
        public void write(byte[] payload, Reply reply) {
            writes.add(reply);
        }

        @Override
        public void readLocal(Reply reply) {
            throw new UnsupportedOperationException();
        }
    }
}
