package io.zab.recipes.callers;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.MetricsListener;
import io.zab.MountHost;
import io.zab.OverloadedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The recipes on a node whose only permit stays taken, by a read whose result waits for the callback executor. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SaturatedNodeTest {
    private final ExecutorService callbacks = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Void> callbacksRun = new CompletableFuture<>();
    private TestCluster<Coordination> cluster;
    private Coordination zab;
    private WorkQueue<String> queue;

    private void saturate(int size, boolean waitForRoom) throws Exception {
        cluster = Callers.cluster(
                size,
                Callers.LONG_LEASE,
                builder -> builder.outstandingMax(1, 64 << 20)
                        .waitForRoom(waitForRoom)
                        .callbackExecutor(callbacks));
        zab = cluster.get(1);
        queue = zab.queue("q", Codec.strings());
        zab.lock("opens the session").acquireBlocking().release().get();
        queue.offer("m").get();
        CountDownLatch blocked = new CountDownLatch(1);
        callbacks.execute(() -> {
            blocked.countDown();
            callbacksRun.join();
        });
        blocked.await();
        assertThat(cluster.node(1).readBarrier(Callers.LONG)).isNotDone();
    }

    @AfterEach
    void close() {
        callbacksRun.complete(null);
        cluster.close();
        callbacks.shutdown();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, true"})
    void locksDeliveriesRegistrationsAndJobsGetThrough(int size, boolean waitForRoom) throws Exception {
        saturate(size, waitForRoom);

        Hold hold = zab.lock("a").acquireBlocking();
        assertThat(hold.isValid()).isTrue();
        assertThat(queue.takeBlocking(Callers.LONG, Callers.LONG)
                        .orElseThrow()
                        .ack()
                        .get())
                .isTrue();
        assertThat(zab.config().register("r", new byte[1]).registered().get()).isPositive();
        CountDownLatch runs = new CountDownLatch(3);
        zab.job("j", Schedule.every(Duration.ofMillis(5))).run(_ -> runs.countDown());
        assertThat(runs.await(30, SECONDS)).isTrue();
        assertThat(cluster.node(1).status().outstandingRequests()).isPositive();
    }

    @Test
    void floodOfLockRequestsIsBoundedAndReturnsItsPermits() throws Exception {
        saturate(3, false);
        cluster.isolate(1);
        List<CompletableFuture<Hold>> requests = IntStream.range(0, MountHost.CONTROL_PERMITS / 2)
                .mapToObj(i -> zab.lock("l" + i).acquire())
                .toList();

        assertThatThrownBy(requests.get(requests.size() - 1)::get).hasCauseInstanceOf(OverloadedException.class);
        cluster.heal();
        requests.get(0).get().release().get();
        assertThat(zab.lock("later").acquireBlocking().isValid()).isTrue();
    }

    @Test
    void lockRequestsThatOnlyWaitForCapacityAreNotReportedAsFailedProposals() throws Exception {
        saturate(1, true);
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        cluster.node(1).addMetricsListener(new MetricsListener() {
            @Override
            public void onProposal(long nanos, Throwable failure) {
                if (failure != null) {
                    failures.add(failure);
                }
            }
        });
        List<CompletableFuture<Hold>> requests;
        // The apply thread completes no request while it waits for this read.
        CompletableFuture<Void> submitted = new CompletableFuture<>();
        var _ = cluster.node(1).readLocal(submitted::join);
        try {
            requests = IntStream.range(0, MountHost.CONTROL_PERMITS / 2)
                    .mapToObj(i -> zab.lock("l" + i).acquire())
                    .toList();
        } finally {
            submitted.complete(null);
        }

        for (CompletableFuture<Hold> request : requests) {
            assertThat(request.get().isValid()).isTrue();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void stageThatRetriesEachRejectionAtOnceDoesNotOverflowItsStack() throws Exception {
        saturate(1, false);
        CompletableFuture<Throwable> last = new CompletableFuture<>();
        retry(5_000, last);
        assertThat(last.get(30, SECONDS)).isInstanceOf(OverloadedException.class);
    }

    private void retry(int times, CompletableFuture<Throwable> last) {
        var _ = zab.counter("c")
                .addAndGet(1)
                .handle((_, failure) -> {
                    if (times == 0) {
                        return last.complete(failure);
                    }
                    retry(times - 1, last);
                    return false;
                })
                .exceptionally(last::complete);
    }
}
