package io.zab.recipes.callers;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.lock.FencedReadWriteLock;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code asLock()} against the contract of {@link Lock}. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("LockNotBeforeTry") // The tests call lock and unlock for their own sake.
@Tag("integration")
class LockViewTest {
    @Test
    void lockIsFreeOnEveryNodeOnceUnlockHasReturned() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(3, Callers.LONG_LEASE)) {
            for (int round = 0; round < 60; round++) {
                Coordination here = cluster.get(1 + round % 3);
                Lock lock = here.lock("a").asLock();
                lock.lock();
                Thread.currentThread().interrupt();
                lock.unlock();
                assertThat(Thread.interrupted()).isTrue();
                assertThat(here.overview().locks()).isEmpty();
                Hold there = cluster.get(1 + (round + 1) % 3)
                        .lock("a")
                        .tryAcquireBlocking(Duration.ZERO)
                        .orElseThrow();
                there.release().get();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void attemptDoesNotOvertakeARetriedReleaseOfItsNode(long waitNanos) {
        ScriptedCluster cluster = new ScriptedCluster();
        Hold hold = cluster.await(cluster.zab(2).lock("a").acquire());
        cluster.node(2).rejections = 1;
        hold.close();
        assertThat(cluster.await(cluster.zab(2).lock("a").tryAcquire(Duration.ofNanos(waitNanos))))
                .isPresent();
    }

    @Test
    void attemptDoesNotOvertakeQueuedReleasesOfItsNode() {
        ScriptedCluster cluster = new ScriptedCluster();
        List<Hold> holds = IntStream.range(0, 1000)
                .mapToObj(i -> cluster.await(cluster.zab(2).lock("l" + i).acquire()))
                .toList();
        holds.forEach(Hold::close);
        assertThat(cluster.await(cluster.zab(2).lock("l999").tryAcquire(Duration.ZERO)))
                .isPresent();
    }

    @Test
    void lockIsUnavailableWithoutAQuorumAndGrantedWhenItReturns() throws Exception {
        try (TestCluster<Coordination> cluster =
                Callers.cluster(3, Callers.LONG_LEASE, builder -> builder.proposeTimeout(Duration.ofMillis(200)))) {
            cluster.isolate(1);
            Lock lock = cluster.get(1).lock("a").asLock();
            Callers.Caller<Boolean> patient = Callers.start(() -> {
                lock.lock();
                lock.unlock();
                return true;
            });
            assertThat(lock.tryLock()).isFalse();
            long start = System.nanoTime();
            assertThat(lock.tryLock(1200, MILLISECONDS)).isFalse();
            assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(MILLISECONDS.toNanos(1200));
            assertThat(patient.result().isDone()).isFalse();
            cluster.heal();
            assertThat(patient.result().get()).isTrue();
        }
    }

    @Test
    void tryLockDoesNotWaitForTheLeaseWhenTheQuorumIsLost() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(3, Callers.LONG_LEASE)) {
            Lock lock = cluster.get(1).lock("a").asLock();
            lock.lock();
            lock.unlock();
            cluster.isolate(1);
            assertThat(lock.tryLock()).isFalse();
            cluster.heal();
            assertThat(lock.tryLock(30, SECONDS))
                    .as("the attempt was withdrawn")
                    .isTrue();
        }
    }

    @Test
    void lockIsUnavailableWhileTheNodeIsOverloaded() throws Exception {
        try (TestCluster<Coordination> cluster =
                Callers.cluster(3, Callers.LONG_LEASE, builder -> builder.outstandingMax(1, 64 << 20))) {
            Lock lock = cluster.get(1).lock("a").asLock();
            lock.lock();
            lock.unlock();
            cluster.isolate(1);
            assertThat(cluster.node(1).readBarrier(Callers.LONG)).isNotDone();
            assertThat(lock.tryLock(300, MILLISECONDS)).isFalse();
            cluster.heal();
            assertThat(lock.tryLock(30, SECONDS)).isTrue();
        }
    }

    @Test
    void closingTheNodeEndsAnUntimedWait() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE)) {
            Lock lock = cluster.get(1).lock("a").asLock();
            lock.lock();
            Callers.Caller<Boolean> waiter = Callers.startBlocked(cluster, () -> {
                lock.lock();
                return true;
            });
            cluster.stop(1);
            assertThatThrownBy(waiter.result()::get).hasCauseInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void threadCannotWaitForItselfOnTheOtherSideOfAReadWriteLock() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE)) {
            FencedReadWriteLock both = cluster.get(1).readWriteLock("a");
            both.write().asLock().lock();
            Lock read = both.read().asLock();
            assertThat(read.tryLock(1, SECONDS)).isFalse();
            assertThatThrownBy(read::lock).isInstanceOf(IllegalMonitorStateException.class);
            assertThatThrownBy(read::unlock).isInstanceOf(IllegalMonitorStateException.class);
        }
    }

    @Test
    void viewsAreEqualIfTheyShareOwnership() {
        Coordination zab = Coordination.create();
        assertThat(zab.lock("a").asLock())
                .isEqualTo(zab.lock("a").asLock())
                .hasSameHashCodeAs(zab.lock("a").asLock())
                .isNotEqualTo(zab.lock("b").asLock())
                .isNotEqualTo(zab.readWriteLock("a").read().asLock())
                .isNotEqualTo(Coordination.create().lock("a").asLock());
        assertThat(zab.readWriteLock("a").read().asLock())
                .isNotEqualTo(zab.readWriteLock("a").write().asLock());
    }
}
