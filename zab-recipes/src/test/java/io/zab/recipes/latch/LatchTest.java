package io.zab.recipes.latch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LatchTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final ScriptedCluster cluster = new ScriptedCluster();

    private Latch latch(int node) {
        return cluster.zab(node).latch("ready", 2);
    }

    private void countDown(String... participants) {
        for (String participant : participants) {
            cluster.await(latch(1).countDown(participant));
        }
    }

    private void assertEveryCallFailsWith(Class<? extends Throwable> type) {
        Latch latch = latch(2);
        for (CompletableFuture<?> call :
                List.of(latch.countDown("a"), latch.await(LONG), latch.remaining(), latch.delete())) {
            assertThatThrownBy(() -> cluster.await(call)).hasCauseInstanceOf(type);
        }
    }

    @Test
    void opensOnlyAfterEnoughDistinctParticipants() {
        CompletableFuture<Boolean> first = latch(2).await(LONG);
        CompletableFuture<Boolean> second = latch(2).await(LONG);
        CompletableFuture<Boolean> otherLatch = cluster.zab(2).latch("other", 2).await(LONG);
        countDown("a", "a");
        assertThat(cluster.await(latch(3).remaining())).isEqualTo(1);
        assertThat(first).isNotDone();

        countDown("b");
        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isCompletedWithValue(true);
        assertThat(otherLatch).isNotDone();
    }

    @Test
    void staysOpenUntilDeletedAndThenOccupiesNoMemory() {
        countDown("a", "b", "c");
        assertThat(cluster.await(latch(2).remaining())).isZero();
        assertThat(cluster.await(latch(2).await(Duration.ZERO))).isTrue();

        assertThat(cluster.await(latch(3).delete())).isTrue();
        assertThat(cluster.await(latch(3).delete())).isFalse();
        assertThat(cluster.await(latch(2).await(Duration.ZERO))).isFalse();
        assertThat(cluster.usedBytes()).isZero();
    }

    @Test
    void deleteForgetsOnlyItsOwnParticipantsAndKeepsWaitersWaiting() {
        Latch other = cluster.zab(1).latch("ready2", 2);
        cluster.await(other.countDown("a"));
        CompletableFuture<Boolean> waiting = latch(2).await(LONG);
        countDown("a");
        cluster.await(latch(1).delete());
        cluster.await(other.countDown("a"));
        assertThat(cluster.await(other.remaining())).isEqualTo(1);

        countDown("a");
        assertThat(waiting).isNotDone();
        countDown("b");
        assertThat(waiting).isCompletedWithValue(true);
    }

    @Test
    void waitTimesOutAndWritesNothing() {
        int records = cluster.logSize();
        CompletableFuture<Boolean> waiting = latch(2).await(Duration.ofSeconds(5));
        assertThat(cluster.advanceUntil(waiting)).isEqualTo(Duration.ofSeconds(5));
        assertThat(waiting).isCompletedWithValue(false);
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void shortWaitIsExtendedToASecondOnlyUntilTheClusterAnswers() {
        Duration brief = Duration.ofMillis(50);
        assertThat(cluster.advanceUntil(latch(2).await(brief))).isEqualTo(brief);
        cluster.node(2).connected = false;
        CompletableFuture<Boolean> waiting = latch(2).await(brief);
        assertThat(cluster.advanceUntil(waiting)).isEqualTo(Duration.ofSeconds(1));
        assertThat(waiting).isCompletedWithValue(false);
    }

    @Test
    void laggingNodeDoesNotPassALatchThatWasDeleted() {
        cluster.node(2).stalled = true;
        countDown("a", "b");
        cluster.await(latch(1).delete());
        CompletableFuture<Boolean> waiting = latch(2).await(Duration.ofSeconds(2));
        cluster.run();
        cluster.node(2).stalled = false;
        assertThat(cluster.await(waiting)).isFalse();
    }

    @Test
    void waiterSeesAnOpeningThatArrivesInASnapshot() throws IOException {
        CompletableFuture<Boolean> waiting = latch(2).await(LONG);
        cluster.run();
        cluster.node(2).stalled = true;
        countDown("a", "b");
        cluster.node(2).catchUpBySnapshot();
        assertThat(waiting).isCompletedWithValue(true);
    }

    @Test
    void cancellingOneWaitLeavesTheOthers() {
        CompletableFuture<Boolean> kept = latch(2).await(LONG);
        latch(2).await(LONG).cancel(false);
        countDown("a", "b");
        assertThat(kept).isCompletedWithValue(true);
    }

    @Test
    void anotherCountIsRejected() {
        countDown("a");
        Latch other = cluster.zab(2).latch("ready", 3);
        for (CompletableFuture<?> call : List.of(other.countDown("b"), other.await(LONG), other.remaining())) {
            assertThatThrownBy(() -> cluster.await(call))
                    .hasCauseInstanceOf(NameConflictException.class)
                    .hasMessageContaining("count of 2, not 3");
        }
        assertThat(cluster.await(latch(1).remaining())).isEqualTo(1);
    }

    @Test
    void invalidArgumentsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).latch("", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).latch("l", 0));
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).latch("l", Limits.PARTIES + 1));
        assertThatThrownBy(() -> countDown("")).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> countDown("x".repeat(Limits.NAME_BYTES + 1)))
                .hasCauseInstanceOf(LimitExceededException.class);
        assertThat(cluster.usedBytes()).isZero();
    }

    @Test
    void nameOfAnotherRecipeIsRejected() {
        cluster.await(cluster.zab(1).counter("ready").addAndGet(1));
        assertEveryCallFailsWith(NameConflictException.class);
    }

    @Test
    void closeFailsWaitsAndLaterCalls() {
        CompletableFuture<Boolean> waiting = latch(2).await(LONG);
        cluster.run();
        cluster.zab(2).process().close("the node is closed");
        assertThatThrownBy(() -> cluster.await(waiting)).hasCauseInstanceOf(NodeClosedException.class);
        assertEveryCallFailsWith(NodeClosedException.class);
    }
}
