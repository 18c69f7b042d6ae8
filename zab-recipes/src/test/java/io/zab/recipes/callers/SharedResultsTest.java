package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Results that several callers wait for. One caller that gives up must not silence the others. */
class SharedResultsTest {
    private final ScriptedCluster cluster = new ScriptedCluster();

    private void assertCallersAreIndependent(Supplier<CompletableFuture<?>> subscribe, Runnable cause) {
        CompletableFuture<?> earlier = subscribe.get();
        subscribe.get().cancel(false);
        subscribe.get().completeExceptionally(new TimeoutException());
        subscribe.get().complete(null);
        CompletableFuture<?> later = subscribe.get();
        assertThat(earlier).isNotDone();
        assertThat(later).isNotDone();
        cause.run();
        cluster.advanceUntil(later);
        assertThat(earlier).isCompleted();
        assertThat(later).isCompleted();
        assertThat(subscribe.get()).isCompleted();
    }

    private Hold hold() {
        return cluster.await(cluster.zab(2).lock("a").acquire());
    }

    @Test
    void callersOfLostAreIndependent() {
        assertCallersAreIndependent(hold()::lost, () -> cluster.node(2).connected = false);
    }

    @Test
    void callersOfReleaseAreIndependent() {
        assertCallersAreIndependent(hold()::release, cluster::run);
    }

    @Test
    void callersOfRegisteredAreIndependent() {
        assertCallersAreIndependent(cluster.zab(2).config().register("k", new byte[1])::registered, cluster::run);
    }

    @Test
    void callersOfJoinedAndDrainAreIndependent() {
        Worker worker = cluster.zab(2).workGroup("g", WorkOptions.defaults()).join(1, new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {}

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        });
        assertCallersAreIndependent(worker::joined, cluster::run);
        assertCallersAreIndependent(worker::drain, cluster::run);
    }

    @Test
    void pollingForALossKeepsNoFuturesButStagesAreKept() {
        Hold hold = hold();
        AtomicInteger notified = new AtomicInteger();
        var _ = hold.lost().thenRun(notified::incrementAndGet);
        WeakReference<?> polled = new WeakReference<>(hold.lost());
        addStageAfterManyPolls(hold, notified::incrementAndGet);
        System.gc();
        assertThat(polled.get()).isNull();

        cluster.node(2).connected = false;
        cluster.await(hold.lost());
        assertThat(notified).hasValue(2);
    }

    private static void addStageAfterManyPolls(Hold hold, Runnable stage) {
        CompletableFuture<Void> lost = hold.lost();
        for (int i = 0; i < 10_000; i++) {
            assertThat(hold.lost().isDone()).isFalse();
        }
        var _ = lost.thenRun(stage);
    }
}
