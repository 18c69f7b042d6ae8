package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.zab.Applied;
import io.zab.NodeClosedException;
import io.zab.NodeListener;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.runtime.support.RuntimeMark;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** A node can be closed from any thread and leaves nothing running. */
@Timeout(60)
@Tag("integration")
class CloseTest {
    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .collect(Collectors.toSet());
    }

    private static Set<String> threadsOf(String cluster) {
        return threads().stream()
                .filter(name -> name.startsWith("zab-" + cluster + "-"))
                .collect(Collectors.toSet());
    }

    @Test
    void closedNodeLeavesNoThread() {
        Set<String> before = threads();
        RuntimeCluster cluster = RuntimeCluster.ready("threads");
        assertThat(threadsOf("threads"))
                .contains(
                        "zab-threads-1-protocol",
                        "zab-threads-1-log",
                        "zab-threads-1-apply",
                        "zab-threads-1-callback",
                        "zab-threads-1-watchdog")
                .hasSize(15);

        cluster.close();

        assertThat(threadsOf("threads")).isEmpty();
        // The in-memory network stops its thread once it has no users.
        cluster.await(
                "no thread is left",
                () -> before.containsAll(threads().stream()
                        .filter(name -> name.startsWith("zab"))
                        .toList()));
    }

    @Test
    void repeatedAndConcurrentCloseIsIdempotent() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("twice")) {
            ZabNode node = cluster.node(1);
            List<CompletableFuture<Void>> closers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                closers.add(CompletableFuture.runAsync(node::close));
            }
            for (CompletableFuture<Void> closer : closers) {
                closer.get(20, TimeUnit.SECONDS);
            }
            node.close();

            assertThat(cluster.recorder(1).roles).last().satisfies(last -> {
                assertThat(last.to()).isEqualTo(Role.STOPPED);
                assertThat(last.reason()).isEqualTo(Reason.CLOSED);
            });
            assertThat(cluster.recorder(1).fatal).isEmpty();
            assertThat(node.status().role()).isEqualTo(Role.STOPPED);
        }
    }

    @Test
    void closedNodeReportsNotReady() {
        try (RuntimeCluster cluster = new RuntimeCluster("unready", 1)) {
            ZabNode node = cluster.start(1);
            cluster.awaitReady(1);

            node.close();

            assertThat(node.status().ready()).isFalse();
            assertThat(cluster.recorder(1).ready).containsExactly(true, false);
        }
    }

    @Test
    void closeCompletesFuturesEvenIfLoggerThrows() throws Exception {
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        try (RuntimeCluster cluster = new RuntimeCluster("unlogged", 3)) {
            ZabNode node = cluster.start(1);
            CompletableFuture<Applied> request = node.propose(bytes("x"), Duration.ofMinutes(5));
            CompletableFuture<Integer> read = node.read(() -> 1, Duration.ofMinutes(5));
            logging.addTurboFilter(new TurboFilter() {
                @Override
                public FilterReply decide(
                        @Nullable Marker marker,
                        Logger logger,
                        Level level,
                        @Nullable String format,
                        Object @Nullable [] values,
                        @Nullable Throwable cause) {
                    if (format != null && format.startsWith("[unlogged/")) {
                        throw new IllegalStateException("thrown by a test: no room for logs");
                    }
                    return FilterReply.NEUTRAL;
                }
            });

            node.close();

            assertThat(OutcomesTest.failure(request)).isInstanceOf(NodeClosedException.class);
            assertThat(OutcomesTest.failure(read)).isInstanceOf(NodeClosedException.class);
            assertThat(threadsOf("unlogged")).isEmpty();
        } finally {
            logging.resetTurboFilterList();
        }
    }

    @Test
    @Takes(RuntimeMark.CLOSED_BY_A_CALLBACK)
    void nodeCanBeClosedFromItsCallback() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("callback")) {
            int id = cluster.follower();
            // Block the apply thread until the stage is attached. Otherwise the stage could run on this thread.
            CompletableFuture<String> staged = new CompletableFuture<>();
            var _ = cluster.node(id).readLocal(staged::join);
            CompletableFuture<Void> closed = cluster.node(id)
                    .propose(bytes("x"))
                    .thenRun(() -> cluster.node(id).close());
            staged.complete("");

            closed.get(20, TimeUnit.SECONDS);

            cluster.await(
                    "no thread is left",
                    () -> threadsOf("callback").stream().noneMatch(name -> name.startsWith("zab-callback-" + id)));
        }
    }

    @Test
    @Takes(RuntimeMark.CLOSED_BY_THE_STATE_MACHINE)
    void nodeCanBeClosedFromItsStateMachine() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("apply", 1)) {
            CountDownLatch closed = new CountDownLatch(1);
            cluster.start(
                    1,
                    new Journal() {
                        @Override
                        public byte[] apply(Transaction transaction) {
                            cluster.node(1).close();
                            closed.countDown();
                            return super.apply(transaction);
                        }
                    },
                    _ -> {});
            CompletableFuture<Applied> future = cluster.node(1).propose(bytes("x"));

            assertThat(closed.await(20, TimeUnit.SECONDS)).isTrue();
            cluster.await("no thread is left", () -> threadsOf("apply").isEmpty());
            assertThat(future).isDone();
        }
    }

    @Test
    @Takes(RuntimeMark.THREAD_INTERRUPTED)
    @Tag("long")
    void hangingStateMachineDoesNotBlockCloseForever() {
        try (RuntimeCluster cluster = new RuntimeCluster("hang", 1)) {
            CountDownLatch hangs = new CountDownLatch(1);
            CountDownLatch never = new CountDownLatch(1);
            ZabNode node = cluster.start(
                    1,
                    new Journal() {
                        @Override
                        public byte[] apply(Transaction transaction) {
                            try {
                                hangs.countDown();
                                never.await();
                            } catch (InterruptedException e) {
                                throw new IllegalStateException("interrupted", e);
                            }
                            return super.apply(transaction);
                        }
                    },
                    _ -> {});
            CompletableFuture<Applied> future = node.propose(bytes("x"));
            cluster.await("it hangs", () -> hangs.getCount() == 0);
            long began = System.nanoTime();

            node.close();

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(15));
            assertThat(future).isCompletedExceptionally();
            cluster.await("no thread is left", () -> threadsOf("hang").isEmpty());
        }
    }

    /** Outcomes are delivered in batches; a hanging transaction must not hold back earlier ones. */
    @Test
    @Tag("long")
    void appliedProposalCompletesWhileNextTransactionHangs() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("next-hangs", 1)) {
            CountDownLatch both = new CountDownLatch(1);
            CountDownLatch never = new CountDownLatch(1);
            ZabNode node = cluster.start(
                    1,
                    new Journal() {
                        @Override
                        public byte[] apply(Transaction transaction) {
                            String text = StandardCharsets.UTF_8
                                    .decode(transaction.payload().duplicate())
                                    .toString();
                            await(text.equals("first") ? both : text.equals("hangs") ? never : null);
                            return super.apply(transaction);
                        }
                    },
                    _ -> {});
            cluster.await("it serves", () -> node.status().ready());
            var first = node.propose(bytes("first"));
            // Outcomes are batched only between fast transactions, so warm up first.
            for (int i = 0; i < 100; i++) {
                var _ = node.propose(bytes("quick"));
            }
            CompletableFuture<Applied> applied = node.propose(bytes("applied"), Duration.ofSeconds(10));
            CompletableFuture<Applied> hangs = node.propose(bytes("hangs"), Duration.ofSeconds(2));
            cluster.await(
                    "all are committed", () -> node.status().committedZxid().counter() >= 105);
            both.countDown();

            assertThat(first.get(20, TimeUnit.SECONDS)).isNotNull();
            assertThat(applied.get(20, TimeUnit.SECONDS).zxid()).isNotNull();
            assertThat(hangs).failsWithin(Duration.ofSeconds(20));
            never.countDown();
        }
    }

    @Test
    @Tag("long")
    void finishedReadCompletesWhileNextReadHangs() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("next-read-hangs", 1)) {
            CountDownLatch all = new CountDownLatch(1);
            CountDownLatch never = new CountDownLatch(1);
            ZabNode node = cluster.start(1, new Journal(), _ -> {});
            cluster.await("it serves", () -> node.status().ready());
            CompletableFuture<Integer> first = node.readLocal(() -> {
                await(all);
                return 1;
            });
            CompletableFuture<Integer> read = node.readLocal(() -> 2, Duration.ofSeconds(10));
            CompletableFuture<Integer> hangs = node.readLocal(
                    () -> {
                        await(never);
                        return 3;
                    },
                    Duration.ofSeconds(2));
            all.countDown();

            assertThat(read.get(20, TimeUnit.SECONDS)).isEqualTo(2);
            assertThat(hangs).failsWithin(Duration.ofSeconds(20));
            never.countDown();
            assertThat(first.get(20, TimeUnit.SECONDS)).isOne();
        }
    }

    private static void await(@Nullable CountDownLatch latch) {
        try {
            if (latch != null) {
                latch.await();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Test
    void nodeRestartsOnSameStorage() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("again")) {
            for (int round = 1; round <= 3; round++) {
                cluster.node(1).propose(bytes("round " + round)).get(20, TimeUnit.SECONDS);
                for (int id : cluster.ids()) {
                    cluster.close(id);
                }
                cluster.startAll();
                cluster.awaitAllReady();
                cluster.awaitLines(round, 1, 2, 3);
            }
            assertThat(cluster.journal(2).texts()).containsExactly("round 1", "round 2", "round 3");
        }
    }

    @Test
    void callbacksRunSeriallyInOrderOnGivenExecutor() throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(4, task -> new Thread(task, "of-the-application"));
        try (RuntimeCluster cluster = new RuntimeCluster("executor", 1)) {
            ZabNode node = cluster.start(1, builder -> builder.callbackExecutor(executor));
            node.awaitReady(Duration.ofSeconds(20));
            List<Integer> order = new ArrayList<>();
            List<String> names = new ArrayList<>();
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                int number = i;
                all.add(node.propose(bytes("x")).thenAccept(_ -> {
                    // Deliberately unsynchronised: each callback must see the effects of the previous one.
                    order.add(number);
                    names.add(Thread.currentThread().getName());
                }));
            }
            for (CompletableFuture<Void> each : all) {
                each.get(20, TimeUnit.SECONDS);
            }
            assertThat(order).hasSize(2_000).isSorted();
            // A stage can also run on this thread, if it is added after completion or this thread waits in get().
            assertThat(names)
                    .allMatch(name -> name.equals("of-the-application")
                            || name.equals(Thread.currentThread().getName()));
            assertThat(threadsOf("executor")).doesNotContain("zab-executor-1-callback");
        } finally {
            executor.shutdown();
        }
    }

    @Test
    void futuresCompleteIfExecutorIsShutDownBeforeNode() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (RuntimeCluster cluster = new RuntimeCluster("shutdown", 3)) {
            ZabNode node = cluster.start(1, builder -> builder.callbackExecutor(executor));
            CompletableFuture<Applied> future = node.propose(bytes("x"));
            executor.shutdown();
            assertThat(executor.awaitTermination(20, TimeUnit.SECONDS)).isTrue();

            node.close();

            assertThat(future).isCompletedExceptionally();
        }
    }

    @Test
    void throwingListenerDoesNotAffectNode() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("listener", 1)) {
            ZabNode node = cluster.start(
                    1,
                    builder -> builder.listener(new NodeListener() {
                        @Override
                        public void onReady(boolean ready) {
                            throw new IllegalStateException("thrown by a test");
                        }
                    }));

            node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
        }
    }
}
