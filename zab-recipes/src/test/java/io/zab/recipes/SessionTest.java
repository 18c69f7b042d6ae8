package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.OverloadedException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.Tick;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.state.Timers;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions under faults, on a scripted clock. The cited reports are of apache/curator, etcd-io/etcd and hazelcast. */
class SessionTest {
    private static final Duration EXPIRY = Duration.ofMillis(3750);

    private final ScriptedCluster cluster = new ScriptedCluster();

    private CompletableFuture<Hold> acquire(int node) {
        CompletableFuture<Hold> future = cluster.zab(node).lock("a").acquire();
        cluster.run();
        return future;
    }

    @Test
    void idleClusterThatHoldsAndAwaitsLocksWritesNothing() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> waiting = acquire(3);
        int records = cluster.logSize();
        cluster.advance(Duration.ofMinutes(3));
        assertThat(cluster.logSize()).isEqualTo(records);
        assertThat(hold.isValid()).isTrue();
        assertThat(waiting).isNotDone();
    }

    /** curator 727, etcd 6127: the holder was not told of its loss. */
    @Test
    void isolatedHolderLearnsOfItsLossBeforeTheNextGrant() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        cluster.node(2).connected = false;
        Duration untilLost = cluster.advanceUntil(hold.lost());
        assertThat(untilLost).isLessThanOrEqualTo(ScriptedCluster.LEASE);
        assertThat(hold.isValid()).isFalse();
        assertThat(untilLost.plus(cluster.advanceUntil(next))).isBetween(EXPIRY, EXPIRY.plusMillis(200));
        assertThat(next.join().token()).isGreaterThan(hold.token());
    }

    @Test
    void holdIsInvalidRightAfterAPauseAndStaysSo() {
        Hold hold = cluster.await(acquire(2));
        cluster.jump(ScriptedCluster.LEASE);
        assertThat(hold.isValid()).isFalse();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(hold.isValid()).isFalse();
        assertThat(hold.lost()).isDone();
    }

    @Test
    void lateRenewalReplyCountsFromWhenItWasAsked() {
        Hold hold = cluster.await(acquire(2));
        cluster.node(2).stalled = true;
        cluster.advance(Duration.ofMillis(300));
        cluster.jump(Duration.ofSeconds(2));
        cluster.node(2).stalled = false;
        cluster.node(2).completeReads();
        cluster.jump(Duration.ofSeconds(1));
        assertThat(hold.isValid()).isFalse();
    }

    @Test
    void holdSurvivesALeaderChangeAndAShortOutage() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        cluster.node(2).connected = false;
        cluster.advance(Duration.ofMillis(2600));
        cluster.elect(3);
        cluster.node(2).connected = true;
        cluster.advance(Duration.ofSeconds(20));
        assertThat(hold.isValid()).isTrue();
        assertThat(next).isNotDone();
    }

    /** curator 1121, 1211: a new session trusted the old session's entry. */
    @Test
    void restartedProcessWaitsForItsOwnEarlierHoldToExpire() {
        Hold old = cluster.await(acquire(2));
        cluster.restart(2);
        CompletableFuture<Hold> again = acquire(2);
        assertThat(cluster.advanceUntil(again)).isGreaterThanOrEqualTo(EXPIRY);
        assertThat(again.join().token()).isGreaterThan(old.token());
    }

    @Test
    void holdOfAProcessThatRestartsAtOnceAndOpensNoSessionExpires() {
        cluster.await(acquire(2));
        cluster.restart(2);
        assertThat(cluster.await(acquire(3)).isValid()).isTrue();
    }

    /** curator 1193: a failed release blocked the lock. */
    @Test
    void rejectedReleaseIsRetried() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        cluster.node(2).rejections = 3;
        cluster.await(hold.release());
        assertThat(next).isDone();
    }

    /** curator 600, hazelcast 7343: an interrupt or a timeout orphaned the lock. */
    @Test
    void grantThatRacesWithACancellationOrTimeoutIsReleased() {
        cluster.await(cluster.await(acquire(2)).release());
        cluster.node(2).stalled = true;
        acquire(2).cancel(false);
        assertThat(cluster.await(cluster.zab(2).lock("a").tryAcquire(Duration.ofSeconds(1))))
                .isEmpty();
        cluster.node(2).stalled = false;
        cluster.node(2).callbacksBlocked = true;
        acquire(2).cancel(false);
        cluster.node(2).callbacksBlocked = false;
        cluster.run();
        assertThat(acquire(3)).isCompleted();
    }

    /** etcd 11456: a lock was returned on an expired lease. */
    @Test
    void grantIsNotDeliveredAfterItsSessionHasLapsed() {
        cluster.node(2).callbacksBlocked = true;
        CompletableFuture<Hold> granted = acquire(2);
        cluster.jump(ScriptedCluster.LEASE);
        cluster.node(2).callbacksBlocked = false;
        assertThatThrownBy(() -> cluster.await(granted)).hasCauseInstanceOf(SessionLostException.class);
    }

    /** etcd 15247: a deposed leader renewed and revoked leases. */
    @Test
    void deposedLeaderNeitherRenewsItsHoldNorEndsThoseOfOthers() {
        Hold ofOldLeader = cluster.await(cluster.zab(1).lock("b").acquire());
        Hold ofFollower = cluster.await(acquire(2));
        cluster.node(1).connected = false;
        cluster.elect(3);
        cluster.advance(Duration.ofSeconds(8));
        assertThat(ofOldLeader.isValid()).isFalse();
        cluster.node(1).connected = true; // Its suspicions and ticks now reach the new leader.
        cluster.advance(Duration.ofSeconds(8));
        assertThat(ofFollower.isValid()).isTrue();
    }

    @Test
    void tickOfAnEarlierEpochDoesNotMoveTheClock() {
        cluster.elect(2);
        Timers timers = cluster.node(1).recipes.state().timers();
        cluster.node(1)
                .propose(
                        Records.encode(new Tick(1, 1_000_000, 0)),
                        MountHost.Lane.CONTROL,
                        RecipeHost.NEVER,
                        (_, _) -> {});
        cluster.run();
        assertThat(timers.time()).isZero();
    }

    /** A leader is reported as not leading while its disk is stalled, and may then resume in the same epoch. */
    @Test
    void leaderThatResumesInTheSameEpochExpiresNoSessionEarly() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        // The tick that starts the second delay is applied late, so the clock's next base lags behind the first one.
        WorkQueue<Long> queue = cluster.zab(1).queue("delays", Codec.longs(), QueueOptions.defaults());
        cluster.await(queue.offer(1L, 0, Duration.ofSeconds(4)));
        cluster.await(queue.offer(2L, 0, Duration.ofSeconds(4)));
        cluster.node(1).stalled = true;
        cluster.advance(Duration.ofSeconds(2));
        cluster.node(1).stalled = false;
        cluster.run();

        cluster.node(2).connected = false;
        cluster.node(1).recipes.onNotLeading();
        cluster.node(1).recipes.onLeading(1);
        Duration untilGranted = cluster.advanceUntil(next);
        assertThat(hold.isValid()).isFalse();
        assertThat(untilGranted).isGreaterThanOrEqualTo(EXPIRY);
    }

    /** etcd 9888: each election extended the leases. */
    @Test
    void repeatedElectionsDoNotDelayAnExpiry() {
        cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        cluster.node(2).connected = false;
        for (int i = 0; i < 8; i++) {
            cluster.advance(Duration.ofMillis(500));
            cluster.elect(i % 2 == 0 ? 3 : 1);
        }
        assertThat(next).isCompleted();
    }

    @Test
    void expiryTimerStartsAtTheSuspicionEvenAfterALongIdleTime() {
        cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        cluster.advance(Duration.ofSeconds(30));
        cluster.node(2).connected = false;
        assertThat(cluster.advanceUntil(next)).isGreaterThanOrEqualTo(EXPIRY);
    }

    /** hazelcast 26526, 17709: lock bookkeeping exhausted the heap. */
    @Test
    void releasedLocksOccupyNoMemory() {
        cluster.await(cluster.await(acquire(2)).release());
        long idle = cluster.usedBytes();
        for (int i = 0; i < 1000; i++) {
            cluster.await(
                    cluster.await(cluster.zab(2).lock("lock-" + i).acquire()).release());
        }
        assertThat(cluster.usedBytes()).isEqualTo(idle);
        assertThat(cluster.await(cluster.zab(2).counter("lock-7").addAndGet(1)))
                .as("the name is free again")
                .isOne();
    }

    @Test
    void stalledNodeLosesItsHoldsAndItsWaits() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> ownWait = acquire(2);
        CompletableFuture<Hold> next = acquire(3);
        cluster.node(2).stalled = true;
        cluster.await(next);
        assertThat(hold.lost()).isDone();
        assertThatThrownBy(ownWait::join).hasCauseInstanceOf(SessionLostException.class);
    }

    @Test
    void closingALostHoldFreesItBeforeTheExpiry() {
        Hold hold = cluster.await(acquire(2));
        CompletableFuture<Hold> next = acquire(3);
        cluster.node(2).stalled = true;
        cluster.await(hold.lost());
        assertThat(hold.release()).isCompleted();
        assertThat(cluster.advanceUntil(next)).isZero();
    }

    @Test
    void waiterOfASuspectedSessionIsPassedOverButKeepsItsPlace() {
        Hold first = cluster.await(acquire(1));
        CompletableFuture<Hold> suspected = acquire(2);
        CompletableFuture<Hold> second = acquire(3);
        CompletableFuture<Hold> last = acquire(3);
        cluster.node(2).connected = false;
        cluster.advance(Duration.ofMillis(200));
        cluster.await(first.release());
        cluster.node(2).connected = true;
        cluster.run();
        cluster.await(cluster.await(second).release());
        assertThat(suspected).isCompleted();
        assertThat(last).isNotDone();
    }

    @Test
    void grantAndRefusalAreFoundAfterSnapshotCatchUp() throws IOException {
        cluster.await(cluster.await(acquire(2)).release());
        cluster.node(2).stalled = true;
        CompletableFuture<Hold> granted = acquire(2);
        CompletableFuture<Optional<Hold>> busy = cluster.zab(2).lock("a").tryAcquire(Duration.ZERO);
        CompletableFuture<Hold> conflicting = cluster.zab(2).semaphore("a", 2).acquire(1);
        cluster.run();
        cluster.node(2).catchUpBySnapshot();
        assertThat(granted.getNow(null).isValid()).isTrue();
        assertThat(busy).isCompletedWithValue(Optional.empty());
        assertThatThrownBy(() -> conflicting.getNow(null)).hasCauseInstanceOf(NameConflictException.class);
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @Test
    void acquireWithoutAQuorumFailsAfterTheProposeTimeoutAndLeavesNothing() {
        cluster.node(2).connected = false;
        CompletableFuture<Hold> future = acquire(2);
        CompletableFuture<Optional<Hold>> brief = cluster.zab(2).lock("a").tryAcquire(Duration.ofMillis(1));
        assertThat(cluster.advanceUntil(brief)).isEqualTo(Duration.ofSeconds(1));
        assertThatThrownBy(() -> cluster.await(future))
                .cause()
                .isInstanceOf(DeadlinePassedException.class)
                .hasMessageContaining("no quorum");
        cluster.node(2).connected = true;
        assertThat(cluster.await(acquire(2)).isValid()).isTrue();
    }

    @Test
    void refusedConnectionEndsOnlySessionsThatOptedInAndWereOpenBeforeIt() {
        cluster.await(acquire(2));
        CompletableFuture<Hold> notOptedIn = acquire(3);
        cluster.node(1).recipes.onPeerGone(2, Long.MAX_VALUE);
        cluster.run();
        assertThat(notOptedIn).isNotDone();

        ScriptedCluster fast = new ScriptedCluster(true);
        Hold hold = fast.await(fast.zab(1).lock("a").acquire());
        CompletableFuture<Hold> next = fast.zab(2).lock("a").acquire();
        fast.run();
        fast.node(1).connected = false;
        fast.node(2).recipes.onPeerGone(1, 0);
        fast.elect(2);
        assertThat(next).isNotDone();
        fast.node(3).recipes.onPeerGone(1, hold.token());
        fast.elect(3);
        assertThat(next).as("released by the dead leader's successor").isCompleted();
    }

    @Test
    @Tag("integration")
    void sessionCannotExceedItsLimitOfClaims() {
        FencedLock lock = cluster.zab(2).lock("a");
        List<CompletableFuture<Hold>> waits = IntStream.range(0, Limits.CLAIMS_PER_SESSION)
                .mapToObj(_ -> lock.acquire())
                .toList();
        assertThatThrownBy(() -> cluster.await(lock.acquire()))
                .as("while the requests are in flight")
                .hasCauseInstanceOf(OverloadedException.class);
        cluster.run();
        assertThatThrownBy(() -> cluster.await(lock.acquire())).hasCauseInstanceOf(LimitExceededException.class);
        assertThat(waits).filteredOn(CompletableFuture::isDone).hasSize(1);
    }

    @Test
    @Tag("integration")
    void resultsDoNotPileUpBehindABlockedExecutor() {
        cluster.await(acquire(2));
        cluster.node(2).callbacksBlocked = true;
        FencedLock lock = cluster.zab(2).lock("a");
        for (int i = 0; i < 2 * Limits.CLAIMS_PER_SESSION; i++) {
            var _ = lock.tryAcquire(Duration.ZERO);
            cluster.run();
        }
        assertThatThrownBy(() -> lock.acquire().getNow(null)).hasCauseInstanceOf(OverloadedException.class);
    }

    @Test
    void standaloneNodeKeepsItsHoldsThroughAPauseAndANewEpoch() {
        ScriptedCluster alone = new ScriptedCluster();
        alone.node(1).standalone = true;
        Hold hold = alone.await(alone.zab(1).lock("billing").acquire());

        alone.jump(Duration.ofHours(1));
        alone.elect(1);
        alone.advance(ScriptedCluster.LEASE.multipliedBy(2));

        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void standaloneNodeRepeatsARejectedRefutation() {
        ScriptedCluster alone = new ScriptedCluster();
        alone.node(2).standalone = true;
        Hold hold = alone.await(alone.zab(2).lock("billing").acquire());
        alone.advance(ScriptedCluster.LEASE);

        alone.node(2).rejections = 6;
        alone.elect(1);
        alone.advance(ScriptedCluster.LEASE.multipliedBy(2));

        assertThat(alone.node(2).rejections).isZero();
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void standaloneNodeWithAHoldHasNothingDueForSeconds() {
        ScriptedCluster alone = new ScriptedCluster();
        alone.node(1).standalone = true;
        Hold hold = alone.await(alone.zab(1).lock("billing").acquire());
        alone.advance(Duration.ofSeconds(12));

        assertThat(Duration.ofNanos(alone.zab(1).process().poll())).isGreaterThan(ScriptedCluster.LEASE);
        assertThat(hold.isValid()).isTrue();
    }
}
