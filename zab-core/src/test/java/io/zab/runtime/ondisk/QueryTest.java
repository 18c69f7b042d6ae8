package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.Mount;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.PeerId;
import io.zab.QueryView;
import io.zab.ZabNode;
import io.zab.runtime.ondisk.TallyCluster.Add;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Queries on a follower whose mount keeps a database. */
@Timeout(120)
class QueryTest {
    @TempDir
    Path root;

    private final Map<Integer, Mount<Add, Long, Tally>> mounts = new TreeMap<>();
    private final Queue<View> views = new ConcurrentLinkedQueue<>();
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();
    private final CompletableFuture<Void> finish = new CompletableFuture<>();
    private TallyCluster cluster;
    private Mount<Add, Long, Tally> mount;
    private int id;

    /** Runs until the test lets it finish. If it is cancelled, it returns a wrong result. */
    private class View implements QueryView<Long> {
        final AtomicInteger releases = new AtomicInteger();
        final Thread applyThread = Thread.currentThread();
        final int openViews = open.incrementAndGet();
        final Tally tally;
        final Path folder;
        final long total;
        volatile boolean releasedSafely;

        View(Tally tally) {
            this.tally = tally;
            folder = tally.folder;
            total = tally.committedTotal();
            views.add(this);
        }

        @Override
        public Long run(BooleanSupplier cancelled) {
            running.incrementAndGet();
            cluster.await("the view may end", () -> finish.isDone() || cancelled.getAsBoolean());
            return finish.isDone() ? total : -1;
        }

        @Override
        public void release() {
            releasedSafely = tally.open && tally.folder.equals(folder) && Thread.currentThread() != applyThread;
            releases.incrementAndGet();
            open.decrementAndGet();
        }
    }

    @BeforeEach
    void start() {
        cluster = new TallyCluster(root, 3);
        List.of(1, 2, 3).forEach(this::startNode);
        mounts.get(cluster.leader()).propose(new Add(1), WAIT).join();
        id = cluster.follower();
        mount = mounts.get(id);
        mount.read(Tally::committedTotal, WAIT).join();
    }

    private void startNode(int node) {
        mounts.put(node, Mount.of(2, "tally", 1, Codec.records(Add.class), new Tally()));
        cluster.start(
                node,
                cluster.builder(node).dataDir(cluster.directory(node)),
                builder -> builder.mount(mounts.get(node)));
    }

    @AfterEach
    void checkReleases() {
        cluster.close();
        assertThat(views)
                .allMatch(view ->
                        view.releases.get() == 1 && view.releasedSafely && view.openViews <= QueryView.OPEN_MAX);
    }

    private CompletableFuture<Long> runningQuery() {
        int before = running.get();
        var result = mount.query(View::new, WAIT);
        cluster.await("the view runs", () -> running.get() > before);
        return result;
    }

    private void awaitRelease() {
        cluster.await("all views are released", () -> open.get() == 0);
    }

    @Test
    void querySeesEachWriteThatAnotherNodeAcknowledged() {
        finish.complete(null);
        for (int i = 0; i < 50; i++) {
            long total = mounts.get(cluster.leader()).propose(new Add(1), WAIT).join();
            assertThat(mount.query(View::new).join()).isEqualTo(total);
            assertThat(open).hasValue(0);
        }
    }

    @Test
    void writesAndCheckpointsContinueBesideAQuery() {
        var result = runningQuery();
        assertThat(mount.propose(new Add(1), WAIT).join()).isEqualTo(2);
        cluster.checkpoint();
        finish.complete(null);
        assertThat(result.join()).isOne();
    }

    @Test
    void queryWithoutQuorumOpensNoView() {
        mounts.keySet().stream().filter(node -> node != id).forEach(cluster::stop);
        assertThatThrownBy(mount.query(View::new, Duration.ofMillis(200))::join)
                .hasCauseInstanceOf(DeadlinePassedException.class);
        assertThat(views).isEmpty();
    }

    @Test
    void deadlineCancelsTheViewAndDiscardsItsResult() {
        assertThatThrownBy(mount.query(View::new, Duration.ofMillis(300))::join)
                .hasCauseInstanceOf(DeadlinePassedException.class);
        awaitRelease();
    }

    @Test
    void cancellingTheFutureCancelsTheView() {
        var result = runningQuery();
        result.cancel(false);
        awaitRelease();
        assertThatThrownBy(result::join).isInstanceOf(CancellationException.class);
    }

    @Test
    void viewThatOpensAfterTheCancellationIsReleasedWithoutRunning() {
        var result = mount.query(tally -> {
            View view = new View(tally);
            finish.join();
            return view;
        });
        cluster.await("the opener runs", () -> open.get() == 1);
        result.cancel(false);
        finish.complete(null);
        awaitRelease();
        assertThat(running).hasValue(0);
    }

