package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.FailoverStep;
import io.zab.NodeListener;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RestoreClusterTest {
    @TempDir
    Path temp;

    private Path backUp(ZabNode node) {
        Path file = temp.resolve("backup");
        node.admin().backup(file, Duration.ofSeconds(30)).join();
        return file;
    }

    private static Zxid write(ZabNode node) {
        return node.propose(new byte[0]).join().zxid();
    }

    private static List<Path> temporaryDirectories(String cluster) throws IOException {
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.filter(file -> file.getFileName().toString().contains(cluster))
                    .toList();
        }
    }

    @Test
    @ZabCluster
    void restoredClusterLosesLaterWritesAndSurvivesTheLossOfTheRestoredNode(TestCluster<Sum> cluster) {
        cluster.get(1).add(5);
        Path file = backUp(cluster.node(2));
        cluster.get(1).add(100);

        cluster.restore(file);

        assertThat(cluster.voters()).containsExactly(1, 2, 3);
        assertThat(cluster.ids()).map(id -> cluster.get(id).total).containsOnly(5L);
        cluster.kill(1);
        assertThat(cluster.get(2).add(1)).isEqualTo(6);
        cluster.start(1);
        assertThat(cluster.get(1).add(1)).isEqualTo(7);
    }

    @Test
    @ZabCluster(observers = 1)
    void restoreKeepsTheCurrentMembersAndEndsAllFaults(TestCluster<Sum> cluster) {
        cluster.get(4).add(5);
        Path file = backUp(cluster.node(4));
        cluster.addSpares(1);
        cluster.changeVoters(VoterChange.create().add(5).remove(1));
        cluster.kill(2);
        cluster.pause(3);
        cluster.isolate(5);

        cluster.restore(file);

        assertThat(cluster.voters()).containsExactly(2, 3, 5);
        assertThat(cluster.ids()).map(id -> cluster.get(id).add(1)).containsExactly(6L, 7L, 8L, 9L, 10L);
    }

    @Test
    void repeatedRestoresRaiseTheEpochAndLeaveNoDirectory() throws IOException {
        String name = UUID.randomUUID().toString();
        try (TestCluster<?> cluster =
                TestCluster.start(1, builder -> builder.cluster(name).stateMachine(new Tally()))) {
            Path file = backUp(cluster.node(1));
            for (int i = 0; i < 2; i++) {
                Zxid before = write(cluster.node(1));

                cluster.restore(file);

                assertThat(write(cluster.node(1)).epoch()).isGreaterThan(before.epoch());
                assertThat(temporaryDirectories(name)).hasSize(1);
            }
        }
        assertThat(temporaryDirectories(name)).isEmpty();
    }

    @Test
    void salvagedBackupReplacesTheStorageOfTheSetupFunction() {
        Path data = temp.resolve("data");
        Path file = temp.resolve("salvaged");
        try (TestCluster<Sum> cluster = TestCluster.start(
                1, builder -> Sum.addTo(builder.storage(Storage.directory(data)).diskReserve(0)))) {
            cluster.get(1).add(5);
            cluster.kill(1);
            Backups.salvage(data, null, List.of(Sum.create().mount()), file);
            cluster.start(1);
            cluster.get(1).add(100);

            cluster.restore(file);

            assertThat(cluster.get(1).add(1)).isEqualTo(6);
            cluster.restart(1);
            assertThat(cluster.get(1).add(1)).isEqualTo(7);
        }
    }

    @Test
    @ZabCluster(nodes = 1)
    void unusableFileLeavesTheClusterRunning(TestCluster<Tally> cluster) throws IOException {
        ZabNode node = cluster.node(1);
        Path file = backUp(node);
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(intact, intact.length - 1));

        assertThatThrownBy(() -> cluster.restore(file))
                .isInstanceOf(ZabException.class)
                .hasMessageContaining("not a complete backup");
        assertThatThrownBy(() -> cluster.restore(temp.resolve("missing"))).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> cluster.restore(temp)).hasMessageContaining("no intact backup");
        assertThatNullPointerException().isThrownBy(() -> cluster.restore(null)).withMessage("backup");

        write(node);
        assertThat(cluster.get(1).count).hasValue(1);
    }

    @Test
    @ZabCluster(nodes = 1)
    void backupOfAnotherClusterNeedsItsMounts(TestCluster<Sum> source) {
        source.get(1).add(5);
        Path file = backUp(source.node(1));

        try (TestCluster<Sum> same = TestCluster.start(2, Sum::addTo);
                TestCluster<Tally> other = TestCluster.start(1, Tally::new)) {
            same.restore(file);
            assertThat(same.get(2).add(1)).isEqualTo(6);
            assertThatThrownBy(() -> other.restore(file))
                    .isInstanceOf(ZabException.class)
                    .hasMessageContaining("\"sum\"");
        }
    }

    @Test
    @ZabCluster(nodes = 1)
    void restoreAfterAFailedOneRecoversAllVoters(TestCluster<Tally> source) throws IOException {
        Path tally = Files.move(backUp(source.node(1)), temp.resolve("tally"));
        try (TestCluster<?> cluster = TestCluster.start(3, Wide::new)) {
            Path own = backUp(cluster.node(1));
            assertThatThrownBy(() -> cluster.restore(tally)).isInstanceOf(ZabException.class);

            cluster.restore(own);

            assertThat(cluster.voters()).containsExactly(1, 2, 3);
        }
    }

    /** Rejects the shorter snapshot of a {@link Tally}, but only once its node leads as the only voter. */
    private static final class Wide implements StateMachine, NodeListener {
        private final CompletableFuture<Void> established = new CompletableFuture<>();

        Wide(ZabNodeBuilder builder) {
            builder.stateMachine(this).listener(this);
        }

        @Override
        public void onFailoverStep(FailoverStep step) {
            if (step.kind() == FailoverStep.Kind.ESTABLISHED) {
                established.complete(null);
            }
        }

        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeLong(0);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            if (in.readAllBytes().length < Long.BYTES) {
                established.orTimeout(30, TimeUnit.SECONDS).join();
                throw new IOException("the snapshot is too short");
            }
        }
    }

    @Test
    void refusesToRestoreMoreThanNineVotersOrAClosedCluster() {
        TestCluster<Tally> cluster = TestCluster.start(10, Tally::new);
        Path file;
        try (cluster) {
            file = backUp(cluster.node(1));

            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.restore(file))
                    .withMessageContaining("at most 9");
            assertThat(cluster.ids()).allMatch(cluster::isRunning);
        }
        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.restore(file))
                .withMessageContaining("is closed");
    }
}
