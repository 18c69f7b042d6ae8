package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Comparisons, repairs and messages when one node's database is wrong, unreadable, full or deleted. */
@Timeout(120)
class CorruptDatabaseTest {
    private static final Duration SHORT = Duration.ofSeconds(6);

    @TempDir
    Path root;

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private TallyCluster cluster;
    private int good;
    private int bad;
    private Rows database;

    /** Has a row that its digest does not cover. A restore ends the faults of its views. */
    private static final class Rows extends Tally {
        volatile int row;
        volatile Runnable onSnapshot = () -> {};
        volatile String applyError;
        volatile Path readOnlyFolder;

        @Override
        public void commit(byte[] bookmark) {
            if (folder.equals(readOnlyFolder)) {
                throw new IllegalStateException("a bad page");
            }
            super.commit(bookmark);
        }

        @Override
        public byte[] apply(Transaction transaction) {
            if (applyError != null) {
                throw new IllegalStateException("the update failed", new IOException(applyError));
            }
            return super.apply(transaction);
        }

        @Override
        public Snapshot snapshot() {
            onSnapshot.run();
            Snapshot total = super.snapshot();
            int copy = row;
            return out -> {
                total.writeTo(out);
                out.writeInt(copy);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            super.restore(in);
            row = in.readInt();
            onSnapshot = () -> {};
            onWrite = () -> {};
        }
    }

    @BeforeEach
    void start() {
        cluster = new TallyCluster(root, 3);
        for (int id = 1; id <= 3; id++) {
            cluster.start(id, new Rows(), _ -> {});
        }
        cluster.nodes.keySet().forEach(cluster::awaitReady);
        cluster.write(10);
        cluster.checkpoint();
        good = cluster.leader();
        bad = cluster.follower();
        database = (Rows) cluster.tallies.get(bad);
    }

    @AfterEach
    void close() {
        released.complete(null);
        cluster.close();
    }

    private ReplicaComparison compare(int through, Duration deadline) {
        return cluster.nodes.get(through).admin().compareReplicas(deadline).join();
    }

    private ReplicaComparison repair(int node, int source, Duration deadline) {
        return cluster.nodes
                .get(good)
                .admin()
                .repair(PeerId.of(node), PeerId.of(source), deadline)
                .join();
    }

    private void breakMethod(String method) {
        Runnable fail = () -> {
            throw new InternalError("a bad page");
        };
        switch (method) {
            case "snapshot" -> database.onSnapshot = fail;
            case "writeTo" -> database.onWrite = fail::run;
            default -> database.onSync = fail::run;
        }
    }

    private void assertAllServe() {
        cluster.write(1);
        cluster.nodes.keySet().forEach(cluster::assertComplete);
    }

    @Test
    void rowOutsideTheDigestIsReportedAndRepaired() {
        database.row = 1;

        assertThat(compare(good, WAIT).differingFrom(PeerId.of(good))).containsExactly(PeerId.of(bad));
        assertAllServe();
        assertThatThrownBy(() -> repair(good, bad, WAIT))
                .hasMessageContaining("is in the minority: ")
                .hasMessageContaining("a write outside apply")
                .hasMessageNotContainingAny("HashMap", "replicaDigest");
        assertThat(repair(bad, good, WAIT).toString()).endsWith("nodes [1, 2, 3] agree");
        assertThat(database.row).isZero();
    }

    /** Changes a row of the leader, lets a scan find it, and returns the leader's id. */
    private int corruptLeader() {
        cluster.purgeLog();
        int leader = cluster.leader();
        ((Rows) cluster.tallies.get(leader)).row = 1;
        compare(leader, WAIT);
        ZabNode node = cluster.nodes.get(leader);
        cluster.await("health shows it", () -> node.health().ready().reason().contains("rows differed"));
        return leader;
    }

    private Rows replace(int id) throws IOException {
        cluster.stop(id);
        FolderTree.delete(cluster.directory(id));
        Rows rows = new Rows();
        cluster.start(id, rows, _ -> {});
        cluster.assertComplete(id);
        assertThat(rows.restores).hasPositiveValue();
        return rows;
    }

    @Test
    @Tag("integration")
    void leaderWithOtherRowsLetsAHealthyVoterSendTheCopy() throws IOException {
        int leader = corruptLeader();
        int replaced = leader % 3 + 1;

        assertThat(replace(replaced).row).isZero();

        assertThat(repair(leader, replaced, WAIT).differences()).isEmpty();
        cluster.await("health is clear", () -> cluster.nodes.get(leader).admin().fullCopyProblem() == null);
    }

    @Test
    @Tag("integration")
    void nodeWithOtherRowsRemembersThatUntilAScanAgrees() {
        int id = corruptLeader();
        cluster.purgeLog();
        cluster.stop(id);
        cluster.start(id, new Rows(), _ -> {});
        cluster.assertComplete(id);
        assertThat(cluster.nodes.get(id).admin().fullCopyProblem()).contains("rows differed");

        compare(id, WAIT);

        cluster.await("health is clear", () -> cluster.nodes.get(id).admin().fullCopyProblem() == null);
    }

