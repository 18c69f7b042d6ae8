package io.zab.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.OutcomeUnknownException;
import io.zab.recipes.Hold;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.SessionHold;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Forced releases and maximum hold times, on a scripted clock. */
class StuckHolderTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private ScriptedCluster cluster = new ScriptedCluster();

    private FencedLock lock(int node) {
        return cluster.zab(node).lock("billing");
    }

    /** Queues on node 3. The result tells whether the earlier hold was still valid at the grant. */
    private CompletableFuture<Boolean> overlapWith(Hold earlier) {
        CompletableFuture<Boolean> overlap = lock(3).acquire().thenApply(_ -> earlier.isValid());
        cluster.run();
        return overlap;
    }

    @Test
    void forcedReleaseEndsTheHoldAtOnceAndFreesTheLockASecondLater() {
        Hold stuck = cluster.await(lock(2).acquire());
        Hold other = cluster.await(cluster.zab(2).lock("other").acquire());
        CompletableFuture<Boolean> overlap = overlapWith(stuck);

        CompletableFuture<Boolean> released = lock(1).forceRelease(stuck.token());
        assertThat(cluster.advanceUntil(stuck.lost())).isZero();
        assertThat(cluster.await(lock(1).holders()))
                .containsExactly(new Holder(cluster.peer(2), stuck.token(), 1, true, true));
        assertThat(cluster.node(1).recipes.state().isHeld(((SessionHold) stuck).claim(), 0, stuck.token()))
                .isFalse();
        assertThat(cluster.advanceUntil(overlap)).isEqualTo(SECOND);
        assertThat(overlap).isCompletedWithValue(false);
        assertThat(cluster.await(released)).isTrue();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(other.isValid()).isTrue();
    }

    @Test
    void repeatedForcedReleaseSparesTheNextHolder() {
        Hold stuck = cluster.await(lock(2).acquire());
        CompletableFuture<Hold> waiting = lock(3).acquire();
        assertThat(cluster.await(lock(1).forceRelease(0)))
                .as("the token of a waiter")
                .isFalse();
        assertThat(cluster.await(lock(1).forceRelease(stuck.token()))).isTrue();
        Hold next = cluster.await(waiting);

        assertThat(cluster.await(lock(1).forceRelease(stuck.token()))).isFalse();
        stuck.close();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(next.isValid()).isTrue();
    }

    @Test
    void holderThatAppliesNothingLosesItsLeaseBeforeTheLockPassesOn() {
        Hold stuck = cluster.await(lock(2).acquire());
        CompletableFuture<Boolean> overlap = overlapWith(stuck);
        cluster.node(2).stalled = true;

        CompletableFuture<Boolean> released = lock(1).forceRelease(stuck.token());
        cluster.advance(SECOND.multipliedBy(2));
        CompletableFuture<Boolean> repeated = lock(1).forceRelease(stuck.token());
        assertThat(cluster.advanceUntil(overlap)).isBetween(Duration.ofMillis(1750), Duration.ofMillis(1850));
        assertThat(overlap).isCompletedWithValue(false);
        assertThat(cluster.await(released)).isTrue();
        assertThat(cluster.await(repeated)).isTrue();
    }

    @Test
    void holderThatIsCutOffLosesItsLeaseBeforeTheLockPassesOn() {
        Hold stuck = cluster.await(lock(2).acquire());
        CompletableFuture<Boolean> overlap = overlapWith(stuck);
        cluster.node(2).connected = false;
        assertThat(cluster.await(lock(1).forceRelease(stuck.token()))).isTrue();
        assertThat(cluster.await(overlap)).isFalse();
    }

    @Test
    void holderLearnsOfAForcedReleaseFromASnapshot() throws IOException {
        Hold stuck = cluster.await(lock(2).acquire());
        cluster.node(2).stalled = true;
        CompletableFuture<Boolean> released = lock(1).forceRelease(stuck.token());
        cluster.run();
        cluster.node(2).catchUpBySnapshot();
        assertThat(stuck.isValid()).isFalse();
        assertThat(cluster.await(released)).isTrue();
    }

    @Test
    void holdIsNotRequestedAgainIfItsReleaseNeverReachedTheCluster() {
        Hold stuck = cluster.await(lock(2).acquire());
        CompletableFuture<Boolean> released = lock(1).forceRelease(stuck.token());
        cluster.run();
        cluster.node(2).rejections = 100;
        assertThat(cluster.await(released)).isTrue();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.await(lock(1).holders())).isEmpty();
    }

    @Test
    void grantThatWasRevokedBeforeItsDeliveryFails() throws IOException {
        cluster.await(cluster.await(lock(2).acquire()).release());
        cluster.node(2).stalled = true;
        CompletableFuture<Hold> request = lock(2).acquire();
        cluster.run();
        CompletableFuture<Boolean> released =
                lock(1).forceRelease(cluster.await(lock(1).holders()).get(0).token());
        cluster.run();
        cluster.node(2).catchUpBySnapshot();
        assertThatThrownBy(() -> cluster.await(request))
                .hasCauseInstanceOf(SessionLostException.class)
                .hasMessageContaining("released by force");
        assertThat(cluster.await(released)).isTrue();
    }

    @Test
    void forcedReleaseEndsOneSharedHoldAndLeavesNoRows() {
        Hold first = cluster.await(cluster.zab(2).semaphore("slots", 5).acquire(2));
        long bytes = cluster.usedBytes();
        Hold second = cluster.await(cluster.zab(2).semaphore("slots", 5).acquire(3));
        Revocable slots = cluster.zab(1).semaphore("slots", 1);
        assertThat(cluster.await(slots.forceRelease(second.token()))).isTrue();
        assertThat(cluster.await(slots.holders()))
                .containsExactly(new Holder(cluster.peer(2), first.token(), 2, false, false));
        assertThat(cluster.usedBytes()).isEqualTo(bytes);
    }

    @Test
    void forcedReleaseOfAReaderAdmitsTheWriter() {
        Hold reader = cluster.await(cluster.zab(2).readWriteLock("rw").read().acquire());
        CompletableFuture<Hold> writer =
                cluster.zab(3).readWriteLock("rw").write().acquire();
        assertThatThrownBy(() -> cluster.await(cluster.zab(1).lock("rw").forceRelease(reader.token())))
                .hasCauseInstanceOf(NameConflictException.class);
        Revocable lock = cluster.zab(1).readWriteLock("rw");
        assertThat(cluster.await(lock.forceRelease(reader.token()))).isTrue();
        assertThat(cluster.await(lock.holders()))
                .containsExactly(
                        new Holder(cluster.peer(3), cluster.await(writer).token(), 1, true, false));
    }

    @Test
    void waitForAForcedReleaseEndsWhenTheCallerIsCutOffOrCloses() {
        Hold stuck = cluster.await(lock(1).acquire());
        CompletableFuture<Boolean> cutOff = lock(2).forceRelease(stuck.token());
        CompletableFuture<Boolean> closed = lock(3).forceRelease(stuck.token());
        cluster.run();
        cluster.node(2).connected = false;
        cluster.zab(3).process().close("the node is closed");
        assertThatThrownBy(() -> cluster.await(closed)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> cluster.await(cutOff)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void holdIsLostAtItsMaximumTimeWithoutVersion2() throws IOException {
        cluster = ScriptedCluster.atVersion(1);
        Hold stuck =
                cluster.await(lock(2).withMaxHoldTime(Duration.ofSeconds(20)).acquire());
        CompletableFuture<Boolean> overlap = overlapWith(stuck);
        assertThat(cluster.advanceUntil(stuck.lost())).isEqualTo(Duration.ofSeconds(20));
        assertThat(cluster.advanceUntil(overlap)).isEqualTo(SECOND);
        assertThat(overlap).isCompletedWithValue(false);
        assertThat(ByteBuffer.wrap(cluster.node(1).snapshot()).getInt()).isEqualTo(1);
    }

    @Test
    void holdIsInvalidRightAfterAPauseBeyondItsMaximumTime() {
        Hold hold = cluster.await(
                cluster.zab(2).semaphore("slots", 2).withMaxHoldTime(SECOND).acquire(1));
        cluster.jump(SECOND);
        assertThat(hold.isValid()).isFalse();
    }

    @Test
    void maximumHoldTimeExcludesTheWaitAndEndsWithTheRelease() {
        Hold first = cluster.await(lock(1).acquire());
        CompletableFuture<Hold> waiting = lock(2).withMaxHoldTime(SECOND).acquire();
        cluster.advance(Duration.ofSeconds(5));
        first.close();
        Hold second = cluster.await(waiting);
        cluster.advance(Duration.ofMillis(900));
        assertThat(second.isValid()).isTrue();
        second.close();
        cluster.advance(Duration.ofSeconds(5));
        assertThat(second.lost()).isNotDone();
    }

    @Test
    void invalidMaximumHoldTimeIsRefused() {
        for (Duration time : new Duration[] {Duration.ZERO, SECOND.negated(), Duration.ofSeconds(Long.MAX_VALUE)}) {
            assertThatThrownBy(() -> lock(1).withMaxHoldTime(time))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("lock \"billing\" is " + time);
        }
    }
}
