package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts, full copies and repairs of three nodes that keep a database. */
@Timeout(120)
class OnDiskClusterTest {
    @TempDir
    Path root;

    private TallyCluster cluster;

    /** Reads and writes the snapshots of a {@link Tally}. */
    private static final class HeapTally implements StateMachine {
        final AtomicLong total = new AtomicLong();

        @Override
        public byte[] apply(Transaction transaction) {
            total.incrementAndGet();
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long value = total.get();
            return out -> out.writeLong(value);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total.set(in.readLong());
        }
    }

    @BeforeEach
    void start() {
        cluster = new TallyCluster(root, 3);
        cluster.startAll(_ -> {});
        cluster.write(10);
        cluster.checkpoint();
        assertThat(copies()).isZero();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private int copies() {
        return cluster.tallies.values().stream()
                .mapToInt(tally -> tally.copies.get())
                .sum();
    }

    private int wipeFollower() throws IOException {
        int id = cluster.follower();
        cluster.stop(id);
        FolderTree.delete(cluster.directory(id));
        return id;
    }

    @Test
    void restartAppliesOnlyTheCommandsThatTheDatabaseLacks() {
        cluster.write(20);
        int id = cluster.follower();
        cluster.assertComplete(id);
        cluster.stop(id);
        cluster.write(5);

        Tally restarted = cluster.start(id);

        cluster.assertComplete(id);
        assertThat(restarted.applies).hasValue(5);
        assertThat(restarted.restores).hasValue(0);
        assertThat(copies()).isZero();
        assertThat(cluster.databases(id)).containsExactly(restarted.folder);
    }

    @Test
    void crashOfAllNodesRepeatsOnlyTheUnsyncedCommands() {
        cluster.write(20);
        List.of(1, 2, 3).forEach(cluster::crash);

        cluster.startAll(_ -> {});

        List.of(1, 2, 3).forEach(cluster::assertComplete);
        assertThat(cluster.tallies.values())
                .allSatisfy(tally -> assertThat(tally.applies).hasValue(20));
    }

    @Test
    void localReadAfterARestartSeesTheDatabaseAndTheOtherMountsAtOnePosition() {
        cluster.write(2000);
        cluster.assertComplete(1);
        List.of(1, 2, 3).forEach(cluster::stop);
        Tally tally = new Tally();
        var sum = TallyCluster.sum();

        try (ZabNode node = cluster.builder(1)
                .dataDir(cluster.directory(1))
                .stateMachine(tally)
                .mount(sum)
                .start()) {
            var totals = sum.readLocal(state -> List.of(state.total, tally.committedTotal()));
            assertThat(node.status().ready()).isFalse();
            cluster.start(2);

            assertThat(totals.join()).containsExactly(2010L, 2010L);
        }
    }

    @Test
    void emptyNodesShareOneExportAndThenRestartWithoutIt() throws IOException {
        int id = wipeFollower();
        cluster.start(id);
        cluster.assertComplete(id);
        Tally observer = new Tally();
        cluster.tallies.put(9, observer);
        Path scratch = Files.createDirectory(root.resolve("scratch"));
        cluster.start(9, cluster.builder(9).observer().scratchDir(scratch).stateMachine(observer), _ -> {});
        cluster.assertComplete(9);

        assertThat(copies()).isOne();
        assertThat(observer.folder).startsWith(scratch);
        cluster.stop(9);
        assertThat(scratch).isEmptyDirectory();

        cluster.write(1);
        cluster.checkpoint();
        cluster.stop(id);
        Tally restarted = cluster.start(id);
        cluster.assertComplete(id);
        assertThat(restarted.restores).hasValue(0);
    }

    @Test
    void nodeBehindThePurgedLogRestoresIntoANewFolder() {
        int id = cluster.follower();
        cluster.stop(id);
        List<Path> before = cluster.databases(id);
        cluster.purgeLog();

        Tally restarted = cluster.start(id);

        cluster.assertComplete(id);
        assertThat(restarted.restores).hasValue(1);
        assertThat(cluster.databases(id)).containsExactly(restarted.folder).isNotEqualTo(before);
    }

    @Test
    void logIsKeptForAnAbsentVoterWhileItIsSmallerThanTheDatabase() {
        // A node learns the others' positions once per heartbeat. With a small database, it may have purged those
        // already.
        cluster.close();
        cluster = new TallyCluster(root.resolve("large"), 3);
        cluster.startAll(tally -> tally.fileBytes = 1 << 20);
        int id = cluster.follower();
        cluster.write(1);
        cluster.assertComplete(id);
        cluster.checkpoint();
        cluster.stop(id);
        cluster.purgeLog();

        Tally restarted = cluster.start(id);

        cluster.assertComplete(id);
        assertThat(restarted.restores).hasValue(0);
        assertThat(copies()).isZero();
    }

    @Test
    @Tag("integration")
    void failedExportIsRetriedAndTheLeaderKeepsServing() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        cluster.tallies
                .values()
                .forEach(tally -> tally.onWrite = () -> {
                    if (attempts.incrementAndGet() == 1) {
                        throw new IOException("a planted failure");
                    }
                });
        int id = wipeFollower();

        cluster.start(id);
        cluster.await("the export has failed", () -> attempts.get() > 0);
        cluster.write(1);

        cluster.assertComplete(id);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void repairReplacesTheFolderAndSurvivesARestart() {
        int id = divergeFollower();
        Path before = cluster.tallies.get(id).folder;

        repair(id).join();

        cluster.assertComplete(id);
        assertThat(cluster.databases(id)).hasSize(1).doesNotContain(before);
        cluster.crash(id);
        cluster.start(id);
        cluster.assertComplete(id);
    }

    @Test
    void failedRepairReturnsToTheOldFolder() {
        int id = divergeFollower();
        Tally tally = cluster.tallies.get(id);
        Path before = tally.folder;
        tally.failsToRestore = true;

        assertThatThrownBy(() -> repair(id).join()).hasMessageContaining("a planted failure");

        assertThat(cluster.databases(id)).containsExactly(before);
        assertThat(tally.committedTotal()).isEqualTo(cluster.total + 1);
        tally.failsToRestore = false;
        repair(id).join();
        cluster.assertComplete(id);
    }

    private int divergeFollower() {
        int id = cluster.follower();
        Tally tally = cluster.tallies.get(id);
        tally.bias = 1;
        cluster.write(1);
        cluster.await("the wrong result", () -> tally.committedTotal() == cluster.total + 1);
        tally.bias = 0;
        return id;
    }

    private CompletableFuture<?> repair(int id) {
        int leader = cluster.leader();
        return cluster.nodes.get(leader).admin().repair(PeerId.of(id), PeerId.of(leader), WAIT);
    }

    @Test
    void failedSyncStopsTheNodeAndIsNotRetried() {
        int id = cluster.follower();
        Tally tally = cluster.tallies.get(id);
        tally.syncs.set(0);
        tally.onSync = () -> {
            throw new IOException("a planted failure");
        };
        ZabNode node = cluster.nodes.get(id);

        var _ = node.admin().takeSnapshot(WAIT);

        cluster.await("the node has stopped", () -> node.status().role() == Role.STOPPED);
        assertThat(node.status().failure()).hasMessageContaining("could not sync");
        cluster.stop(id);
        assertThat(tally.syncs).hasValue(1);
        cluster.start(id);
        cluster.assertComplete(id);
    }

    @Test
    @Tag("integration")
    void directoryStaysLockedUntilAViewThatOutlastsTheStopHasEnded() {
        int id = cluster.follower();
        Tally tally = cluster.tallies.get(id);
        CompletableFuture<Void> release = new CompletableFuture<>();
        tally.onWrite = release::join;
        var _ = cluster.nodes.get(id).admin().backup(root.resolve("backup"), WAIT);
        cluster.await("the view", () -> tally.copies.get() > 0);

        cluster.stop(id);

        assertThat(tally.open).isTrue();
        assertThatThrownBy(() -> cluster.start(id)).isInstanceOf(DataDirectoryException.class);
        release.complete(null);
        cluster.await("a start succeeds", () -> {
            try {
                return cluster.start(id).open;
            } catch (DataDirectoryException _) {
                return false;
            }
        });
        assertThat(tally.open).isFalse();
        cluster.assertComplete(id);
    }

    @Test
    void nodeMovesBackToAPlainStateMachineAndForwardAgain() {
        int id = cluster.follower();
        cluster.stop(id);
        HeapTally plain = new HeapTally();
        Runnable startPlain = () -> cluster.start(
                id, cluster.builder(id).dataDir(cluster.directory(id)).stateMachine(plain), _ -> {});
        assertThatThrownBy(startPlain::run)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("checkpoints(false)");

        cluster.start(id, new Tally(), builder -> builder.checkpoints(false));
        cluster.awaitReady(id);
        cluster.checkpoint();
        cluster.stop(id);
        startPlain.run();
        cluster.write(3);
        cluster.await("the plain state machine has caught up", () -> plain.total.get() == cluster.total);
        cluster.stop(id);
        Tally again = cluster.start(id);

        cluster.assertComplete(id);
        assertThat(again.restores).hasValue(1);
        assertThat(cluster.databases(id)).containsExactly(again.folder);
    }
}
