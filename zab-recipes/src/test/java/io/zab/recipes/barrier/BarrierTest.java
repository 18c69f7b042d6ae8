package io.zab.recipes.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BarrierTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final ScriptedCluster cluster = new ScriptedCluster();

    private CompletableFuture<OptionalLong> arrive(int node, Duration wait) {
        CompletableFuture<OptionalLong> arrival =
                cluster.zab(node).barrier("round", 2).arrive(wait);
        cluster.run();
        return arrival;
    }

    @Test
    void partiesPassInGroupsWithRisingGenerations() {
        CompletableFuture<OptionalLong> first = arrive(1, LONG);
        assertThat(first).isNotDone();
        OptionalLong generation = cluster.await(arrive(2, LONG));
        assertThat(first).isCompletedWithValue(generation);

        CompletableFuture<OptionalLong> third = arrive(3, LONG);
        assertThat(third).isNotDone();
        OptionalLong next = cluster.await(arrive(3, LONG));
        assertThat(third).isCompletedWithValue(next);
        assertThat(next.orElseThrow()).isGreaterThan(generation.orElseThrow());
    }

    @Test
    void occupiesNeitherMemoryNorItsNameBetweenUses() {
        assertThat(cluster.await(cluster.zab(2).barrier("solo", 1).arrive(LONG)))
                .isPresent();
        long sessionOnly = cluster.usedBytes();
        assertThat(arrive(2, LONG)).isNotDone();
        assertThat(cluster.usedBytes()).isGreaterThan(sessionOnly);
        assertThat(arrive(2, LONG)).isCompleted();
        assertThat(cluster.usedBytes()).isEqualTo(sessionOnly);
        assertThat(cluster.await(cluster.zab(1).counter("round").addAndGet(1))).isEqualTo(1);
    }

    @Test
    void timeoutWithdrawsTheArrival() {
        CompletableFuture<OptionalLong> arrival = arrive(2, Duration.ofSeconds(2));
        assertThat(cluster.advanceUntil(arrival)).isEqualTo(Duration.ofSeconds(2));
        assertThat(arrival.join()).isEmpty();
        assertThat(arrive(3, LONG)).isNotDone();
    }

    @Test
    void cancellationWithdrawsTheArrival() {
        arrive(2, LONG).cancel(false);
        cluster.run();
        assertThat(arrive(3, LONG)).isNotDone();
    }

    @Test
    void zeroWaitPassesOnlyIfItTripsTheBarrier() {
        assertThat(cluster.await(arrive(2, Duration.ZERO))).isEmpty();
        assertThat(arrive(3, LONG)).isNotDone();
        assertThat(cluster.await(arrive(2, Duration.ZERO))).isPresent();
    }

    @Test
    void tripThatPrecedesTheTimeoutInTheLogWins() {
        CompletableFuture<OptionalLong> slow = arrive(2, Duration.ofSeconds(1));
        cluster.node(2).stalled = true;
        OptionalLong generation = cluster.await(arrive(3, LONG));
        cluster.advance(Duration.ofMillis(1500));
        cluster.node(2).stalled = false;
        assertThat(cluster.await(slow)).isPresent().isEqualTo(generation);
    }

    @Test
    void generationAndTimeoutSurviveSnapshotCatchUp() throws IOException {
        cluster.await(arrive(2, Duration.ZERO));
        cluster.node(2).stalled = true;
        CompletableFuture<OptionalLong> tripped = arrive(2, LONG);
        OptionalLong generation = cluster.await(arrive(3, LONG));
        CompletableFuture<OptionalLong> timedOut = arrive(2, Duration.ofSeconds(1));
        cluster.advance(Duration.ofMillis(1500));
        cluster.node(2).catchUpBySnapshot();
        assertThat(tripped).isCompletedWithValue(generation);
        assertThat(timedOut).isCompletedWithValue(OptionalLong.empty());
    }

    @Test
    void arrivalSurvivesALeaderChange() {
        CompletableFuture<OptionalLong> first = arrive(2, LONG);
        cluster.elect(3);
        cluster.advance(Duration.ofSeconds(5));
        assertThat(cluster.await(arrive(1, LONG))).isPresent().isEqualTo(first.join());
    }

    @Test
    void lostSessionFailsTheWaitAndWithdrawsTheArrival() {
        CompletableFuture<OptionalLong> arrival = arrive(2, LONG);
        cluster.node(2).connected = false;
        assertThatThrownBy(() -> cluster.await(arrival)).hasCauseInstanceOf(SessionLostException.class);
        cluster.advance(Duration.ofSeconds(2));
        assertThat(arrive(3, LONG)).isNotDone();
    }

    @Test
    void anotherNumberOfPartiesIsRejectedAndDoesNotCount() {
        CompletableFuture<OptionalLong> waiting = arrive(1, LONG);
        assertThatThrownBy(
                        () -> cluster.await(cluster.zab(2).barrier("round", 3).arrive(LONG)))
                .hasCauseInstanceOf(NameConflictException.class)
                .hasMessageContaining("2 parties, not 3");
        assertThat(waiting).isNotDone();
    }

    @Test
    void invalidArgumentsAndTheNameOfAnotherRecipeAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).barrier("", 1));
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).barrier("b", 0));
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).barrier("b", Limits.PARTIES + 1));
        assertThatThrownBy(() -> cluster.zab(1).barrier("x".repeat(Limits.NAME_BYTES + 1), 1))
                .isInstanceOf(LimitExceededException.class);
        cluster.await(cluster.zab(1).counter("round").addAndGet(1));
        assertThatThrownBy(() -> cluster.await(arrive(2, LONG))).hasCauseInstanceOf(NameConflictException.class);
    }

    @Test
    void closeFailsWaitsAndLaterCalls() {
        CompletableFuture<OptionalLong> waiting = arrive(2, LONG);
        cluster.zab(2).process().close("the node is closed");
        for (CompletableFuture<?> call : List.of(waiting, arrive(2, LONG))) {
            assertThatThrownBy(() -> cluster.await(call)).hasCauseInstanceOf(NodeClosedException.class);
        }
    }
}
