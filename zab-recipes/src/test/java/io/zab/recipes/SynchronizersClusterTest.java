package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counters, latches and barriers under concurrent calls from three real nodes. */
@Timeout(120)
class SynchronizersClusterTest {
    private static final Duration LONG = Duration.ofHours(1);

    private static TestCluster<Coordination> cluster;

    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.start(3, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(LONG));
            builder.mount(zab.mount());
            return zab;
        });
    }

    @AfterAll
    static void closeCluster() {
        cluster.close();
    }

    /** Makes the calls on the nodes in turn, without waiting for any. */
    private static <T> List<CompletableFuture<T>> call(int times, Function<Coordination, CompletableFuture<T>> call) {
        return IntStream.range(0, times)
                .mapToObj(number -> call.apply(cluster.get(1 + number % 3)))
                .toList();
    }

    private static <T> List<T> results(List<CompletableFuture<T>> futures) {
        cluster.await("all results", () -> futures.stream().allMatch(CompletableFuture::isDone));
        return futures.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void concurrentAddsEachGetTheirOwnValue() {
        assertThat(results(call(150, zab -> zab.counter("ids").addAndGet(1))))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 150).boxed().toList());
        assertThat(results(call(3, zab -> zab.counter("ids").get()))).containsOnly(150L);
    }

    @Test
    void exactlyOneConcurrentCompareAndSetSucceeds() {
        assertThat(results(call(30, zab -> zab.counter("flag").compareAndSet(0, 1))))
                .containsOnlyOnce(true);
    }

    @Test
    void latchReleasesTheWaitersOfAllNodes() {
        List<CompletableFuture<Boolean>> waits =
                call(6, zab -> zab.latch("ready", 2).await(LONG));
        results(call(3, zab -> zab.latch("ready", 2).countDown("same")));
        assertThat(results(call(3, zab -> zab.latch("ready", 2).remaining()))).containsOnly(1);
        assertThat(waits).noneMatch(CompletableFuture::isDone);
        results(call(1, zab -> zab.latch("ready", 2).countDown("other")));
        assertThat(results(waits)).containsOnly(true);
    }

    @Test
    void concurrentArrivalsPassInGroupsOfExactlyTheParties() {
        Map<Long, Long> partiesByGeneration = results(
                        call(60, zab -> zab.barrier("round", 4).arrive(LONG)))
                .stream()
                .collect(Collectors.groupingBy(OptionalLong::orElseThrow, Collectors.counting()));
        assertThat(partiesByGeneration.values()).hasSize(15).containsOnly(4L);
    }
}
