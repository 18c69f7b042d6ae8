package io.zab.recipes.callers;

import static io.zab.recipes.callers.Callers.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/**
 * A request stays pending after {@code get(timeout)} has expired, but a grant that no caller collects is given back.
 */
class ExpiredGetTest {
    private final ScriptedCluster cluster = new ScriptedCluster();

    private <T> CompletableFuture<T> expireGet(CompletableFuture<T> future) {
        cluster.run();
        assertThatThrownBy(() -> future.get(0, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        return future;
    }

    private CompletableFuture<Hold> grantedAfterExpiredGet() {
        Hold holder = cluster.await(cluster.zab(1).lock("a").acquire());
        CompletableFuture<Hold> request = expireGet(cluster.zab(2).lock("a").acquire());
        cluster.advance(Duration.ofSeconds(20));
        holder.close();
        cluster.advance(Duration.ofSeconds(4));
        return request;
    }

    @Test
    void uncollectedHoldIsReleased() {
        CompletableFuture<Hold> request = grantedAfterExpiredGet();
        assertThat(cluster.await(cluster.zab(3).lock("a").acquire()).isValid()).isTrue();
        assertThat(request).isCancelled();
    }

    @Test
    void callerThatWaitsAgainGetsTheHold() throws Exception {
        Hold hold = grantedAfterExpiredGet().get(0, TimeUnit.SECONDS);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void callerThatPollsGetsTheHold() {
        CompletableFuture<Hold> request = grantedAfterExpiredGet();
        assertThat(request.isDone()).isTrue();
        assertThat(request.getNow(null).isValid()).isTrue();
    }

    @Test
    void stageThatIsAddedAfterTheGrantGetsTheHoldAtOnce() {
        CompletableFuture<Boolean> valid = grantedAfterExpiredGet().thenApply(Hold::isValid);
        cluster.run();
        assertThat(valid).isCompletedWithValue(true);
    }

    @Test
    void allOfGetsTheHold() {
        CompletableFuture<Hold> request = grantedAfterExpiredGet();
        cluster.await(CompletableFuture.allOf(request));
        assertThat(request.join().isValid()).isTrue();
    }

    @Test
    void callerThatRetriesDoesNotQueueBehindItsExpiredRequests() {
        Hold holder = cluster.await(cluster.zab(1).lock("a").acquire());
        for (int i = 0; i < 20; i++) {
            var _ = expireGet(cluster.zab(2).lock("a").acquire());
        }
        CompletableFuture<Hold> latest = cluster.zab(2).lock("a").acquire();
        holder.close();
        assertThat(cluster.advanceUntil(latest)).isLessThan(Duration.ofMillis(500));
        assertThat(latest.join().isValid()).isTrue();
    }

    @Test
    void callerThatPollsKeepsItsGrantWhileItsNodeMakesAnotherRequest() {
        Hold holder = cluster.await(cluster.zab(1).lock("a").acquire());
        CompletableFuture<Hold> polled =
                expireGet(expireGet(cluster.zab(2).lock("a").acquire()));
        CompletableFuture<Hold> other = cluster.zab(2).lock("a").acquire();
        holder.close();
        cluster.advance(Duration.ofSeconds(4));
        assertThat(polled.getNow(null).isValid()).isTrue();
        assertThat(other).isNotDone();
    }

    @Test
    void uncollectedMessageReturnsWithoutLosingAnAttempt() {
        WorkQueue<String> queue = cluster.zab(1).queue("q", Codec.strings(), QueueOptions.defaults());
        var _ = expireGet(queue.take(Duration.ofSeconds(1), LONG));
        cluster.await(queue.offer("m"));
        assertThat(cluster.await(queue.take(LONG, LONG))).map(Delivery::attempt).hasValue(1);
    }
}
