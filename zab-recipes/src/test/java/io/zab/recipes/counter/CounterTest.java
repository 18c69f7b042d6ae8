package io.zab.recipes.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.ResultLostException;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.OnClients;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CounterTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Counter counter = cluster.zab(2).counter("c");

    private void assertEveryCallFailsWith(Class<? extends Throwable> type) {
        for (CompletableFuture<?> call : List.of(counter.get(), counter.addAndGet(1), counter.compareAndSet(0, 1))) {
            assertThatThrownBy(() -> cluster.await(call)).hasCauseInstanceOf(type);
        }
    }

    @Test
    void compareAndSetChangesOnlyTheExpectedValue() {
        assertThat(cluster.await(counter.compareAndSet(0, 5))).isTrue();
        assertThat(cluster.await(counter.compareAndSet(0, 9))).isFalse();
        assertThat(cluster.await(counter.addAndGet(-7))).isEqualTo(-2);
    }

    @Test
    void readOnALaggingNodeWaitsForEarlierWrites() {
        cluster.node(2).stalled = true;
        cluster.await(cluster.zab(1).counter("c").addAndGet(3));
        CompletableFuture<Long> read = counter.get();
        cluster.run();
        assertThat(read).isNotDone();
        cluster.node(2).stalled = false;
        assertThat(cluster.await(read)).isEqualTo(3);
    }

    @Test
    void overflowInEitherDirectionIsRejectedAndChangesNothing() {
        assertThat(cluster.await(counter.addAndGet(Long.MAX_VALUE))).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> cluster.await(counter.addAndGet(1))).hasCauseInstanceOf(LimitExceededException.class);
        assertThat(cluster.await(counter.addAndGet(Long.MIN_VALUE))).isEqualTo(-1);
        assertThatThrownBy(() -> cluster.await(counter.addAndGet(Long.MIN_VALUE)))
                .hasMessageContaining("would overflow");
        assertThat(cluster.await(counter.get())).isEqualTo(-1);
    }

    @Test
    void counterAtZeroOccupiesNeitherMemoryNorItsName() {
        cluster.await(counter.addAndGet(4));
        assertThat(cluster.usedBytes()).isPositive();
        cluster.await(counter.addAndGet(-4));
        assertThat(cluster.usedBytes()).isZero();
        assertThat(cluster.await(cluster.zab(1).lock("c").acquire()).isValid()).isTrue();
    }

    @Test
    void rejectedAddIsNotRetried() {
        cluster.node(2).rejections = 1;
        assertThatThrownBy(() -> cluster.await(counter.addAndGet(1))).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(cluster.await(counter.get())).isZero();
    }

    @Test
    @OnClients.Skip("The cluster stores the results of a client")
    void addThatASnapshotSkipsIsAppliedOnceAndLosesItsResult() throws IOException {
        cluster.node(2).stalled = true;
        CompletableFuture<Long> add = counter.addAndGet(1);
        cluster.run();
        cluster.node(2).catchUpBySnapshot();
        assertThatThrownBy(() -> cluster.await(add)).hasCauseInstanceOf(ResultLostException.class);
        assertThat(cluster.await(counter.get())).isEqualTo(1);
    }

    @Test
    void emptyOrOversizedNameIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).counter(""));
        assertThatThrownBy(() -> cluster.zab(1).counter("x".repeat(Limits.NAME_BYTES + 1)))
                .isInstanceOf(LimitExceededException.class);
    }

    @Test
    void nameOfAnotherRecipeIsRejected() {
        cluster.await(cluster.zab(1).lock("c").acquire());
        assertEveryCallFailsWith(NameConflictException.class);
    }

    @Test
    void callsAfterCloseFail() {
        cluster.zab(2).process().close("the node is closed");
        assertEveryCallFailsWith(NodeClosedException.class);
    }
}
