package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.MetricsListener;
import io.zab.OverloadedException;
import io.zab.Timeouts;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BatchAfterOverflowTest {
    private static final int MIB = 1 << 20;
    /** The throttle outlasts a stall of the machine. */
    private static final Timeouts SLOW =
            new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(5), Duration.ofSeconds(4));

    @Test
    @Tag("long")
    void nodeRefusesWritesBelowItsLimitWhileABacklogStandsButNoReads() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(
                1,
                Callers.LONG_LEASE,
                builder -> builder.outstandingMax(8_000, 2 * MIB).timeouts(SLOW))) {
            Coordination zab = cluster.get(1);
            assertThat(zab.lock("opens the session").acquireBlocking().isValid())
                    .isTrue();
            CompletableFuture<Void> submitted = new CompletableFuture<>();
            var _ = cluster.node(1).readLocal(submitted::join);
            CompletableFuture<?> read;
            try {
                IntStream.range(0, 2_000).forEach(_ -> {
                    var _ = zab.counter("c").addAndGet(1);
                });
                cluster.await(
                        "a refusal for the standing backlog",
                        () -> zab.config()
                                .put("k", new byte[200_000])
                                .handle((_, failure) -> String.valueOf(failure))
                                .completeOnTimeout("accepted", 100, TimeUnit.MILLISECONDS)
                                .join()
                                .contains("keep the node saturated"));

                assertThat(zab.counter("c").addAndGet(1))
                        .failsWithin(Callers.LONG)
                        .withThrowableThat()
                        .withCauseInstanceOf(OverloadedException.class);
                read = cluster.node(1).readBarrier(Callers.LONG);
            } finally {
                submitted.complete(null);
            }
            assertThat(read).succeedsWithin(Callers.LONG);
        }
    }

    @Test
    void nodeDelaysTheRestOfItsFirstBatchUntilItHasAppliedTheStartAndKeepsTheOrder() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(3, Callers.LONG_LEASE)) {
            Coordination zab = cluster.get(1);
            assertThat(zab.lock("opens the session").acquireBlocking().isValid())
                    .isTrue();
            zab.counter("c").addAndGet(0).join();
            AtomicInteger delayed = new AtomicInteger();
            cluster.node(1).addMetricsListener(new MetricsListener() {
                @Override
                public void onProposalDelayed() {
                    delayed.incrementAndGet();
                }
            });
            CompletableFuture<Void> submitted = new CompletableFuture<>();
            var _ = cluster.node(1).readLocal(submitted::join);
            List<CompletableFuture<Long>> sums;
            try {
                sums = IntStream.range(0, 1_000)
                        .mapToObj(_ -> zab.counter("c").addAndGet(1))
                        .toList();
                cluster.await("most of the batch to be delayed", () -> delayed.get() >= 700);
            } finally {
                submitted.complete(null);
            }
            assertThat(sums.stream().map(CompletableFuture::join)).isSorted().endsWith(1_000L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchBelowTheLimitIsAppliedWholeAfterAnOverflowUnlessTheNodeRejectsEarly(boolean rejectEarly)
            throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(
                1,
                Callers.LONG_LEASE,
                builder -> builder.outstandingMax(8_000, 2 * MIB)
                        .rejectEarly(rejectEarly)
                        .timeouts(SLOW))) {
            Coordination zab = cluster.get(1);
            assertThat(zab.lock("opens the session").acquireBlocking().isValid())
                    .isTrue();

            // The apply thread completes no request while it waits for this read.
            CompletableFuture<Void> submitted = new CompletableFuture<>();
            var _ = cluster.node(1).readLocal(submitted::join);
            List<CompletableFuture<Long>> batch;
            try {
                var large = IntStream.range(0, 11)
                        .mapToObj(_ -> zab.config().put("k", new byte[200_000]))
                        .toList();
                assertThat(large.get(10))
                        .failsWithin(Callers.LONG)
                        .withThrowableThat()
                        .withCauseInstanceOf(OverloadedException.class);
                batch = IntStream.range(0, 2_000)
                        .mapToObj(_ -> zab.counter("c").addAndGet(1))
                        .toList();
            } finally {
                submitted.complete(null);
            }

            if (rejectEarly) {
                assertThat(batch.get(1_999))
                        .failsWithin(Callers.LONG)
                        .withThrowableThat()
                        .withCauseInstanceOf(OverloadedException.class);
            } else {
                assertThat(batch.stream().map(CompletableFuture::join))
                        .isSorted()
                        .endsWith(2_000L);
            }
        }
    }
}
