package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.election.Candidacy;
import io.zab.recipes.election.Leader;
import io.zab.testkit.cluster.TestCluster;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The life cycle of the recipes on real nodes: start, close, crash and elections. */
@Timeout(120)
@Tag("integration")
class CoordinationTest {
    private static final CoordinationOptions LONG_LEASE =
            CoordinationOptions.defaults().lease(Duration.ofHours(1));

    private static TestCluster<Coordination> start(CoordinationOptions options) {
        return TestCluster.start(3, builder -> {
            Coordination zab = Coordination.create(options);
            builder.mount(zab.mount());
            return zab;
        });
    }

    private static ZabNodeBuilder single(String cluster) {
        return ZabNode.builder()
                .cluster(cluster)
                .id(1)
                .peers("1=a:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1));
    }

    @Test
    void closeLosesHoldsEndsWaitsAndFreesTheLockAtOnce() throws Exception {
        try (TestCluster<Coordination> cluster = start(LONG_LEASE)) {
            Coordination closing = cluster.get(2);
            Hold hold = closing.lock("a").acquireBlocking();
            Lock view = closing.lock("b").asLock();
            view.lock();
            CompletableFuture<Hold> ownWait = closing.lock("a").acquire();
            CompletableFuture<Hold> next = cluster.get(1).lock("a").acquire();
            cluster.stop(2);

            assertThat(hold.isValid()).isFalse();
            hold.lost().get();
            assertThat(next.get().isValid()).isTrue();
            assertThatThrownBy(ownWait::get).hasCauseInstanceOf(NodeClosedException.class);
            assertThatThrownBy(view::unlock).isInstanceOf(SessionLostException.class);
            assertThatThrownBy(() -> closing.lock("a").acquire().get()).hasCauseInstanceOf(NodeClosedException.class);
            assertThatThrownBy(() -> closing.counter("c").get().get()).hasCauseInstanceOf(NodeClosedException.class);
            assertThatThrownBy(() -> closing.election("e").run(_ -> {})).isInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void fastReleaseMovesTheLockOfAKilledLeaderWithoutWaitingForItsLease() throws Exception {
        try (TestCluster<Coordination> cluster = start(LONG_LEASE.releaseOnDisconnect(true))) {
            int leader = cluster.awaitLeader();
            Hold hold = cluster.get(leader).lock("a").acquireBlocking();
            CompletableFuture<Hold> next =
                    cluster.get(cluster.others(leader).get(0)).lock("a").acquire();
            cluster.awaitConverged();
            cluster.kill(leader);
            assertThat(next.get().token()).isGreaterThan(hold.token());
        }
    }

    @Test
    void electionPassesToTheNextCandidateOnlyAfterTheTaskHasEnded() throws Exception {
        try (TestCluster<Coordination> cluster = start(LONG_LEASE)) {
            BlockingQueue<String> events = new LinkedBlockingQueue<>();
            Function<Integer, Candidacy> run =
                    id -> cluster.get(id).election("e").run(_ -> {
                        events.add(id + " leads");
                        try {
                            new CountDownLatch(1).await();
                        } finally {
                            events.add(id + " stops");
                        }
                    });
            assertThat(cluster.get(3).election("e").leader().get()).isEmpty();
            Candidacy first = run.apply(1);
            assertThat(events.take()).isEqualTo("1 leads");
            Candidacy second = run.apply(2);
            assertThat(cluster.get(3).election("e").leader().get())
                    .map(Leader::peer)
                    .hasValue(PeerId.of(1));
            assertThat(List.of(first.isLeader(), second.isLeader())).containsExactly(true, false);

            first.close();
            assertThat(List.of(events.take(), events.take())).containsExactly("1 stops", "2 leads");
            var _ = run.apply(3);
            cluster.stop(2);
            assertThat(List.of(events.take(), events.take())).containsExactly("2 stops", "3 leads");
        }
    }

    @Test
    void isolatedElectionLeaderIsInterruptedEvenIfItsExecutorIsStuck() throws Exception {
        CoordinationOptions stuck = CoordinationOptions.defaults().executor(_ -> {});
        try (TestCluster<Coordination> cluster = TestCluster.start(3, builder -> {
            Coordination zab = Coordination.create(stuck);
            builder.mount(zab.mount()).timeouts(Timeouts.fast());
            return zab;
        })) {
            BlockingQueue<Hold> terms = new LinkedBlockingQueue<>();
            BlockingQueue<Boolean> validWhenInterrupted = new LinkedBlockingQueue<>();
            cluster.get(1).election("e").run(hold -> {
                terms.add(hold);
                try {
                    new CountDownLatch(1).await();
                } finally {
                    validWhenInterrupted.add(hold.isValid());
                }
            });
            Hold first = terms.take();
            cluster.isolate(1);
            assertThat(validWhenInterrupted.take()).isFalse();
            cluster.heal();
            assertThat(terms.take().token()).as("it enters again").isGreaterThan(first.token());
        }
    }

    @Test
    void electionTaskThatThrowsRunsAgainAndCloseLeavesNoThread() throws Exception {
        Coordination zab = Coordination.create();
        try (var _ = single("leftovers").mount(zab.mount()).start()) {
            BlockingQueue<Thread> runs = new LinkedBlockingQueue<>();
            zab.election("leftovers").run(_ -> {
                runs.add(Thread.currentThread());
                throw new IOException("on purpose");
            });
            assertThat(runs.take()).isSameAs(runs.take());
            zab.counter("c").addAndGet(1).get();
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().contains("leftovers"));
    }

    @Test
    void futuresCompleteEvenIfTheExecutorRejectsThem() throws Exception {
        Coordination zab = Coordination.create(CoordinationOptions.defaults().executor(_ -> {
            throw new RejectedExecutionException();
        }));
        try (var _ = single("rejecting").mount(zab.mount()).start()) {
            assertThat(zab.lock("a").acquire().get().isValid()).isTrue();
        }
    }

    @Test
    void closeCompletesTheFuturesThatTheExecutorHasNotRun() throws Exception {
        Coordination zab = Coordination.create(CoordinationOptions.defaults().executor(_ -> {}));
        Hold hold;
        CompletableFuture<Hold> waiting;
        try (var _ = single("dropping").mount(zab.mount()).start()) {
            hold = zab.lock("a").acquireBlocking();
            waiting = zab.lock("a").acquire();
        }
        hold.lost().get(30, TimeUnit.SECONDS);
        assertThatThrownBy(() -> waiting.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void misconfigurationIsReportedWithItsCause() {
        assertThatThrownBy(() -> Coordination.create().lock("a").acquire())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("mount()");
        assertThatThrownBy(() -> CoordinationOptions.defaults().lease(Duration.ZERO))
                .hasMessageContaining("PT0S");
        Coordination tooShort =
                Coordination.create(CoordinationOptions.defaults().lease(Duration.ofSeconds(1)));
        assertThatThrownBy(() -> single("short").mount(tooShort.mount()).start())
                .isInstanceOf(StartException.class)
                .hasMessageStartingWith("The recipes' lease(...) is 1000 ms");
    }
}
