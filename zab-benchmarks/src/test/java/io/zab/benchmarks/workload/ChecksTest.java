package io.zab.benchmarks.workload;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.load.Timing;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Shows that the workloads detect a system that breaks its guarantees. */
class ChecksTest {
    @Test
    void lockThatAdmitsSeveralHoldersFailsTheMeasurement() {
        CyclicBarrier together = new CyclicBarrier(4);
        Cluster.Mutex broken = new Cluster.Mutex() {
            @Override
            public void lock() throws Exception {
                together.await(1, TimeUnit.MINUTES);
            }

            @Override
            public void unlock() {}
        };

        assertThatThrownBy(() -> Locks.contended(
                        Collections.nCopies(4, broken), new Timing(Duration.ZERO, Duration.ofMinutes(1))))
                .hasRootCauseMessage("Two clients held the lock at once");
    }

    @Test
    void messageThatIsConsumedTwiceFailsTheMeasurement() throws Exception {
        Messages messages = new Messages(16);

        var _ = messages.send(
                (_, message) -> {
                    messages.onAcknowledged(message);
                    messages.onAcknowledged(message);
                },
                0);

        assertThatThrownBy(messages::check).hasRootCauseMessage("Message 1 was consumed twice");
    }
}
