package io.zab.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.VoterChange;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes on observers and across voter changes, on real nodes. */
@Timeout(120)
@Tag("integration")
class MembershipRecipesTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final CoordinationOptions NEVER_EXPIRES =
            CoordinationOptions.defaults().lease(LONG);
    private static final Timeouts QUICK =
            new Timeouts(Duration.ofMillis(20), Duration.ofMillis(500), Duration.ofMillis(400));

    private static final WorkHandler IDLE = new WorkHandler() {
        @Override
        public void start(String item, Hold hold) {}

        @Override
        public CompletionStage<?> stop(String item) {
            return CompletableFuture.completedFuture(null);
        }
    };

    private static TestCluster<Coordination> start(int voters, CoordinationOptions options, Timeouts timeouts) {
        return TestCluster.start(voters, builder -> {
            Coordination zab = Coordination.create(options);
            builder.dynamicMembership().timeouts(timeouts).mount(zab.mount());
            return zab;
        });
    }

    private static TestCluster<Coordination> start(int voters, CoordinationOptions options) {
        return start(
                voters, options, new Timeouts(Duration.ofMillis(20), Duration.ofSeconds(20), Duration.ofSeconds(15)));
    }

    private static WorkGroup shards(Coordination zab) {
        return zab.workGroup("shards", WorkOptions.defaults().restTime(Duration.ZERO));
    }

    private static List<Integer> owners(Coordination zab) {
        return shards(zab).assignment().join().stream()
                .map(Assignment::owner)
                .flatMap(Optional::stream)
                .map(PeerId::value)
                .sorted()
                .toList();
    }

    @Test
    void twoObserversShareEveryRecipe() {
        try (TestCluster<Coordination> cluster = start(3, NEVER_EXPIRES)) {
            Coordination a = cluster.get(cluster.addObserver());
            Coordination b = cluster.get(cluster.addObserver());

            Hold first = a.lock("lock").acquire().join();
            assertThat(b.lock("lock").tryAcquire(Duration.ZERO).join()).isEmpty();
            first.close();
            assertThat(b.lock("lock").acquire().join().token()).isGreaterThan(first.token());
            a.readWriteLock("rw").read().acquire().join();
            assertThat(b.readWriteLock("rw").write().tryAcquire(Duration.ZERO).join())
                    .isEmpty();
            a.semaphore("pool", 1).acquire(1).join();
            assertThat(b.semaphore("pool", 1).tryAcquire(1, Duration.ZERO).join())
                    .isEmpty();
            a.election("chief").campaign().join();
            assertThat(b.election("chief").leader().join().orElseThrow().peer()).isEqualTo(PeerId.of(4));

            a.queue("jobs", Codec.longs()).offer(7L).join();
            Delivery<Long> job =
                    b.queue("jobs", Codec.longs()).take(LONG, LONG).join().orElseThrow();
            assertThat(job.value()).isEqualTo(7);
            assertThat(job.ack().join()).isTrue();

            CompletableFuture<Object> watched = new CompletableFuture<>();
            b.config().watch("service/", new Watcher() {
                @Override
                public void onReset(List<Entry> entries) {
                    entries.forEach(watched::complete);
                }

                @Override
                public void onChanges(List<Change> changes) {
                    changes.forEach(watched::complete);
                }
            });
            a.config().register("service/a", "up".getBytes(UTF_8)).registered().join();
            watched.join();

            a.counter("ids").addAndGet(2).join();
            assertThat(b.counter("ids").get().join()).isEqualTo(2);
            a.latch("go", 1).countDown("a").join();
            assertThat(b.latch("go", 1).await(LONG).join()).isTrue();
            var arrival = a.barrier("round", 2).arrive(LONG);
            assertThat(b.barrier("round", 2).arrive(LONG).join()).isPresent().isEqualTo(arrival.join());

            List.of(a, b).forEach(zab -> shards(zab).join(1, IDLE).joined().join());
            List.of("x", "y").forEach(item -> shards(a).put(item, 1).join());
            cluster.await("one item each", () -> owners(a).equals(List.of(4, 5)));

            cluster.remove(4);
            cluster.await(
                    "both items on the remaining observer", () -> owners(b).equals(List.of(5, 5)));
            assertThat(b.config().get("service/a").join()).isEmpty();
            assertThat(b.election("chief").leader().join()).isEmpty();
        }
    }

    @Test
    void fastReleaseDoesNotEndTheSessionOfAnObserver() {
        try (TestCluster<Coordination> cluster = start(1, NEVER_EXPIRES.releaseOnDisconnect(true))) {
            int observer = cluster.addObserver();
            int listening = cluster.addSpares(1).get(0);
            cluster.get(observer).lock("observer").acquire().join();
            cluster.get(listening).lock("listening").acquire().join();
            // A fast release covers only the sessions that the leader has applied, and its apply thread may lag.
            cluster.node(1).readBarrier().join();

            cluster.kill(observer);
            cluster.kill(listening);

            cluster.get(1).lock("listening").acquire().join();
            assertThat(cluster.get(1).lock("observer").tryAcquire(Duration.ZERO).join())
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    void killedAndReplacedObserversLeaveNothingInTheState() {
        try (TestCluster<Coordination> cluster = start(1, CoordinationOptions.defaults(), QUICK)) {
            Coordination voter = cluster.get(1);
            // A snapshot begins with its version, and each version adds tables.
            cluster.await(() -> ByteBuffer.wrap(snapshot(voter)).getInt() == Records.VERSION);
            int emptyBytes = snapshotBytes(voter);

            for (int i = 0; i < 10; i++) {
                int id = cluster.addObserver();
                // A slow machine may lose a session with this short lease.
                cluster.await(() -> cluster.get(id)
                        .lock("lock" + id)
                        .acquire()
                        .handle((_, lost) -> lost == null)
                        .join());
                assertThat(snapshotBytes(voter)).isGreaterThan(emptyBytes);
                if (i % 2 == 0) {
                    // The id lives on in a process that opens no session.
                    cluster.restart(id);
                } else {
                    cluster.kill(id);
                }
            }

            int clockRowBytes = 2 * Long.BYTES;
            cluster.await("all sessions to end", () -> snapshotBytes(voter) == emptyBytes + clockRowBytes);
        }
    }

    private static int snapshotBytes(Coordination zab) {
        return snapshot(zab).length;
    }

    private static byte[] snapshot(Coordination zab) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            zab.mount().read(state -> state.snapshot()).join().writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Test
    void holdsAndWorkSurviveTheReplacementOfAllVoters() {
        try (TestCluster<Coordination> cluster = start(1, NEVER_EXPIRES)) {
            Coordination founder = cluster.get(1);
            Coordination observer = cluster.get(cluster.addObserver());
            Hold ofFounder = founder.lock("a").acquire().join();
            Hold ofObserver = observer.lock("b").acquire().join();
            shards(observer).join(1, IDLE).joined().join();
            observer.queue("jobs", Codec.longs()).offer(1L).join();

            cluster.addSpares(3);
            cluster.changeVoters(VoterChange.create().add(3, 4, 5).remove(1));
            Coordination leader = cluster.get(cluster.awaitLeader());

            shards(leader).put("x", 1).join();
            cluster.await("the new leader to assign work", () -> owners(leader).equals(List.of(2)));
            leader.queue("jobs", Codec.longs())
                    .offer(2L, 0, Duration.ofMillis(1))
                    .join();
            for (long expected = 1; expected <= 2; expected++) {
                assertThat(founder.queue("jobs", Codec.longs())
                                .take(LONG, LONG)
                                .join()
                                .orElseThrow()
                                .value())
                        .isEqualTo(expected);
            }
            assertThat(List.of(ofFounder, ofObserver)).allMatch(Hold::isValid);
            assertThat(leader.lock("b").tryAcquire(Duration.ZERO).join()).isEmpty();
            cluster.remove(1);
            assertThat(leader.lock("a").acquire().join().token()).isGreaterThan(ofFounder.token());
        }
    }
}
