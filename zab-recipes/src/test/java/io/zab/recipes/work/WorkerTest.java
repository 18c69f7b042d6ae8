package io.zab.recipes.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.recipes.Hold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Drain, close, and handlers that throw or hang. A handler hangs by advancing the cluster from within its call. */
class WorkerTest extends ScriptedGroup {
    @Test
    void drainStopsItemsUnderValidHoldsAndTakesNoNewOnes() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        two.onStop = _ -> stopped;
        Worker worker = joinAll().get(1);
        putItems(6);
        List<Hold> holds = two.items().stream().map(ledger::hold).toList();

        CompletableFuture<Void> drained = worker.drain();
        put("new", 1);
        put("newer", 1);
        assertThat(worker.drain()).isNotDone();
        assertThat(holds).hasSize(2).allMatch(Hold::isValid);
        assertThat(sizes()).containsExactly(3, 0, 3);

        stopped.complete(null);
        cluster.await(drained);
        assertThat(sizes()).containsExactly(4, 0, 4);
        assertThat(one.stops() + three.stops()).isZero();
    }

    @Test
    void drainBeforeTheJoinIsAppliedCancelsIt() {
        put("a", 1);
        Worker worker = group(2).join(1, two);
        cluster.await(worker.drain());
        assertThat(worker.joined()).isCancelled();
        assertThat(two.calls()).isEmpty();
    }

    @Test
    void workerThatIsDrainedWhileItWaitsForANewSessionDoesNotJoinAgain() {
        two.onStop = _ -> new CompletableFuture<>();
        Worker worker = join(2, two);
        put("a", 1);
        lapse(2);
        CompletableFuture<Void> drained = worker.drain();
        advanceMillis(5000);
        assertThat(assignment().get(0).owner()).isEmpty();
        cluster.await(drained);
    }

    @Test
    void closeLosesHoldsStopsItemsAndHandsThemOver() {
        joinAll();
        putItems(6);
        List<Hold> holds = two.items().stream().map(ledger::hold).toList();
        cluster.zab(2).process().close("the node is closed");
        assertThat(holds).noneMatch(Hold::isValid);
        assertThat(cluster.zab(2).process().hasManagedTasks()).isTrue();

        cluster.run();
        assertThat(holds).allMatch(hold -> hold.lost().isDone());
        assertThat(cluster.zab(2).process().hasManagedTasks()).isFalse();
        cluster.zab(2).process().endSession();
        cluster.run();
        assertThat(sizes()).containsExactly(3, 0, 3);
    }

    @Test
    void closeFailsADrainThatWaitsForAHangingStop() {
        two.onStop = _ -> new CompletableFuture<>();
        Worker worker = join(2, two);
        put("a", 1);
        CompletableFuture<Void> drained = worker.drain();
        cluster.zab(2).process().close("the node is closed");
        cluster.run();
        assertThat(drained).isDone();
        assertThatThrownBy(drained::join).hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void callsAfterCloseFail() {
        Worker worker = join(2, two);
        Worker joining = group(2).join(1, two);
        cluster.zab(2).process().close("the node is closed");
        assertThatThrownBy(() -> group(2).join(1, two)).isInstanceOf(NodeClosedException.class);
        for (CompletableFuture<?> call : List.of(
                group(2).put("a", 1), group(2).remove("a"), group(2).assignment(), worker.drain(), joining.joined())) {
            assertThatThrownBy(() -> cluster.await(call)).hasCauseInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void itemWhoseStartThrowsGoesToAnotherWorkerAfterASecond() {
        one.onStart = ScriptedGroup::refuse;
        join(1, one);
        join(2, two);
        put("a", 1);
        advanceMillis(990);
        assertThat(ledger.hold("a").isValid()).isFalse();
        assertThat(two.calls()).isEmpty();
        advanceMillis(100);
        assertThat(two.items()).containsExactly("a");
        assertThat(one.calls()).containsExactly("start a");
    }

    @Test
    void delayAfterAFailedStartDoublesUpTo30Seconds() {
        one.onStart = ScriptedGroup::refuse;
        join(1, one);
        put("a", 1);
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            CompletableFuture<Void> retried = new CompletableFuture<>();
            one.onStart = (item, hold) -> {
                retried.complete(null);
                refuse(item, hold);
            };
            delays.add(cluster.advanceUntil(retried).toSeconds());
        }
        assertThat(delays).containsExactly(1L, 1L, 1L, 2L, 4L, 8L, 16L, 30L, 30L);
        one.onStart = (_, _) -> {};
        advanceMillis(30_000);
        assertThat(one.items()).containsExactly("a");

        advanceMillis(60_000);
        ledger.hold("a").close();
        advanceMillis(1100);
        assertThat(ledger.hold("a").isValid())
                .as("earlier failures are forgotten")
                .isTrue();
    }

    @Test
    void newWorkerGetsAnItemThatIsBackingOffAtOnce() {
        one.onStart = ScriptedGroup::refuse;
        join(1, one);
        put("a", 1);
        advanceMillis(19_000);
        join(2, two);
        assertThat(two.items()).containsExactly("a");
    }

    @Test
    void itemDoesNotAlternateBetweenTwoWorkersThatCannotStartIt() {
        one.onStart = ScriptedGroup::refuse;
        two.onStart = ScriptedGroup::refuse;
        joinAll();
        put("a", 1);
        advanceMillis(2500);
        assertThat(three.items()).containsExactly("a");
    }

    @Test
    void workerThatCannotStartItemsDoesNotKeepTakingThemFromAHealthyOne() {
        two.onStart = ScriptedGroup::refuse;
        join(1, one);
        putItems(6);
        join(2, two);
        advanceMillis(29_000);
        assertThat(one.stops()).isEqualTo(3);
        assertThat(sizes()).containsExactly(6, 0, 0);

        two.onStart = (_, _) -> {};
        advanceMillis(2000);
        assertThat(sizes()).containsExactly(3, 3, 0);
    }

    @Test
    void itemThatStartsNowhereDoesNotPreventBalancing() {
        one.onStart = two.onStart = (item, hold) -> {
            if (item.equals("poison")) {
                refuse(item, hold);
            }
        };
        join(1, one);
        Worker worker = join(2, two);
        worker.reportLoad(100);
        putItems(6);
        put("poison", 1);
        advanceMillis(9000);
        worker.reportLoad(0);
        advanceMillis(1500);
        assertThat(sizes()).containsExactly(3, 3, 0);
    }

    @Test
    void releasingTheHoldPlacesTheItemElsewhereWithoutAStop() {
        join(1, one);
        join(2, two);
        put("a", 1);
        Hold hold = ledger.hold("a");
        cluster.await(hold.release());
        assertThat(hold.release()).isCompleted();
        advanceMillis(1100);
        assertThat(one.calls()).containsExactly("start a");
        assertThat(two.items()).containsExactly("a");
    }

    @Test
    void releasingAStaleHoldDoesNotAffectTheNextOwner() {
        Worker worker = join(1, one);
        put("a", 1);
        Hold stale = ledger.hold("a");
        cluster.await(worker.drain());
        join(1, two);
        cluster.await(stale.release());
        assertThat(ledger.hold("a").isValid()).isTrue();
        assertThat(two.calls()).containsExactly("start a");
    }

    @Test
    void itemIsReleasedIfStopThrowsFailsOrReturnsNull() {
        one.onStop = item -> switch (item) {
            case "i0" -> throw new AssertionError("thrown by the test");
            case "i1" -> CompletableFuture.failedFuture(new IllegalStateException("failed by the test"));
            default -> null;
        };
        Worker worker = join(1, one);
        putItems(3);
        assertThat(cluster.advanceUntil(worker.drain())).isZero();
        assertThat(assignment()).hasSize(3).allMatch(item -> item.owner().isEmpty());
    }

    @Test
    void holdIsLostAndTheItemMovesWhenStopTimesOut() {
        one.onStop = _ -> new CompletableFuture<>();
        join(1, one);
        putItems(2);
        Hold hold = ledger.hold("i0");
        join(2, two);
        assertThat(cluster.advanceUntil(hold.lost())).isEqualTo(Duration.ofSeconds(30));
        assertThat(two.items()).containsExactly("i0");
    }

    @Test
    void startThatOutlastsTheStopTimeoutIsFollowedByItsStop() {
        options = options.stopTimeout(Duration.ofSeconds(2));
        Worker worker = join(1, one);
        join(2, two);
        List<Duration> drainTimes = new ArrayList<>();
        one.onStart = (_, _) -> drainTimes.add(cluster.advanceUntil(worker.drain()));
        put("a", 1);
        assertThat(drainTimes).containsExactly(Duration.ofSeconds(2));
        assertThat(one.calls()).containsExactly("start a", "stop a");
        assertThat(two.items()).containsExactly("a");
    }

    @Test
    void itemIsNotStartedAgainWhileItsStopCallStillBlocks() {
        options = options.stopTimeout(Duration.ofSeconds(2));
        join(1, one);
        put("a", 1);
        one.onStop = _ -> {
            put("a", 1);
            advanceMillis(5000);
            return CompletableFuture.completedFuture(null);
        };
        cluster.await(group(1).remove("a"));
        advanceMillis(1100);
        assertThat(one.calls()).containsExactly("start a", "stop a", "start a");
        assertThat(ledger.hold("a").isValid()).isTrue();
    }

    @Test
    void itemThatReturnsToAWorkerWhoseStartStillBlocksGoesToAnotherWorker() {
        options = options.stopTimeout(Duration.ofSeconds(2));
        join(1, one);
        join(2, two);
        List<String> meanwhile = new ArrayList<>();
        one.onStart = (_, _) -> {
            one.onStart = (_, _) -> {};
            cluster.await(group(1).remove("a"));
            put("a", 1);
            advanceMillis(3500);
            meanwhile.addAll(two.items());
        };
        put("a", 1);
        assertThat(meanwhile).containsExactly("a");
        assertThat(one.calls()).containsExactly("start a", "stop a");
    }
}
