package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.Replicated;
import io.zab.Since;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.ZabException;
import io.zab.testkit.Layouts;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rolls releases of an application out and back, node by node. */
@Tag("integration")
@Timeout(180)
class RecordReleasesTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    interface Bank {
        /** Returns the amount that it has added. */
        long deposit();

        long balance();
    }

    record First(Map<String, Account> accounts, Map<String, Account> closed) implements Bank {
        enum Kind {
            PRIVATE
        }

        record Account(long balance, Kind kind) {}

        @Override
        public long deposit() {
            accounts.put("a", new Account(balance() + 100, Kind.PRIVATE));
            return 100;
        }

        @Override
        public long balance() {
            return accounts.containsKey("a") ? accounts.get("a").balance() : 0;
        }
    }

    /** It charges a fee, sorts a map, and adds a map, a component and a constant. */
    record Second(
            NavigableMap<String, Account> accounts,
            Map<String, Account> closed,
            @Since(2) Map<String, Long> limits) implements Bank {
        enum Kind {
            PRIVATE,
            BUSINESS
        }

        record Account(long balance, Kind kind, @Since(2) List<String> notes) {}

        @Override
        public long deposit() {
            long amount = limits.getOrDefault("a", 99L);
            List<String> notes = accounts.containsKey("a") ? accounts.get("a").notes() : List.of();
            accounts.put("a", new Account(balance() + amount, Kind.PRIVATE, notes));
            return amount;
        }

        @Override
        public long balance() {
            return accounts.containsKey("a") ? accounts.get("a").balance() : 0;
        }
    }

    record Swapped(Map<String, First.Account> closed, Map<String, First.Account> accounts) {}

    @TempDir
    Path temp;

    private final Map<Integer, Class<? extends Record>> releases = new ConcurrentHashMap<>();
    private final Map<Integer, Replicated<?>> records = new ConcurrentHashMap<>();

    private TestCluster<?> start() {
        return TestCluster.start(3, (id, builder) -> {
            Replicated<?> record = Replicated.of(1, "bank", releases.getOrDefault(id, First.class));
            builder.mount(record.mount());
            records.put(id, record);
            return record;
        });
    }

    private void deploy(TestCluster<?> cluster, int id, Class<? extends Record> release) {
        cluster.stop(id);
        releases.put(id, release);
        cluster.start(id);
        cluster.await(() -> cluster.node(id).status().ready());
    }

    @SuppressWarnings("unchecked")
    private <S extends Record> Replicated<S> on(int id, Class<S> release) {
        assertThat(records.get(id).type()).isEqualTo(release);
        return (Replicated<S>) records.get(id);
    }

    private long deposit(int id) {
        return records.get(id).update(bank -> ((Bank) bank).deposit()).join();
    }

    private long balance(int id) {
        return ((Bank) records.get(id).read().join()).balance();
    }

    @Test
    void releaseRollsOutUnderLoadAndKeepsTheStoredBalances() throws Exception {
        try (var cluster = start()) {
            AtomicBoolean stop = new AtomicBoolean();
            AtomicLong acknowledged = new AtomicLong();
            AtomicLong unknown = new AtomicLong();
            List<FutureTask<Void>> callers = new ArrayList<>();
            for (int id : cluster.ids()) {
                callers.add(new FutureTask<>(
                        () -> {
                            while (!stop.get()) {
                                try {
                                    acknowledged.addAndGet(deposit(id));
                                } catch (CompletionException e) {
                                    assertThat(e.getCause())
                                            .isInstanceOfAny(NotAppliedException.class, OutcomeUnknownException.class);
                                    unknown.addAndGet(e.getCause() instanceof OutcomeUnknownException ? 100 : 0);
                                } catch (IllegalStateException _) {
                                    Thread.yield();
                                }
                            }
                        },
                        null));
                Thread.ofPlatform().daemon().start(callers.getLast());
            }
            try {
                for (int id : cluster.ids()) {
                    long before = acknowledged.get();
                    cluster.await(() -> acknowledged.get() > before + 2000);
                    deploy(cluster, id, Second.class);
                }
                on(1, Second.class)
                        .execute(bank -> bank.accounts().get("a").notes().add("upgraded"))
                        .join();
            } finally {
                stop.set(true);
            }
            for (FutureTask<Void> caller : callers) {
                caller.get();
            }

            assertThat(balance(2)).isBetween(acknowledged.get(), acknowledged.get() + unknown.get());
            assertThat(on(3, Second.class).read().join().accounts().get("a").notes())
                    .containsExactly("upgraded");
            cluster.assertReplicasAgree();
        }
    }

    @Test
    void writeOfSomethingNewWaitsForItsVersionAndHoldsNoOtherBack() {
        try (var cluster = start()) {
            deposit(1);
            deploy(cluster, 1, Second.class);
            Replicated<Second> upgraded = on(1, Second.class);

            CompletableFuture<Void> newMap =
                    upgraded.execute(bank -> bank.limits().put("a", 5L));
            CompletableFuture<Void> newComponent =
                    upgraded.execute(bank -> bank.accounts().get("a").notes().add("new"), Duration.ofSeconds(3));

            assertThat(deposit(1)).isEqualTo(99);
            assertThat(failureOf(newComponent))
                    .isInstanceOf(DeadlinePassedException.class)
                    .hasMessageContaining("needs version 2");
            assertThat(newMap).isNotDone();
            var comparison = cluster.node(1).admin().compareReplicas(WAIT).join();
            assertThat(comparison.checked()).hasSize(3);
            assertThat(comparison.differences()).isEmpty();
            deploy(cluster, 2, Second.class);
            deploy(cluster, 3, Second.class);
            newMap.join();
            assertThat(deposit(3)).isEqualTo(5);
        }
    }

    @Test
    void releaseRollsBackBeforeItsActivation() {
        try (var cluster = start()) {
            deploy(cluster, 1, Second.class);
            deploy(cluster, 2, Second.class);
            deposit(1);
            cluster.node(1).admin().takeSnapshot(WAIT).join();
            deposit(2);

            deploy(cluster, 1, First.class);
            deploy(cluster, 2, First.class);

            assertThat(deposit(1)).isEqualTo(100);
            assertThat(cluster.ids()).map(this::balance).containsOnly(298L);
            cluster.assertReplicasAgree();
        }
    }

    @Test
    void newConstantFailsOnlyItsReaderOnAnOlderNode() {
        try (var cluster = start()) {
            deploy(cluster, 1, Second.class);
            on(1, Second.class)
                    .execute(bank -> bank.accounts().put("b", new Second.Account(1, Second.Kind.BUSINESS, List.of())))
                    .join();

            assertThat(failureOf(
                            on(2, First.class).update(bank -> bank.accounts().get("b"))))
                    .hasMessageContainingAll("First.accounts", "BUSINESS");
            assertThat(deposit(2)).isEqualTo(100);
            assertThat(on(3, First.class)
                            .update(bank -> bank.accounts().keySet().remove("b"))
                            .join())
                    .isTrue();
        }
    }

    @Test
    void swappedMapsAreRefusedFromTheLogAndFromABackup() {
        try (var cluster = start()) {
            deposit(1);
            Path backup = temp.resolve("backup");
            cluster.node(1).admin().backup(backup, WAIT).join();

            assertThatThrownBy(() -> deploy(cluster, 3, Swapped.class))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("Swapped.accounts moved");
            assertThatThrownBy(() -> Backups.load(
                            backup, Replicated.of(1, "bank", Swapped.class).mount()))
                    .hasMessageContaining("Swapped.accounts moved");
        }
    }

    @Test
    void loadOfANewerReleasesDataNamesBothVersions() {
        Path backup = temp.resolve("backup");
        Path directory = temp.resolve("node");
        try (var cluster = TestCluster.start(1, (_, builder) -> {
            var bank = Replicated.of(1, "bank", Second.class);
            builder.storage(Storage.directory(directory)).mount(bank.mount());
            return bank;
        })) {
            cluster.get(1).update(Second::deposit).join();
            cluster.node(1).admin().backup(backup, WAIT).join();
        }

        for (Path source : List.of(backup, directory)) {
            assertThatThrownBy(() -> Backups.load(
                            source, Replicated.of(1, "bank", First.class).mount()))
                    .isInstanceOf(ZabException.class)
                    .hasMessage(
                            "Cannot read " + source + ": it has version 2 of mount 1 (\"bank\"), but the given mount"
                                    + " has only version 1. Load it with the release that wrote it, or a later one");
        }
    }

    record Unmarked(
            Map<String, First.Account> accounts,
            Map<String, First.Account> closed,
            Map<String, Optional<Long>> limits) {}

    record Marked(
            NavigableMap<String, First.Account> accounts,
            Map<String, First.Account> closed,
            @Since(2) Map<String, Long> limits) {}

    @Test
    void layoutFileAcceptsOnlyMarkedAdditions() {
        Path file = temp.resolve("bank.layout");
        assertThatThrownBy(() -> Layouts.assertCompatible(Replicated.of(1, "bank", First.class), file))
                .hasMessageContaining("has been written");

        assertThatThrownBy(() -> Layouts.assertCompatible(Replicated.of(1, "bank", Unmarked.class), file))
                .hasMessageContaining("Unmarked.limits was added without @Since");
        Layouts.assertCompatible(Replicated.of(1, "bank", Marked.class), file);
    }
}
