package io.zab.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.request.PermitKind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PermitsTest {
    private final Permits permits = new Permits(2, 100);

    @Test
    void enforcesCountAndByteLimits() {
        assertThat(permits.take(PermitKind.THROTTLED, 60)).isTrue();
        assertThat(permits.take(PermitKind.THROTTLED, 41)).as("bytes").isFalse();
        assertThat(permits.take(PermitKind.THROTTLED, 40)).isTrue();
        assertThat(permits.take(PermitKind.THROTTLED, 0)).as("count").isFalse();
        assertThat(permits.requests()).isEqualTo(2);
        assertThat(permits.bytes()).isEqualTo(100);
    }

    @Test
    void localReadsHaveSeparateLimit() {
        for (int i = 0; i < 2; i++) {
            assertThat(permits.take(PermitKind.LOCAL_READ, 0)).isTrue();
        }
        assertThat(permits.take(PermitKind.LOCAL_READ, 0))
                .as("local reads are limited too")
                .isFalse();

        assertThat(permits.take(PermitKind.THROTTLED, 100)).isTrue();
        assertThat(permits.take(PermitKind.THROTTLED, 0)).isTrue();
        permits.release(0, 0, 1);
        assertThat(permits.take(PermitKind.THROTTLED, 0)).isFalse();
        assertThat(permits.take(PermitKind.LOCAL_READ, 0)).isTrue();
    }

    @Test
    void releasedPermitsCanBeTakenAgain() {
        permits.take(PermitKind.THROTTLED, 60);
        permits.take(PermitKind.THROTTLED, 40);

        permits.release(2, 100, 0);

        assertThat(permits.take(PermitKind.THROTTLED, 100)).isTrue();
        assertThat(permits.requests()).isEqualTo(1);
    }

    @Test
    void releaseWakesWaiter() throws Exception {
        permits.take(PermitKind.THROTTLED, 100);
        CompletableFuture<Boolean> waiting = waiting(50, TimeUnit.SECONDS.toNanos(20));

        permits.release(1, 100, 0);

        assertThat(waiting.get(20, TimeUnit.SECONDS)).isTrue();
    }

    /** An oversized request raises the counters briefly. A waiter that checks just then must still be woken. */
    @Test
    void failedAttemptDoesNotCauseLostWakeup() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        Permits one = new Permits(1, 100);
        // On two cores, JDK 25 runs all asynchronous tasks on one thread, so this loop needs its own.
        CompletableFuture<Void> greedy = CompletableFuture.runAsync(
                () -> {
                    while (!stop.get()) {
                        one.take(PermitKind.THROTTLED, 101);
                    }
                },
                task -> new Thread(task).start());
        try {
            for (int i = 0; i < 300; i++) {
                one.await(1, false, System.nanoTime() + TimeUnit.SECONDS.toNanos(20));
                CompletableFuture<Boolean> waiting = CompletableFuture.supplyAsync(() -> {
                    try {
                        return one.await(1, false, System.nanoTime() + TimeUnit.SECONDS.toNanos(20));
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                });
                one.release(1, 1, 0);
                assertThat(waiting.get(25, TimeUnit.SECONDS)).as("time " + i).isTrue();
                one.release(1, 1, 0);
            }
        } finally {
            stop.set(true);
            greedy.get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void waitEndsAtDeadline() throws Exception {
        permits.take(PermitKind.THROTTLED, 100);

        assertThat(permits.await(1, false, System.nanoTime() + 1_000_000)).isFalse();
        assertThat(permits.requests()).isEqualTo(1);
    }

    @Test
    void largeRequestThatWaitsHoldsUpNoSmallOne() throws Exception {
        Permits many = new Permits(2, 1_000);
        many.take(PermitKind.THROTTLED, 500);
        many.take(PermitKind.THROTTLED, 0);
        FutureTask<Boolean> large = startWaiting(many, 600);
        FutureTask<Boolean> small = startWaiting(many, 1);

        many.release(1, 0, 0);

        assertThat(small.get(20, TimeUnit.SECONDS)).isTrue();
        many.close();
        assertThat(large.get(20, TimeUnit.SECONDS)).isFalse();
    }

    private static FutureTask<Boolean> startWaiting(Permits from, int size) {
        var result = new FutureTask<>(() -> from.await(size, false, System.nanoTime() + TimeUnit.SECONDS.toNanos(60)));
        Thread thread = Thread.ofPlatform().start(result);
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.yield();
        }
        return result;
    }

    @Test
    void closeEndsWait() throws Exception {
        permits.take(PermitKind.THROTTLED, 100);
        CompletableFuture<Boolean> waiting = waiting(50, TimeUnit.SECONDS.toNanos(60));

        permits.close();

        assertThat(waiting.get(20, TimeUnit.SECONDS)).isFalse();
    }

    private CompletableFuture<Boolean> waiting(int size, long nanos) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return permits.await(size, false, System.nanoTime() + nanos);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
