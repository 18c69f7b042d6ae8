package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.recipes.lock.FencedLock;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the asynchronous examples of the page on locks with 16 contenders, whose timeouts are near their waiting time. */
@Tag("integration")
@Timeout(120)
@ZabCluster(nodes = 1)
class AsyncLocksPageTest {
    private final AtomicInteger working = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();

    private CompletableFuture<String> charge(long token) {
        return chargeReactively(token).toFuture();
    }

    private Mono<String> chargeReactively(long token) {
        return Mono.fromRunnable(() -> overlaps.addAndGet(working.getAndIncrement()))
                .then(Mono.delay(Duration.ofMillis(5)))
                .map(_ -> "receipt " + token + working.decrementAndGet());
    }

    private CompletableFuture<String> withFutures(FencedLock billing, long millis) {
        CompletableFuture<String> receipt = billing.withHold(hold -> charge(hold.token()));
        return receipt.orTimeout(millis, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<String> nested(FencedLock account, FencedLock billing, long millis) {
        CompletableFuture<String> receipt = account.withHold(_ -> billing.withHold(hold -> charge(hold.token())));
        return receipt.orTimeout(millis, TimeUnit.MILLISECONDS);
    }

    private Mono<String> withReactor(FencedLock billing, Duration timeout) {
        Mono<String> receipt = Mono.fromFuture(
                () -> billing.withHold(hold -> chargeReactively(hold.token()).toFuture()));
        return receipt.timeout(timeout);
    }

    @Test
    void timeoutsOfFuturesLeaveTheLockFree(TestCluster<Coordination> cluster) throws Exception {
        FencedLock lock = cluster.get(1).lock("billing");
        contend(lock, millis -> Mono.fromFuture(withFutures(lock, millis)));
    }

    @Test
    void timeoutsOfReactorLeaveTheLockFree(TestCluster<Coordination> cluster) throws Exception {
        FencedLock lock = cluster.get(1).lock("billing");
        contend(lock, millis -> withReactor(lock, Duration.ofMillis(millis)));
    }

    @Test
    void timeoutsOfNestedCallsKeepTheOuterLockUntilTheWorkEnds(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        FencedLock account = zab.lock("account");
        // The inner locks differ, so only the outer one keeps the contenders apart.
        contend(account, millis -> Mono.fromFuture(nested(account, zab.lock("billing" + millis), millis)));
    }

    private void contend(FencedLock lock, Function<Integer, Mono<String>> call) throws InterruptedException {
        lock.acquireBlocking().close();

        Flux.range(0, 16 * 40)
                .flatMap(
                        _ -> call.apply(ThreadLocalRandom.current().nextInt(40, 110))
                                .onErrorComplete(),
                        16)
                .blockLast();

        assertThat(lock.tryAcquireBlocking(Duration.ofSeconds(30))).isPresent();
        assertThat(overlaps).hasValue(0);
    }
}
