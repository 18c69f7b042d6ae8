package io.zab.benchmarks.transactions;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.zab.benchmarks.transactions.workloads.Workload;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WorkloadsTest {
    private static final int TRANSACTIONS = 2_000;

    private static final class Trial<S extends Record, T> {
        private final Workload<S, T> workload;
        private final AtomicLongArray counters;
        private final Random random = new Random(7);
        private final S state;

        Trial(Workload<S, T> workload) {
            this.workload = workload;
            counters = workload.newCounters();
            state = workload.initial();
            run(state, counters);
        }

        private void run(S target, AtomicLongArray counted) {
            for (int i = 0; i < TRANSACTIONS; i++) {
                T transaction = workload.next(random, i % 3);
                workload.count(transaction, workload.apply(target, transaction), counted);
            }
        }

        Trial<S, T> withLostTransactions() {
            run(workload.initial(), counters);
            return this;
        }

        Trial<S, T> withUnacknowledgedTransactions() {
            run(state, workload.newCounters());
            return this;
        }

        void check() {
            workload.check(
                    state,
                    IntStream.range(0, counters.length())
                            .mapToLong(counters::get)
                            .toArray());
        }
    }

    @ParameterizedTest
    @EnumSource
    void checkAcceptsASerialRun(Row row) {
        assertThatCode(new Trial<>(row.workload(1))::check).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @EnumSource(names = {"TPCC", "SMALLBANK", "YCSB_A", "LOGS", "LONG_KEYS", "EXPIRY"})
    void checkFailsIfAcknowledgedTransactionsAreLost(Row row) {
        assertThatIllegalStateException().isThrownBy(new Trial<>(row.workload(1)).withLostTransactions()::check);
    }

    @ParameterizedTest
    @EnumSource(names = {"TPCC", "SMALLBANK", "YCSB_A", "LOGS", "LONG_KEYS"})
    void checkFailsIfUnacknowledgedTransactionsAreApplied(Row row) {
        assertThatIllegalStateException()
                .isThrownBy(new Trial<>(row.workload(1)).withUnacknowledgedTransactions()::check);
    }
}