    @Test
    @Tag("integration")
    void voterWithOtherRowsSendsTheCopyIfNoOtherCan() throws IOException {
        int replaced = corruptLeader() % 3 + 1;
        database = (Rows) cluster.tallies.get(replaced % 3 + 1);
        breakMethod("snapshot");

        assertThat(replace(replaced).row).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "writeTo"})
    void repairKeepsTheFolderOfAnUnreadableDatabase(String method) {
        Path kept = Path.of(database.folder + ".replaced");
        breakMethod(method);
        database.readOnlyFolder = database.folder;
        assertThat(compare(good, WAIT).unchecked()).containsExactly(PeerId.of(bad));
        assertThatThrownBy(() -> repair(good, bad, WAIT))
                .hasMessageContaining("cannot read its rows")
                .hasMessageNotContaining("minority");
        assertThatThrownBy(cluster.nodes.get(good).admin().forceRepair(PeerId.of(good), PeerId.of(bad), WAIT)::join)
                .hasMessageContaining("sent no state: a bad page")
                .hasMessageContaining("Repair from another node")
                .hasMessageNotContaining("empty data directory");
        cluster.awaitReady(good);

        assertThat(repair(bad, good, WAIT).toString()).endsWith("nodes [1, 2, 3] agree");

        cluster.crash(bad);
        Tally restarted = cluster.start(bad, new Rows(), _ -> {});
        assertAllServe();
        assertThat(cluster.databases(bad)).containsExactlyInAnyOrder(kept, restarted.folder);
        assertThat(kept.resolve(Tally.FILE)).isNotEmptyFile();
    }

    @Test
    void failedRepairReturnsToAnUnreadableDatabase() {
        Path before = database.folder;
        breakMethod("writeTo");
        database.failsToRestore = true;

        assertThatThrownBy(() -> repair(bad, good, WAIT)).hasMessageContaining("cannot restore the copy");

        assertAllServe();
        assertThat(cluster.databases(bad)).containsExactly(before);
        assertThat(Path.of(before + ".keep")).doesNotExist();
    }

    @Test
    @Tag("long")
    void repairEndsWhenAFailedSyncStopsItsTarget() {
        breakMethod("sync");
        assertThatThrownBy(() -> repair(bad, good, Duration.ofHours(1)))
                .hasMessageContaining("has stopped or is disconnected");
        cluster.stop(bad);
        assertAllServe();
    }

    @Test
    @Tag("long")
    void hungViewLeavesOnlyItsNodeUnchecked() {
        database.onWrite = released::join;
        assertThat(compare(bad, SHORT).unchecked()).containsExactly(PeerId.of(bad));
        assertThatThrownBy(() -> repair(bad, good, SHORT)).hasMessageContaining("[" + bad + "] are still writing");
        assertAllServe();
    }

    @Test
    @Tag("long")
    void targetServesAgainIfItsOwnViewHangsInARepair() {
        database.onWrite = released::join;
        assertThatThrownBy(cluster.nodes.get(good).admin().forceRepair(PeerId.of(bad), PeerId.of(good), SHORT)::join)
                .hasMessageContaining("the deadline passed");
        assertAllServe();
    }

    @Test
    @Tag("long")
    void targetServesAgainIfTheSnapshotOfItsSourceHangs() {
        database.onSnapshot = released::join;
        assertThatThrownBy(cluster.nodes.get(good).admin().forceRepair(PeerId.of(good), PeerId.of(bad), SHORT)::join)
                .hasMessageContaining("the deadline passed");
        cluster.assertComplete(good);
    }

    @Test
    @Tag("long")
    void othersServeIfTheSyncOfARepairsTargetHangs() {
        database.onSync = released::join;
        assertThatThrownBy(() -> repair(bad, good, SHORT)).hasMessageContaining("the deadline passed");
        cluster.write(1);
        cluster.assertComplete(good);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", Tally.FILE})
    @Tag("integration")
    void nodeWithADeletedDatabaseIsNotSafeToRestart(String deleted) throws IOException {
        ZabNode node = cluster.nodes.get(bad);
        cluster.await("a restart is safe", () -> node.health().safeToRestart().ok());

        FolderTree.delete(database.folder.resolve(deleted));

        cluster.await(
                "the loss is noticed",
                () -> node.health().safeToRestart().reason().contains("was deleted"));
        assertThat(node.health().safeToRestart().ok()).isFalse();
        assertAllServe();
    }

    @ParameterizedTest
    @CsvSource({
        "No space left on device, Free some space, salvage",
        "[SQLITE_FULL] database or disk is full, Free some space, salvage",
        "database disk image is malformed, empty data directory, Free some space"
    })
    void failedApplyNamesTheRemedyForItsCause(String error, String remedy, String wrongRemedy) {
        database.applyError = error;
        cluster.write(1);
        ZabNode node = cluster.nodes.get(bad);
        cluster.await("the node stops", () -> node.status().role() == Role.STOPPED);
        assertThatThrownBy(() -> node.awaitReady(WAIT))
                .hasMessageContaining(remedy)
                .hasMessageNotContainingAny(wrongRemedy, "Fix the state machine");
    }
}
