package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.embedded.Zab;
import java.io.DataInputStream;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HealthReportTest {
    private static final String TEXT = "order id(42) has no dataDir";

    private static final class Failing implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            throw new IllegalStateException(TEXT);
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    @Test
    void reasonQuotesAStateMachinesExceptionUnchanged() {
        Mount<Long, Long, Failing> mount = Mount.of(1, "orders", 1, Codec.longs(), new Failing());
        try (Zab zab = Zab.inMemory(builder -> builder.mount(mount))) {
            var _ = mount.propose(1L);
            while (zab.node().health().live().ok() && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(5_000_000);
            }

            assertThat((String) HealthReport.readiness(zab.node()).details().get("reason"))
                    .contains(TEXT);
        }
    }
}
