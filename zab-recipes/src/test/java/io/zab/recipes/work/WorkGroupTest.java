package io.zab.recipes.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.OnClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Placement, balance, limits and bad input, without faults. */
class WorkGroupTest extends ScriptedGroup {
    @Test
    void itemIsUnownedUntilAWorkerJoins() {
        put("b", 2);
        put("a", 1);
        assertThat(assignment())
                .containsExactly(
                        new Assignment("a", 1, Optional.empty(), 0), new Assignment("b", 2, Optional.empty(), 0));

        join(2, two);
        assertThat(assignment())
                .containsExactly(
                        new Assignment(
                                "a",
                                1,
                                Optional.of(cluster.peer(2)),
                                ledger.hold("a").token()),
                        new Assignment(
                                "b",
                                2,
                                Optional.of(cluster.peer(2)),
                                ledger.hold("b").token()));
    }

    @Test
    void itemsAreSpreadByCapacity() {
        join(1, 1, one);
        join(2, 2, two);
        join(3, 3, three);
        putItems(60);
        assertThat(sizes()).containsExactly(10, 20, 30);
        assertThat(one.stops() + two.stops() + three.stops()).isZero();
    }

    @Test
    void puttingAnItemAgainChangesItsWeightWithoutRestartingIt() {
        join(2, two);
        put("a", 1);
        put("a", 7);
        assertThat(assignment()).extracting(Assignment::weight).containsExactly(7);
        assertThat(two.calls()).containsExactly("start a");
    }

    @Test
    void removedItemIsStoppedAndRemovingItAgainChangesNothing() {
        join(2, two);
        put("a", 1);
        cluster.await(group(3).remove("a"));
        cluster.await(group(3).remove("a"));
        assertThat(two.calls()).containsExactly("start a", "stop a");
        assertThat(ledger.hold("a").isValid()).isFalse();
        assertThat(assignment()).isEmpty();
    }

    @Test
    void itemThatIsPutBackWhileItStopsIsStartedOnlyAfterwards() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        two.onStop = _ -> stopped;
        join(2, two);
        put("a", 1);
        cluster.await(group(1).remove("a"));
        assertThat(assignment()).isEmpty();
        put("a", 1);
        assertThat(two.calls()).containsExactly("start a", "stop a");

