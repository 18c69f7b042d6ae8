package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.NOW;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.StartException;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import io.zab.runtime.backup.BackupRestore;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operator errors that could leave two clusters under one name. */
@Tag("integration")
class ClusterIdentityTest extends BackupFixture {
    private static final String TWO = "1=a:1,2=b:1";

    private Running start(String directory, int id, String peers, Consumer<ZabNodeBuilder> change) {
        return nodes.start(directory, id, peers, new Journal(), change);
    }

    /** Restores one backup into the directories "1", "2" and so on. A higher id gets a higher epoch. */
    private void restoreOn(int count) {
        Running old = nodes.start("old", 1, ONE);
        old.write("kept");
        old.backUp(file);
        old.node().close();
        for (int id = 1; id <= count; id++) {
            BackupRestore.restore(
                    file,
                    root.resolve("" + id),
                    "default",
                    PeerId.of(id),
                    Backups.verify(file),
                    0,
                    NOW.plusSeconds(600L * id));
        }
    }

    private static void awaitReason(Running running, String text) {
        BackupNodes.await(
                text,
                () -> String.valueOf(running.node().status().notReadyReason()).contains(text));
    }

    /** Starts a node that cannot lead before it has heard of the others. */
    private Running startPatient(int id, String peers) {
        return start("" + id, id, peers, builder -> builder.bootstrapWait(Duration.ofHours(1)));
    }

    @Test
    void nodeRestoredUnderANewNameServesOnlyOnceItsOldClusterHasStopped() {
        Running old = nodes.start("old", 1, ONE);
        old.write("kept");
        Zxid zxid = old.backUp(file);
        BackupRestore.restore(file, root.resolve("2"), "renamed", PeerId.of(2), zxid, 0, NOW);

        Running restored = start("2", 2, TWO, builder -> builder.cluster("renamed"));
        awaitReason(restored, "the listed nodes [1] belong to another cluster");
        assertThat(restored.node().status().notReadyReason()).doesNotContain("cluster(\"");
        assertThat(restored.node().status().ready()).isFalse();

        old.node().close();
        restored.write("new");
    }

    @Test
    void restoredNodesGiveWayToTheOneThatServesAndCanThenBeAdded() {
        restoreOn(3);
        Running first = nodes.start("1", 1, THREE);
        first.write("new");

        for (int id = 2; id <= 3; id++) {
            Running late = startPatient(id, THREE);
            awaitReason(late, "restored on more than one node");
            assertThat(late.node().status().roleChanges()).noneMatch(change -> change.reason() == Reason.ELECTED);
            late.node().close();
            nodes.start("empty-" + id, id, THREE);
        }

        first.node().admin().change(VoterChange.create().add(2, 3), LONG).join();
        assertThat(first.state().lines()).extracting(Journal.Line::text).containsExactly("kept", "new");
    }

    @Test
    void ofRestoredNodesThatStartTogetherOnlyTheLatestRestoreMayServe() {
        restoreOn(3);
        Running first = startPatient(1, THREE);
        Running second = startPatient(2, THREE);
        Running third = nodes.start("3", 3, THREE);

        awaitReason(first, "runs another cluster");
        awaitReason(second, "runs another cluster");
        third.write("new");
    }

    @Test
    void oneOfTwoRestoredNodesStopsServingWhenAPartitionHeals() {
        restoreOn(2);
        nodes.network.cut(1, 2);
        Running first = nodes.start("1", 1, TWO);
        Running second = nodes.start("2", 2, TWO);
        first.write("first");
        second.write("second");

        nodes.network.heal();

        awaitReason(first, "runs another cluster");
        assertThat(first.node().status().roleChanges())
                .last()
                .matches(change -> change.reason() == Reason.SECOND_CLUSTER);
        second.write("still serves");
    }

    @Test
    void pinnedNodeWaitsBesideAnotherClusterAndJoinsItsOwn() {
        Running own = nodes.start("own", 1, ONE);
        own.write("own");
        String id = own.node().admin().clusterId();
        own.node().close();
        Running other = nodes.start("other", 1, ONE);
        other.write("other");

        Running pinned = start("2", 2, TWO, builder -> builder.clusterId(id));
        awaitReason(pinned, "has the cluster id " + other.node().admin().clusterId());
        assertThat(pinned.node().admin().clusterId()).isNull();
        other.write("is not disturbed");
        other.node().close();
        nodes.start("own", 1, ONE);

        assertThat(pinned.state().lines()).extracting(Journal.Line::text).containsExactly("own");
        assertThat(pinned.node().admin().clusterId()).isEqualTo(id);
    }

    @Test
    void pinnedNodeRefusesTheDirectoryOfAnotherClusterAndKeepsIt() {
        Running node = nodes.start("1", 1, ONE);
        node.write("kept");
        String id = node.node().admin().clusterId();
        node.node().close();
        String other = UUID.randomUUID().toString();

        assertThatThrownBy(() -> start("1", 1, ONE, builder -> builder.clusterId(other)))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(id, other);

        assertThat(start("1", 1, ONE, builder -> builder.clusterId(id)).state().lines())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "orders", "1-2-3-4-5"})
    void malformedClusterIdIsRefused(String id) {
        assertThatThrownBy(() -> start("1", 1, ONE, builder -> builder.clusterId(id)))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("is not a cluster id");
    }

    @Test
    void joinOnlyNodeCreatesNoClusterButRestartsWithItsData() {
        ZabNode empty = start("1", 1, ONE, ZabNodeBuilder::joinOnly).node();
        BackupNodes.await(
                "the reason",
                () -> String.valueOf(empty.status().notReadyReason()).contains("join-only"));
        empty.close();
        Running founder = nodes.start("1", 1, ONE);
        founder.write("kept");
        founder.node().close();

        assertThat(start("1", 1, ONE, ZabNodeBuilder::joinOnly).state().lines()).hasSize(1);
    }
}