    @Test
    void closeEndsRunningAndWaitingQueriesBeforeTheDatabase() {
        var results =
                Stream.generate(() -> mount.query(View::new, WAIT)).limit(100).toList();
        cluster.await("all workers are busy", () -> running.get() == QueryView.OPEN_MAX);
        cluster.stop(id);
        assertThat(open).hasValue(0);
        results.forEach(result -> assertThatThrownBy(result::join).hasCauseInstanceOf(NodeClosedException.class));
        assertThatThrownBy(mount.query(View::new)::join).hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void repairCancelsTheViewBeforeItReplacesTheDatabase() {
        var result = runningQuery();
        int other = id % 3 + 1;
        cluster.nodes
                .get(other)
                .admin()
                .repair(PeerId.of(id), PeerId.of(other), WAIT)
                .join();
        assertThatThrownBy(result::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("full copy");
    }

    @Test
    @Tag("integration")
    void stuckViewIsReportedAndDelaysARestore() {
        Logger logger = (Logger) LoggerFactory.getLogger(ZabNode.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        try {
            var result = mount.query(
                    tally -> new View(tally) {
                        @Override
                        public Long run(BooleanSupplier cancelled) {
                            return super.run(() -> false);
                        }
                    },
                    WAIT);
            cluster.await("the view runs", () -> running.get() == 1);
            long total = fallBehindTheLog();

            assertThatThrownBy(result::join).hasMessageContaining("full copy");
            cluster.await(
                    "the warning",
                    () -> lines.list.stream()
                            .map(ILoggingEvent::getFormattedMessage)
                            .anyMatch(line -> line.contains("query stuck") && line.contains("QueryTest")));
            assertThat(views.element().tally.restores).hasValue(0);
            finish.complete(null);
            assertThat(mount.query(View::new, WAIT).join()).isEqualTo(total);
        } finally {
            logger.detachAppender(lines);
        }
    }

    private long fallBehindTheLog() {
        ZabNode cutOff = cluster.nodes.remove(id);
        cluster.nodes.keySet().forEach(other -> cluster.network.cut(id, other));
        cluster.await("the node has no leader", () -> !cutOff.status().ready());
        long total = 0;
        for (int round = 0; round < 4; round++) {
            var leader = mounts.get(cluster.leader());
            var writes = Stream.generate(() -> leader.propose(new Add(1), WAIT))
                    .limit(100)
                    .toList();
            total = writes.get(99).join();
            cluster.checkpoint();
        }
        cluster.nodes.put(id, cutOff);
        cluster.network.heal();
        return total;
    }

    @Test
    void closeWaitsForTheViewOfAStateOnTheHeap() {
        var sum = TallyCluster.sum();
        try (var alone = new TallyCluster(root.resolve("heap"), 1)) {
            alone.nodes.put(
                    1, alone.builder(1).dataDir(alone.directory(1)).mount(sum).start());
            sum.propose(new Add(7), WAIT).join();
            var result = sum.query(
                    state -> {
                        long total = state.total;
                        return cancelled -> {
                            running.set((int) total);
                            cluster.await("the cancellation", cancelled);
                            return running.getAndSet(0);
                        };
                    },
                    WAIT);
            cluster.await("the view runs", () -> running.get() == 7);
            alone.stop(1);
            assertThat(running).hasValue(0);
            assertThatThrownBy(result::join).hasCauseInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void rejectingExecutorFailsTheQuery() {
        var rejection = new RejectedExecutionException();
        assertThatThrownBy(mount.query(View::new, WAIT, _ -> {
                    throw rejection;
                })::join)
                .hasCause(rejection);
        awaitRelease();
        assertThat(views).hasSize(1);
    }

    @Test
    void viewIsReleasedWhileItsExecutorHoldsTheTask() {
        CompletableFuture<Runnable> held = new CompletableFuture<>();
        var result = mount.query(View::new, WAIT, held::complete);
        Runnable task = held.join();
        result.cancel(false);
        awaitRelease();
        task.run();
        assertThat(running).hasValue(0);
    }

    @Test
    void viewRunsOnTheGivenExecutor() {
        var name = mount.query(
                _ -> _ -> Thread.currentThread().getName(), WAIT, task -> new Thread(task, "reports").start());
        assertThat(name.join()).isEqualTo("reports");
    }

    @Test
    void failureOfAnOpenerOrViewAffectsOnlyItsQuery() {
        var failure = new IOException("a planted failure");
        for (int i = 0; i <= QueryView.OPEN_MAX; i++) {
            assertThatThrownBy(mount.query(_ -> {
                        throw failure;
                    })::join)
                    .hasCause(failure);
            assertThatThrownBy(mount.query(_ -> _ -> {
                        throw failure;
                    })::join)
                    .hasCause(failure);
            assertThatThrownBy(mount.query(_ -> null)::join).hasMessageContaining("returned null");
        }
        assertThat(mount.<String>query(_ -> _ -> null).join()).isNull();
    }

    @Test
    void callbackCanWaitForAQuery() {
        var nested =
                runningQuery().thenApply(total -> total + mount.query(View::new).join());
        finish.complete(null);
        assertThat(nested.join()).isEqualTo(2);
    }

    @Test
    @Tag("integration")
    void queriesWaitUpToABoundAndAreThenRefused() {
        List<CompletableFuture<Long>> results = new ArrayList<>();
        for (int i = 0; i < 16_384; i++) {
            results.add(mount.query(View::new, WAIT.multipliedBy(3)));
            if (i % 100 == 0) {
                mount.read(Tally::committedTotal, WAIT).join();
            }
        }
        assertThatThrownBy(mount.query(View::new)::join).hasCauseInstanceOf(OverloadedException.class);
        finish.complete(null);
        assertThat(results).allMatch(result -> result.join() == 1);
    }
}