        stopped.complete(null);
        cluster.run();
        assertThat(two.calls()).containsExactly("start a", "stop a", "start a");
    }

    @Test
    void newWorkerGetsItsShareAndNothingElseMoves() {
        join(1, one);
        join(2, two);
        putItems(12);
        join(3, three);
        assertThat(sizes()).containsExactly(4, 4, 4);
        assertThat(one.stops() + two.stops() + three.stops()).isEqualTo(4);
    }

    @Test
    void movedItemIsGrantedOnlyAfterItsOwnerHasStoppedIt() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        one.onStop = _ -> stopped;
        join(1, one);
        putItems(2);
        Hold first = ledger.hold("i0");
        join(2, two);
        advanceMillis(29_000);
        assertThat(one.calls()).endsWith("stop i0");
        assertThat(first.isValid()).isTrue();
        assertThat(two.calls()).isEmpty();

        stopped.complete(null);
        cluster.run();
        assertThat(two.items()).containsExactly("i0");
        assertThat(first.isValid()).isFalse();
        assertThat(first.lost()).isNotDone();
    }

    @Test
    void atMostSixteenMovesRunAtOnce() {
        List<CompletableFuture<Void>> stopping = new ArrayList<>();
        one.onStop = _ -> {
            stopping.add(new CompletableFuture<>());
            return stopping.get(stopping.size() - 1);
        };
        join(1, one);
        putItems(100);
        join(2, two);
        assertThat(stopping).hasSize(16);

        stopping.get(0).complete(null);
        cluster.run();
        assertThat(stopping).hasSize(17);
    }

    @Test
    void itemWhoseTargetLeavesDuringTheMoveIsPlacedAgain() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        one.onStop = _ -> stopped;
        join(1, one);
        putItems(2);
        cluster.await(join(2, two).drain());
        stopped.complete(null);
        cluster.run();
        assertThat(sizes()).containsExactly(2, 0, 0);
    }

    @Test
    void movedItemRestsBeforeItMovesAgain() {
        join(1, one);
        putItems(2);
        join(2, two).reportLoad(10);
        advanceMillis(29_900);
        assertThat(sizes()).containsExactly(1, 1, 0);
        advanceMillis(200);
        assertThat(sizes()).containsExactly(2, 0, 0);
    }

    @Test
    void drainMovesARestingItem() {
        join(1, one);
        putItems(2);
        Worker worker = join(2, two);
        assertThat(cluster.advanceUntil(worker.drain())).isZero();
        assertThat(sizes()).containsExactly(2, 0, 0);
    }

    @Test
    void balancedGroupWritesNothing() {
        join(1, one);
        putItems(10);
        join(2, two);
        join(3, 2, three);
        advanceMillis(61_000);
        int records = cluster.logSize();
        advanceMillis(120_000);
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void reportedLoadCountsLikeItemWeight() {
        joinAll().get(1).reportLoad(3);
        putItems(12);
        assertThat(sizes()).containsExactly(5, 2, 5);
    }

    @Test
    void loadIsWrittenOnlyOnAChangeOfAFifthAndAtMostEveryTenSeconds() {
        Worker worker = join(2, two);
        int records = cluster.logSize();
        worker.reportLoad(100);
        advanceMillis(20_000);
        worker.reportLoad(119);
        worker.reportLoad(81);
        advanceMillis(20_000);
        assertThat(cluster.logSize()).isEqualTo(records + 1);

        worker.reportLoad(120);
        worker.reportLoad(500);
        worker.reportLoad(900);
        advanceMillis(9_990);
        assertThat(cluster.logSize()).isEqualTo(records + 2);
        advanceMillis(30_000);
        assertThat(cluster.logSize()).isEqualTo(records + 3);

        join(3, three).reportLoad(899);
        put("a", 1);
        assertThat(three.items()).as("the last report was 900").containsExactly("a");
    }

    @Test
    @OnClients.Skip("A client never leads")
    void leaderReserveFollowsTheLeader() {
        options = options.leaderReserve(3);
        joinAll();
        putItems(9);
        assertThat(sizes()).containsExactly(1, 4, 4);

        cluster.elect(2);
        advanceMillis(1000);
        assertThat(sizes()).containsExactly(4, 1, 4);
        assertThat(one.stops() + three.stops()).isZero();
    }

    @Test
    void leaderReserveIsAMinimumAndIsNotAddedToReportedLoad() {
        options = options.leaderReserve(3);
        joinAll().get(0).reportLoad(3);
        putItems(9);
        assertThat(sizes()).containsExactly(1, 4, 4);
    }

    @Test
    void groupWithoutItemsAndWorkersOccupiesNeitherMemoryNorItsName() {
        cluster.await(cluster.await(cluster.zab(2).lock("opens the session").acquire())
                .release());
        long idle = cluster.usedBytes();
        Worker first = join(2, one);
        putItems(2);
        Worker second = join(2, two);
        cluster.await(group(1).remove("i0"));
        cluster.await(CompletableFuture.allOf(first.drain(), second.drain()));
        assertThat(cluster.usedBytes()).isGreaterThan(idle);

        cluster.await(group(1).remove("i1"));
        assertThat(cluster.usedBytes()).isEqualTo(idle);
        assertThat(cluster.await(cluster.zab(1).counter("shards").addAndGet(1))).isEqualTo(1);
    }

    @Test
    void fullGroupRejectsNewItemsAndChangesOneItemWithAFewRecords() {
        joinAll();
        putItems(Limits.GROUP_ITEMS);
        assertThat(sizes()).containsExactly(3334, 3333, 3333);
        assertThatThrownBy(() -> put("extra", 1))
                .hasCauseInstanceOf(LimitExceededException.class)
                .hasMessageContaining("10000 items");
        put("i0", 2);

        int records = cluster.logSize();
        cluster.await(group(1).remove("i1"));
        put("extra", 1);
        assertThat(cluster.logSize() - records)
                .as("remove, release, put and plan")
                .isEqualTo(4);
        assertThat(ledger.hold("extra").isValid()).isTrue();
    }

    @Test
    void invalidArgumentsAreRejectedAndWriteNothing() {
        int records = cluster.logSize();
        String tooLong = "x".repeat(Limits.NAME_BYTES + 1);
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.zab(1).workGroup("", options));
        assertThatThrownBy(() -> cluster.zab(1).workGroup(tooLong, options)).isInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> put("", 1)).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> put(tooLong, 1)).hasCauseInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> put("a", 0)).hasMessageContaining("the weight is 0");
        assertThatThrownBy(() -> put("a", 1_000_001)).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> cluster.await(group(1).remove(""))).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThatIllegalArgumentException().isThrownBy(() -> group(1).join(0, one));
        assertThatNullPointerException().isThrownBy(() -> group(1).join(1, null));
        assertThatIllegalArgumentException().isThrownBy(() -> options.leaderReserve(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> options.restTime(Duration.ofSeconds(-1)));
        assertThatIllegalArgumentException().isThrownBy(() -> options.stopTimeout(Duration.ofDays(366)));
        cluster.run();
        assertThat(cluster.logSize()).isEqualTo(records);
        assertThatIllegalArgumentException().isThrownBy(() -> join(1, one).reportLoad(-1));
    }

    @Test
    void nameOfAnotherRecipeIsRejectedByEveryMethod() {
        cluster.await(cluster.zab(1).counter("shards").addAndGet(1));
        for (CompletableFuture<?> call : List.of(
                group(2).put("a", 1),
                group(2).remove("a"),
                group(2).assignment(),
                group(2).join(1, two).joined())) {
            assertThatThrownBy(() -> cluster.await(call)).hasCauseInstanceOf(NameConflictException.class);
        }
    }

    @Test
    void otherReserveOrRestTimeIsRejectedButAnotherStopTimeoutIsNot() {
        put("a", 1);
        options = WorkOptions.defaults().leaderReserve(1);
        assertThatThrownBy(() -> put("b", 1)).hasCauseInstanceOf(NameConflictException.class);
        options = WorkOptions.defaults().restTime(Duration.ZERO);
        assertThatThrownBy(() -> join(2, two)).hasMessageContaining("Use the same WorkOptions");
        options = WorkOptions.defaults().stopTimeout(Duration.ofSeconds(1));
        join(3, three);
        assertThat(three.items()).isEqualTo(Set.of("a"));
    }
}
