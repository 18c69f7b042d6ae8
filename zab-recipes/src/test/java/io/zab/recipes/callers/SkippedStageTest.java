package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The JDK skips a stage that has timed out or was cancelled. A request is withdrawn for that only before it completes. */
@SuppressWarnings("FutureReturnValueIgnored")
class SkippedStageTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration AFTER_THE_GRACE = Duration.ofSeconds(6);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Queue<Runnable> busyPool = new ArrayDeque<>();
    private final List<Object> received = new ArrayList<>();

    /** Does what {@code orTimeout} does when its time has passed. */
    private static void timeOut(CompletableFuture<?> future) {
        future.completeExceptionally(new TimeoutException());
    }

    private Hold take(String name) {
        return cluster.await(cluster.zab(1).lock(name).acquire());
    }

    private CompletableFuture<Hold> request(String name) {
        return cluster.zab(2).lock(name).acquire();
    }

    private boolean isHeld(String name) {
        return !cluster.await(cluster.zab(3).lock(name).holders()).isEmpty();
    }

    @Test
    void holdOfATimedOutStageIsReleased() {
        Hold holder = take("a");
        CompletableFuture<Hold> request = request("a");
        timeOut(request.orTimeout(1, TimeUnit.HOURS).thenAccept(received::add));

        holder.close();
        cluster.advance(AFTER_THE_GRACE);

        assertThat(isHeld("a")).isFalse();
        assertThat(request).isCancelled();
    }

    @Test
    void permitsAndLeadershipOfCancelledStagesAreReleased() {
        cluster.zab(2).semaphore("s", 2).acquire(2).thenAccept(received::add).cancel(false);
        cluster.zab(2).election("e").campaign().thenAccept(received::add).cancel(false);

        assertThat(cluster.await(cluster.zab(3).semaphore("s", 2).acquire(1)).isValid())
                .isTrue();
        assertThat(cluster.await(cluster.zab(3).election("e").campaign()).isValid())
                .isTrue();
        assertThat(received).isEmpty();
    }

    @Test
    void messagesOfTimedOutStagesReturnWithoutLosingAnAttempt() {
        WorkQueue<String> queue = cluster.zab(1).queue("q", Codec.strings(), QueueOptions.defaults());
        timeOut(queue.take(LONG, LONG).thenAccept(received::add));
        cluster.await(queue.offer("m"));
        cluster.advance(AFTER_THE_GRACE);

        assertThat(cluster.await(queue.take(LONG, Duration.ZERO)))
                .map(Delivery::attempt)
                .hasValue(1);
    }

    @Test
    void messageIsKeptIfItsStageTimesOutAfterTheGrant() {
        WorkQueue<String> queue = cluster.zab(1).queue("q", Codec.strings(), QueueOptions.defaults());
        var queued = queue.take(LONG, LONG).thenAcceptAsync(received::add, busyPool::add);
        cluster.await(queue.offer("m"));
        cluster.advance(AFTER_THE_GRACE);
        assertThat(busyPool).hasSize(1);

        timeOut(queued);
        cluster.advance(AFTER_THE_GRACE);

        assertThat(cluster.await(queue.take(LONG, Duration.ZERO))).isEmpty();
    }

    @Test
    void messageReturnsIfItsStageTimesOutWhileItIsDecoded() {
        List<CompletableFuture<?>> stages = new ArrayList<>();
        Codec<String> slow = Codec.of(Codec.strings()::encode, bytes -> {
            stages.forEach(SkippedStageTest::timeOut);
            return Codec.strings().decode(bytes);
        });
        WorkQueue<String> queue = cluster.zab(1).queue("q", slow, QueueOptions.defaults());
        cluster.await(queue.offer("m"));

        stages.add(queue.take(LONG, LONG).thenAccept(received::add));
        cluster.advance(AFTER_THE_GRACE);

        assertThat(received).isEmpty();
        assertThat(cluster.await(queue.take(LONG, Duration.ZERO)))
                .map(Delivery::attempt)
                .hasValue(1);
    }

    @Test
    void holdThatAnyOfHasReadFromACompleteFutureIsKept() {
        CompletableFuture<Hold> request = request("a");
        CompletableFuture<Void> both = request.runAfterBoth(new CompletableFuture<>(), () -> {});
        cluster.advance(AFTER_THE_GRACE);
        timeOut(both);

        Hold hold = (Hold)
                CompletableFuture.anyOf(request, new CompletableFuture<>()).getNow(null);
        cluster.advance(AFTER_THE_GRACE);

        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void slowerLockOfAnEitherStageStaysRequested() {
        Hold holder = take("b");
        CompletableFuture<Hold> slower = request("b");
        cluster.await(request("a").applyToEither(slower, hold -> hold));
        request("b").thenAccept(Hold::close);

        holder.close();
        cluster.advance(AFTER_THE_GRACE);

        assertThat(cluster.await(slower).isValid()).isTrue();
    }

    @Test
    void holdIsKeptIfItsStageTimesOutInThePoolsQueue() {
        CompletableFuture<Hold> request = request("a");
        CompletableFuture<Void> stage = request.thenAcceptAsync(received::add, busyPool::add);
        cluster.advance(AFTER_THE_GRACE);
        assertThat(isHeld("a")).isTrue();

        timeOut(stage);
        cluster.advance(AFTER_THE_GRACE);

        assertThat(isHeld("a")).isTrue();
        assertThat(request.join().isValid()).isTrue();
    }

    @Test
    void secondLockOfAComposedChainIsReleased() {
        Hold holder = take("b");
        CompletableFuture<Void> chain =
                request("a").thenCompose(_ -> request("b")).thenAccept(received::add);
        cluster.run();
        timeOut(chain);

        holder.close();
        cluster.advance(AFTER_THE_GRACE);

        assertThat(List.of(isHeld("a"), isHeld("b"))).containsExactly(true, false);
    }

    @Test
    void timedOutCombinationKeepsItsGrantedLockAndWithdrawsTheOther() {
        Hold holder = take("b");
        CompletableFuture<Boolean> both = request("a").thenCombine(request("b"), (a, _) -> received.add(a));
        cluster.run();
        timeOut(both);

        holder.close();
        cluster.advance(AFTER_THE_GRACE);

        assertThat(List.of(isHeld("a"), isHeld("b"))).containsExactly(true, false);
    }

    @Test
    void callerThatRetriesDoesNotQueueBehindItsTimedOutChains() {
        Hold holder = take("a");
        for (int i = 0; i < 20; i++) {
            timeOut(request("a").exceptionally(_ -> null).thenAccept(received::add));
        }
        CompletableFuture<Hold> latest = request("a");
        holder.close();

        assertThat(cluster.advanceUntil(latest)).isLessThan(Duration.ofMillis(500));
    }

    @Test
    void holdThatPassedIntoAFutureOfTheJdkIsKept() {
        CompletableFuture<Hold> request = request("a");
        CompletableFuture<Object> any = CompletableFuture.anyOf(request, new CompletableFuture<>());
        timeOut(request.thenAccept(received::add));

        cluster.advance(AFTER_THE_GRACE);

        assertThat(((Hold) any.join()).isValid()).isTrue();
    }

    @Test
    void generatedChainsKeepAHoldExactlyIfAStageWaitsForTheGrant() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            String name = "lock" + seed;
            received.clear();
            Hold holder = take(name);
            List<CompletableFuture<Hold>> carriers = new ArrayList<>(List.of(request(name)));
            List<CompletableFuture<?>> ends = new ArrayList<>();
            for (int chains = 1 + random.nextInt(3); chains > 0; chains--) {
                CompletableFuture<Hold> source = carriers.get(random.nextInt(carriers.size()));
                for (int relays = random.nextInt(3); relays > 0; relays--) {
                    source = relay(source, random);
                    carriers.add(source);
                }
                ends.add(consume(source, random));
            }
            Runnable endSome =
                    () -> ends.stream().filter(_ -> random.nextBoolean()).forEach(end -> {
                        switch (random.nextInt(3)) {
                            case 0 -> timeOut(end);
                            case 1 -> end.cancel(true);
                            default -> end.complete(null);
                        }
                    });

            endSome.run();
            boolean wanted = !ends.stream().allMatch(CompletableFuture::isDone);
            holder.close();
            cluster.advance(Duration.ofMillis(100));
            endSome.run();
            while (!busyPool.isEmpty()) {
                busyPool.remove().run();
            }
            if (random.nextInt(8) == 0) {
                carriers.get(random.nextInt(carriers.size())).thenAccept(received::add);
                wanted = true;
            }
            cluster.run();
            while (!busyPool.isEmpty()) {
                busyPool.remove().run();
            }
            // A combination whose other input never completes still waits.
            ends.forEach(SkippedStageTest::timeOut);
            cluster.advance(AFTER_THE_GRACE);

            assertThat(isHeld(name))
                    .as("seed %d", seed)
                    .isEqualTo(wanted || received.stream().anyMatch(Hold.class::isInstance));
            assertThat(carriers.get(0).isCancelled()).as("seed %d", seed).isNotEqualTo(isHeld(name));
        }
    }

    private CompletableFuture<Hold> relay(CompletableFuture<Hold> source, Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> source.copy();
            case 1 -> source.exceptionally(_ -> null);
            case 2 -> source.exceptionallyAsync(_ -> null, busyPool::add);
            default -> source.exceptionallyCompose(CompletableFuture::failedFuture);
        };
    }

    private CompletableFuture<?> consume(CompletableFuture<Hold> source, Random random) {
        Function<Hold, Boolean> receive = received::add;
        CompletableFuture<Hold> never = new CompletableFuture<>();
        return switch (random.nextInt(12)) {
            case 0 -> source.thenAccept(received::add);
            case 1 -> source.thenAcceptAsync(received::add, busyPool::add);
            case 2 -> source.thenApplyAsync(receive, busyPool::add);
            case 3 -> source.handleAsync((hold, _) -> received.add(hold), busyPool::add);
            case 4 -> source.whenComplete((hold, _) -> received.add(hold));
            case 5 -> source.thenComposeAsync(receive.andThen(CompletableFuture::completedFuture), busyPool::add);
            case 6 -> source.thenCombine(never, (hold, _) -> received.add(hold));
            case 7 ->
                source.thenAcceptBothAsync(
                        CompletableFuture.completedFuture(1), (hold, _) -> received.add(hold), busyPool::add);
            case 8 -> source.applyToEitherAsync(never, receive, busyPool::add);
            case 9 -> source.thenRunAsync(() -> received.add(source.join()), busyPool::add);
            case 10 -> source.thenApply(receive).thenRun(() -> {});
            default -> {
                CompletableFuture<Void> either = source.acceptEither(never, received::add);
                timeOut(never);
                yield either;
            }
        };
    }
}
