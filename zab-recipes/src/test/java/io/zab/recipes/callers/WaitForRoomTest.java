package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.OverloadedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.TxnResult;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes at the node's request limit. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitForRoomTest {
    private static final int REQUESTS = 100;

    private static TestCluster<Coordination> cluster(boolean waitForRoom) {
        return Callers.cluster(
                3,
                Callers.LONG_LEASE,
                builder -> builder.outstandingMax(8, 64 << 20).waitForRoom(waitForRoom));
    }

    private static <T> List<T> results(IntFunction<CompletableFuture<T>> request) {
        return IntStream.range(0, REQUESTS).mapToObj(request).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    @Test
    void requestsOfEveryKindWaitAndKeepTheirOrder() throws Exception {
        try (TestCluster<Coordination> cluster = cluster(true)) {
            Coordination zab = cluster.get(1);
            Callers.Caller<List<Long>> rival =
                    Callers.start(() -> results(_ -> zab.counter("c").addAndGet(1)));
            assertThat(results(i -> zab.lock("l" + i).acquire())).allMatch(hold -> hold.isValid());
            assertThat(results(i -> zab.queue("q", Codec.strings()).offer("m" + i)))
                    .isSorted();
            assertThat(results(_ -> zab.queue("q", Codec.strings()).take(Callers.LONG, Callers.LONG)))
                    .map(delivery -> delivery.orElseThrow().id())
                    .isSorted();
            assertThat(results(_ ->
                            zab.config().txn().putEphemeral("k", new byte[1]).commit()))
                    .map(TxnResult::revision)
                    .isSorted();
            assertThat(results(_ -> zab.config().get("k"))).allMatch(entry -> entry.isPresent());
            assertThat(results(_ -> zab.latch("latch", 1).await(Duration.ZERO))).containsOnly(false);
            assertThat(results(i -> zab.config().register("r" + i, new byte[1]).registered()))
                    .isSorted();
            assertThat(rival.result().get()).isSorted().endsWith((long) REQUESTS);
        }
    }

    @Test
    void interruptEndsTheWaitForRoomAndABlockedCallerHoldsUpNothingElse() throws Exception {
        try (TestCluster<Coordination> cluster = cluster(true)) {
            Coordination zab = cluster.get(1);
            cluster.isolate(1);
            IntStream.range(0, 8)
                    .forEach(_ -> assertThat(zab.counter("c").addAndGet(1)).isNotDone());
            var blocked = Callers.startBlocked(
                    cluster, () -> zab.counter("c").addAndGet(1).join());
            assertThat(zab.config().getLocal("k").get()).isEmpty();
            blocked.thread().interrupt();
            assertThatThrownBy(blocked.result()::get).hasRootCauseInstanceOf(OverloadedException.class);
        }
    }

    @Test
    void requestsFailAtTheLimitByDefault() {
        try (TestCluster<Coordination> cluster = cluster(false)) {
            Coordination zab = cluster.get(1);
            cluster.isolate(1);
            IntStream.range(0, 8)
                    .forEach(_ -> assertThat(zab.counter("c").addAndGet(1)).isNotDone());
            assertThatThrownBy(zab.counter("c").addAndGet(1)::get).hasCauseInstanceOf(OverloadedException.class);
        }
    }
}
