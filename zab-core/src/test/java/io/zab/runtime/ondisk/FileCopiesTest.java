package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ClusterAdmin;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes whose full copies are their databases' files. */
@Timeout(120)
class FileCopiesTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @TempDir
    Path root;

    private TallyCluster cluster;

    private void startAll(Supplier<Tally> release) {
        cluster = new TallyCluster(root, 3);
        IDS.forEach(id -> start(id, release.get()));
        IDS.forEach(cluster::awaitReady);
        cluster.write(10);
        cluster.checkpoint();
    }

    private void start(int id, Tally tally) {
        cluster.start(id, tally, builder -> {});
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private FileTally tally(int id) {
        return (FileTally) cluster.tallies.get(id);
    }

    private int wipeFollower() throws IOException {
        int id = cluster.follower();
        cluster.stop(id);
        FolderTree.delete(cluster.directory(id));
        return id;
    }

    private ClusterAdmin admin() {
        return cluster.nodes.get(cluster.leader()).admin();
    }

    private void assertCompleteWithoutLeftovers() {
        IDS.forEach(cluster::assertComplete);
        cluster.await(
                "each node has one folder",
                () -> IDS.stream().allMatch(id -> cluster.databases(id).size() == 1));
    }

    @Test
    void emptyNodeGetsTheFilesAndThenRestartsWithoutThem() throws IOException {
        startAll(FileTally::new);
        int id = wipeFollower();
        start(id, new FileTally());
        cluster.write(5);
        assertCompleteWithoutLeftovers();
        assertThat(tally(id).unpacked).hasValue(1);

        cluster.checkpoint();
        cluster.crash(id);
        start(id, new FileTally());
        cluster.assertComplete(id);
        assertThat(tally(id).unpacked).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void comparisonIgnoresTheFilesAndFindsAWrongStateThatARepairReplaces(boolean hasContents) {
        startAll(FileTally::new);
        IDS.forEach(id -> tally(id).hasContents = hasContents);
        IDS.forEach(cluster::assertComplete);
        assertAllAgree();
        int id = cluster.follower();
        tally(id).bias = 1;
        cluster.write(1);
        cluster.await("the wrong result", () -> tally(id).committedTotal() == cluster.total + 1);
        tally(id).bias = 0;

        assertThat(admin().compareReplicas(WAIT).join().differences()).hasSize(1);
        cluster.await(
                "the node is out of service",
                () -> !cluster.nodes.get(id).status().ready());
        admin().repair(PeerId.of(id), PeerId.of(cluster.leader()), WAIT).join();

        assertCompleteWithoutLeftovers();
        assertThat(tally(id).unpacked).hasValue(1);
    }

    private void assertAllAgree() {
        ReplicaComparison comparison = admin().compareReplicas(WAIT).join();
        assertThat(comparison.checked()).hasSize(3);
        assertThat(comparison.differences()).isEmpty();
    }
}
