package io.zab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.storage.Inspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the data directories that released versions wrote with {@link DataFixtureWriter}. */
@Timeout(120)
class DataCompatibilityTest {
    private static final Path FIXTURES = Path.of("../compatibility/data");

    @TempDir
    private Path root;

    static List<Path> fixtures() throws IOException {
        try (Stream<Path> files = Files.walk(FIXTURES)) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .sorted()
                    .toList();
        }
    }

    /** Each node starts alone, so that no peer can resend what it failed to read. */
    @ParameterizedTest
    @MethodSource("fixtures")
    void eachNodeRecoversItsDurableLogWithoutPeers(Path fixture) throws IOException {
        Archives.unzip(fixture, root);
        List<String> durable = Files.readAllLines(root.resolve(DataFixtureWriter.DURABLE));

        for (int id : FixtureCluster.IDS) {
            try (FixtureCluster cluster = new FixtureCluster(root, FixtureCluster.NO_SNAPSHOTS)) {
                assertThat(Inspection.of(cluster.dataDir(id)).damages()).isEmpty();

                NodeStatus status = cluster.start(id).status();

                assertThat(status.quarantine()).as("quarantine of node %d", id).isNull();
                assertThat(status.lastZxid())
                        .as("last zxid of node %d", id)
                        .isGreaterThanOrEqualTo(Zxid.parse(durable.get(id - 1)));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    @Tag("integration")
    void clusterKeepsEveryAcknowledgedTransactionAndAcceptsNewOnes(Path fixture) throws Exception {
        Archives.unzip(fixture, root);
        String[] acknowledged =
                Files.readAllLines(root.resolve(DataFixtureWriter.TRANSACTIONS)).toArray(String[]::new);

        try (FixtureCluster cluster = new FixtureCluster(root, FixtureCluster.NO_SNAPSHOTS)) {
            int proposer = 1;
            if (fixture.endsWith("suspended-node.zip")) {
                startAndRepair(cluster);
            } else if (fixture.endsWith("stateless-observer.zip")) {
                cluster.admitObservers();
                cluster.startAll();
                proposer = FixtureCluster.OBSERVER;
                cluster.start(proposer).awaitReady(FixtureCluster.DEADLINE);
            } else {
                cluster.startAll();
            }
            cluster.propose(proposer, "after-upgrade").join();

            // After an unclean stop, proposals that were in flight may follow the acknowledged ones.
            List<String> applied = cluster.transactions(proposer);
            assertThat(applied).startsWith(acknowledged).doesNotHaveDuplicates();
            assertThat(applied).last().asString().endsWith("after-upgrade");
            for (int id : FixtureCluster.IDS) {
                assertThat(cluster.transactions(id)).isEqualTo(applied);
                NodeStatus status = cluster.node(id).status();
                assertThat(status.quarantine()).as("quarantine of node %d", id).isNull();
                assertThat(status.voter()).as("node %d is a voting member", id).isTrue();
            }
        }
    }

    private static void startAndRepair(FixtureCluster cluster) throws Exception {
        assertThat(cluster.start(3).admin().suspendedReason())
                .as("before any comparison")
                .isNotNull();
        cluster.start(2);
        cluster.start(1).awaitReady(FixtureCluster.DEADLINE);
        cluster.node(2).awaitReady(FixtureCluster.DEADLINE);

        // Through node 3 itself, so that the request waits until that node has caught up.
        cluster.node(3)
                .admin()
                .repair(PeerId.of(3), PeerId.of(1), FixtureCluster.DEADLINE)
                .join();
        cluster.node(3).awaitReady(FixtureCluster.DEADLINE);
    }
}
