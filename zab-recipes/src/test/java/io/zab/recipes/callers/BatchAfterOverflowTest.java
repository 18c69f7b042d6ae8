package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.OverloadedException;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BatchAfterOverflowTest {
    private static final int MIB = 1 << 20;

    @Test
    void batchBelowTheConfiguredLimitIsAppliedWholeAndInOrderAfterAnOverflow() throws Exception {
        try (TestCluster<Coordination> cluster =
                Callers.cluster(1, Callers.LONG_LEASE, builder -> builder.outstandingMax(8_000, 2 * MIB))) {
            Coordination zab = cluster.get(1);
            assertThat(zab.lock("opens the session").acquireBlocking().isValid())
                    .isTrue();

            // The apply thread completes no request while it waits for this read.
            CompletableFuture<Void> submitted = new CompletableFuture<>();
            var unused = cluster.node(1).readLocal(submitted::join);
            List<CompletableFuture<Long>> batch;
            try {
                var large = IntStream.range(0, 11)
                        .mapToObj(i -> zab.config().put("k", new byte[200_000]))
                        .toList();
                assertThat(large.get(10))
                        .failsWithin(Callers.LONG)
                        .withThrowableThat()
                        .withCauseInstanceOf(OverloadedException.class);
                batch = IntStream.range(0, 2_000)
                        .mapToObj(i -> zab.counter("c").addAndGet(1))
                        .toList();
            } finally {
                submitted.complete(null);
            }

            assertThat(batch.stream().map(CompletableFuture::join)).isSorted().endsWith(2_000L);
        }
    }
}
