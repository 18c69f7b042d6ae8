package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.OnDiskStateMachine;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.FileLedger.Deposit;
import io.zab.testkit.FileLedger.Variant;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which mistakes the test cluster and the simulator find in an on-disk state machine. */
class OnDiskChecksTest {
    private static final Codec<Deposit> CODEC = Codec.records(Deposit.class);

    private final FileLedger.Usage usage = new FileLedger.Usage();

    @AfterEach
    void nothingLeaks() {
        assertThat(usage.databases).hasValue(0);
        assertThat(usage.views).hasValue(0);
        assertThat(usage.folders)
                .allSatisfy(folder -> assertThat(folder.getParent()).doesNotExist());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(Variant.BOOKMARK_AFTER_COMMIT, "bookmark is outside the transaction"),
                Arguments.of(Variant.BOOKMARK_IN_SECOND_TRANSACTION, "the changes without the bookmark"),
                Arguments.of(Variant.BOOKMARK_IN_FIRST_TRANSACTION, "the bookmark without the changes"),
                Arguments.of(Variant.BOOKMARK_IN_OWN_FILE, "the bookmark is in the file bookmark"),
                Arguments.of(Variant.AUTO_COMMIT, "Turn auto-commit off"),
                Arguments.of(Variant.CLOSE_COMMITS, "close must roll back"),
                Arguments.of(Variant.LIVE_VIEW, "The view reads live data. snapshot()"),
                Arguments.of(Variant.LIVE_DIGEST, "The view reads live data. replicaDigest()"),
                Arguments.of(Variant.LIVE_CONTENTS, "The view reads live data. replicaContents()"),
                Arguments.of(Variant.FILES_WITHOUT_CONTENTS, "override replicaContents()"),
                Arguments.of(Variant.CACHE_NOT_LOADED, "open must rebuild every cache"),
                Arguments.of(Variant.CACHE_NOT_CLEARED, "open must rebuild every cache"));
    }

    private Mount<Deposit, Long, FileLedger> mount(Variant variant, ZabNodeBuilder builder) {
        var mount = Mount.of(1, "ledger", 1, CODEC, new FileLedger(variant, usage));
        builder.mount(mount);
        return mount;
    }

    private TestCluster<Mount<Deposit, Long, FileLedger>> start(int size, Variant variant) {
        return TestCluster.start(size, builder -> mount(variant, builder));
    }

    private static void deposit(TestCluster<Mount<Deposit, Long, FileLedger>> cluster) {
        for (int i = 1; i <= 6; i++) {
            cluster.get(cluster.awaitLeader()).propose(new Deposit(i % 4, i)).join();
        }
    }

    private Simulation<?> simulation(Variant variant) {
        return typed(variant).build();
    }

    private TypedSimulationBuilder<Deposit, FileLedger> typed(Variant variant) {
        return Simulation.typed(CODEC, () -> new FileLedger(variant, usage))
                .commands(random -> new Deposit(random.nextInt(5), 1 + random.nextInt(100)))
                .options(run -> run.peers(3).steps(1500).shrinkFor(Duration.ZERO));
    }

    @ParameterizedTest
    @EnumSource(names = "CORRECT.*", mode = EnumSource.Mode.MATCH_ALL)
    void correctStateMachinePassesTheClustersAssertions(Variant variant) {
        try (var cluster = start(2, variant)) {
            deposit(cluster);

            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
            cluster.assertStateSurvivesCrash();

            assertThat(usage.databases).hasValue(2);
        }
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void clusterNamesTheMistake(Variant variant, String message) {
        try (var cluster = start(1, variant)) {
            deposit(cluster);

            assertThatThrownBy(() -> {
                        cluster.assertStateSurvivesRestore();
                        cluster.assertStateSurvivesCrash();
                    })
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("\"ledger\"", message);
        }
    }

    @Test
    void crashCheckRefusesToPassWithoutAChangeOrADatabase() {
        try (var unchanged = start(1, Variant.CORRECT);
                var onHeap = TestCluster.start(
                        1,
                        (ZabNodeBuilder builder) -> builder.mount(Mount.of(
                                1,
                                "table",
                                1,
                                Codec.records(TypedSimulationTest.Put.class),
                                new TypedSimulationTest.Table(TypedSimulationTest.Bug.NONE))))) {
            assertThatThrownBy(unchanged::assertStateSurvivesCrash).hasMessageContaining("Propose some first");
            assertThatThrownBy(onHeap::assertStateSurvivesCrash).hasMessageContaining("implements OnDiskState");
        }
    }

    @Test
    void databaseSurvivesARestartALostDiskAndABackup(@TempDir Path folder) {
        AtomicBoolean wipe = new AtomicBoolean();
        Path backup = folder.resolve("backup");
        try (var cluster = TestCluster.start(3, (ZabNodeBuilder builder) -> {
            if (wipe.getAndSet(false)) {
                builder.storage(Storage.directory(folder.resolve("new"))).diskReserve(0);
            }
            return mount(Variant.CORRECT, builder);
        })) {
            deposit(cluster);
            cluster.awaitConverged();
            cluster.ids()
                    .forEach(id -> cluster.node(id)
                            .admin()
                            .takeSnapshot(Duration.ofSeconds(30))
                            .join());
            cluster.restart(1);
            cluster.awaitReady(1);
            wipe.set(true);
            cluster.restart(2);
            cluster.awaitReady(2);
            deposit(cluster);
            cluster.assertReplicasAgree();
            cluster.node(3).admin().backup(backup, Duration.ofSeconds(30)).join();
            deposit(cluster);

            cluster.restore(backup);

            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesCrash();
            assertThat(cluster.get(2).read(FileLedger::storedTotal).join()).isEqualTo(42);
        }
        usage.folders.removeIf(each -> each.startsWith(folder));
    }

    @ParameterizedTest
    @EnumSource(names = "CORRECT.*", mode = EnumSource.Mode.MATCH_ALL)
    @Tag("integration")
    void correctStateMachinePassesTheSimulation(Variant variant) {
        SimulationReport report = typed(variant)
                .checkEach(ledger -> assertThat(ledger.storedTotal()).isEqualTo(ledger.cachedTotal()))
                .options(run -> run.threads(2))
                .build()
                .run(3);

        assertThat(report.transactions()).isPositive();
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    @Tag("integration")
    void simulationNamesTheMistake(Variant variant, String message) {
        Simulation<?> simulation = simulation(variant);

        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(10));

        assertThat(failure.broken()).contains(message);
        assertThatThrownBy(() -> simulation.replay(failure.replay())).hasMessageStartingWith(failure.broken());
    }

    private record Untyped(FileLedger ledger) implements OnDiskStateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[] {
                ledger.apply(new Deposit(1, transaction.payload().get()), transaction)
                        .byteValue()
            };
        }

        @Override
        public Snapshot snapshot() {
            return ledger.snapshot();
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            ledger.restore(in);
        }

        @Override
        public byte[] open(Path folder) throws IOException {
            return ledger.open(folder);
        }

        @Override
        public void commit(byte[] bookmark) throws IOException {
            ledger.commit(bookmark);
        }

        @Override
        public void sync() {}

        @Override
        public void close() {
            ledger.close();
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.ofSnapshot();
        }
    }

    private Simulation<Untyped> untyped(Variant variant) {
        return Simulation.builder()
                .stateMachine(() -> new Untyped(new FileLedger(variant, usage)))
                .requests(random -> new byte[] {(byte) random.nextInt(1, 100)})
                .steps(1500)
                .shrinkFor(Duration.ofMillis(200))
                .build();
    }

    @Test
    @Tag("integration")
    void simulationTakesAnUntypedStateMachine() {
        assertThat(untyped(Variant.CORRECT).run(2).transactions()).isPositive();
        assertThatThrownBy(() -> untyped(Variant.AUTO_COMMIT).run(5)).hasMessageContaining("auto-commit");
    }
}
