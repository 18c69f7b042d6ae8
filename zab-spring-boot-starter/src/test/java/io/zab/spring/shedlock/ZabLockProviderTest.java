package io.zab.spring.shedlock;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.OutcomeUnknownException;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.ConfigStore;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ZabLockProviderTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Zab zab = Zab.inMemory();

    @AfterEach
    void close() {
        zab.close();
    }

    @Test
    @Tag("integration")
    void lockOutlivesTheNodeOfItsHolder() throws Exception {
        InMemoryNetwork network = new InMemoryNetwork();
        try (Zab holder = member(network, 1);
                Zab other = member(network, 2);
                Zab third = member(network, 3)) {
            lock(holder, "finished", HOUR, HOUR).orElseThrow().unlock();
            assertThat(lock(holder, "running", HOUR, ZERO)).isPresent();
            lock(holder, "free", HOUR, ZERO).orElseThrow().unlock();

            holder.close();

            assertThat(lock(other, "finished", HOUR, ZERO)).isEmpty();
            assertThat(lock(other, "running", HOUR, ZERO)).isEmpty();
            assertThat(lock(third, "free", HOUR, ZERO)).isPresent();
        }
    }

    @Test
    void lateUnlockLeavesTheNextOwnersLockAlone() throws Exception {
        List<SimpleLock> expired = new ArrayList<>();
        await(
                "the lock is granted",
                () -> lock(zab, "report", Duration.ofMillis(1), ZERO)
                        .map(expired::add)
                        .isPresent());
        await("the lock has expired", () -> lock(zab, "report", HOUR, ZERO).isPresent());

        expired.get(0).unlock();

        assertThat(lock(zab, "report", HOUR, ZERO)).isEmpty();
    }

    @Test
    void interruptedThreadStillUnlocks() {
        SimpleLock lock = lock(zab, "report", HOUR, ZERO).orElseThrow();

        Thread.currentThread().interrupt();
        lock.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock(zab, "report", HOUR, ZERO)).isPresent();
    }

    @Test
    void instanceWhoseClockIsAheadDoesNotTakeAHeldLock() {
        assertThat(lock(zab, "report", HOUR, ZERO)).isPresent();
        LockConfiguration tomorrow =
                new LockConfiguration(Instant.now().plus(Duration.ofDays(1)), "report", HOUR, ZERO);

        assertThat(new ZabLockProvider(zab.coordination()).lock(tomorrow)).isEmpty();
    }

    @Test
    void writeWithAnUnknownOutcomeIsRenewedAsTheCallersOwn() {
        List<Long> lost = new ArrayList<>();
        AtomicBoolean loseNext = new AtomicBoolean(true);
        LockTable table = tableWhoseWritesAnswer(applied -> {
            if (!loseNext.getAndSet(false)) {
                return CompletableFuture.completedFuture(applied);
            }
            lost.add(revision());
            return CompletableFuture.failedFuture(new OutcomeUnknownException("The leader was lost"));
        });
        UUID owner = UUID.randomUUID();

        assertThat(table.acquire("report", owner, HOUR)).isTrue();
        assertThat(revision()).isGreaterThan(lost.get(0));
        loseNext.set(true);
        assertThat(table.extend("report", owner, UUID.randomUUID(), HOUR)).isTrue();
        assertThat(revision()).isGreaterThan(lost.get(1));
        assertThat(table.acquire("report", UUID.randomUUID(), HOUR)).isFalse();
    }

    @Test
    @Tag("integration")
    void lockThatExpiresBeforeTheAnswerComesIsNotGranted() {
        Duration second = Duration.ofSeconds(1);
        LockTable slow = tableWhoseWritesAnswer(
                applied -> new CompletableFuture<>().completeOnTimeout(applied, 1, TimeUnit.SECONDS));
        UUID owner = UUID.randomUUID();

        assertThat(slow.acquire("other", owner, second)).isFalse();
        assertThat(new LockTable(zab.config()).acquire("report", owner, HOUR)).isTrue();
        assertThat(slow.extend("report", owner, UUID.randomUUID(), second)).isFalse();
    }

    @Test
    void expiredLockIsTakenEvenIfItsKeyIsDeletedMeanwhile() {
        new LockTable(zab.config()).acquire("report", UUID.randomUUID(), Duration.ZERO);
        LockTable table = new LockTable((ConfigStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ConfigStore.class}, (_, method, arguments) -> {
                    if (method.getName().equals("put")) {
                        zab.config().delete("shedlock/locks/report").join();
                    }
                    return method.invoke(zab.config(), arguments);
                }));

        assertThat(table.acquire("report", UUID.randomUUID(), HOUR)).isTrue();
    }

    private long revision() {
        return zab.config().get("shedlock/locks/report").join().orElseThrow().revision();
    }

    private LockTable tableWhoseWritesAnswer(Function<Object, CompletableFuture<Object>> answer) {
        return new LockTable((ConfigStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ConfigStore.class}, (_, method, arguments) -> {
                    CompletableFuture<?> result = (CompletableFuture<?>) method.invoke(zab.config(), arguments);
                    return method.getName().equals("compareAndSet") ? answer.apply(result.join()) : result;
                }));
    }

    @Test
    void failureNamesTheLockOrItsKey() {
        zab.config().put("shedlock/locks/report", new byte[] {1}).join();
        assertThatThrownBy(() -> lock(zab, "report", HOUR, ZERO))
                .isInstanceOf(LockException.class)
                .hasMessageContaining("shedlock/locks/report does not hold a lock");

        zab.close();
        assertThatThrownBy(() -> lock(zab, "other", HOUR, ZERO))
                .isInstanceOf(LockException.class)
                .hasMessageContaining("Cannot acquire the lock \"other\"");
    }

    private static Optional<SimpleLock> lock(Zab node, String name, Duration atMost, Duration atLeast) {
        return new ZabLockProvider(node.coordination())
                .lock(new LockConfiguration(Instant.now(), name, atMost, atLeast));
    }

    private static Zab member(InMemoryNetwork network, int id) {
        Coordination recipes = Coordination.create();
        return Zab.of(
                ZabNode.builder()
                        .id(id)
                        .peers("1=a:1,2=b:1,3=c:1")
                        .storage(Storage.inMemory())
                        .transport(network.transport(id))
                        .proposeTimeout(DEADLINE)
                        .mount(recipes.mount())
                        .start(),
                recipes);
    }
}
