package io.zab.runtime;

import static io.zab.runtime.BackupNodes.NOW;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.THREE;
import static io.zab.runtime.BackupNodes.contents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DataDirectoryException;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import io.zab.runtime.BackupNodes.State;
import io.zab.storage.Inspection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class SalvageTest extends BackupFixture {
    private Zxid salvage(String directory) {
        return Backups.salvage(root.resolve(directory), new Journal(), List.of(BackupNodes.sum()), file);
    }

    private Zxid salvageWithoutChanging(String directory) throws IOException {
        Map<String, String> before = contents(root.resolve(directory));
        Zxid zxid = salvage(directory);
        assertThat(contents(root.resolve(directory))).isEqualTo(before);
        return zxid;
    }

    /** Fills several segments of the directory "1", stops its node and returns the state. */
    private State fill(long snapshotEvery) {
        Running source =
                nodes.start("1", 1, ONE, new Journal(), builder -> builder.snapshotEvery(snapshotEvery, 1 << 30));
        for (int i = 0; i < 12; i++) {
            source.write(i + "x".repeat(20_000));
        }
        State state = source.state();
        source.node().close();
        return state;
    }

    private Path newestSegment() throws IOException {
        try (Stream<Path> segments = Files.list(root.resolve("1/log"))) {
            return segments.max(Path::compareTo).orElseThrow();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 9, 100_000})
    void replaysSnapshotAndLogOfSeveralRunsWithoutChangingTheDirectory(long snapshotEvery) throws IOException {
        fill(snapshotEvery);
        State state = fill(snapshotEvery);

        assertThat(salvageWithoutChanging("1"))
                .isEqualTo(Inspection.of(root.resolve("1")).last());

        assertThat(nodes.stateOf(file)).isEqualTo(state);
    }

    @Test
    void leavesOutATornTailWithoutRepairingIt() throws IOException {
        State state = fill(100_000);
        Files.writeString(newestSegment(), "torn".repeat(300), StandardOpenOption.APPEND);

        salvageWithoutChanging("1");

        assertThat(nodes.stateOf(file)).isEqualTo(state);
    }

    @Test
    void leavesOutOnlyTheWriteThatWasTorn() throws IOException {
        Running source = nodes.start("1", 1, ONE);
        source.write("whole");
        State state = source.state();
        Path crashed = root.resolve("crashed");
        copyDirectory(root.resolve("1"), crashed);
        source.node().propose(Journal.bytes("the torn write")).join();
        source.node().close();
        byte[] segment = Files.readAllBytes(newestSegment());
        int tear = new String(segment, StandardCharsets.ISO_8859_1).indexOf("torn write");
        Files.write(crashed.resolve("log").resolve(newestSegment().getFileName()), Arrays.copyOf(segment, tear));

        salvageWithoutChanging("crashed");

        assertThat(nodes.stateOf(file)).isEqualTo(state);
    }

    private static void copyDirectory(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path each : files.toList()) {
                Files.copy(each, to.resolve(from.relativize(each)));
            }
        }
    }

    @Test
    void directoryThatIsMarkedAsRolledBackIsSalvagedAndKeepsItsMarker() throws IOException {
        State state = fill(9);
        Files.writeString(root.resolve("1/condemned"), "peer 2 has seen a later epoch\n");

        salvageWithoutChanging("1");

        assertThat(nodes.stateOf(file)).isEqualTo(state);
    }

    @Test
    void includesAWriteThatWasStoredButNeverCommitted() {
        Duration patient = Duration.ofSeconds(30);
        int leader;
        try (RuntimeCluster cluster = new RuntimeCluster("default", 2)) {
            for (int id : cluster.ids()) {
                cluster.start(
                        id,
                        builder -> builder.storage(Storage.directory(root.resolve("peer-" + id)))
                                .diskReserve(0)
                                .timeouts(new Timeouts(Duration.ofMillis(100), patient, patient)));
            }
            cluster.awaitAllReady();
            leader = cluster.leader();
            ZabNode node = cluster.node(leader);
            // Each node registers before its first write, so no record but the last write follows these two.
            cluster.node(3 - leader).propose(Journal.bytes("first"), patient).join();
            Zxid committed =
                    node.propose(Journal.bytes("second"), patient).join().zxid();
            cluster.network.cutOneWay(leader, 3 - leader);
            var _ = node.propose(Journal.bytes("uncommitted"), patient);
            cluster.await("the write", () -> node.status().durableZxid().isAfter(committed));
            cluster.network.cut(1, 2);
            cluster.close();
            assertThat(cluster.journal(leader).texts()).containsExactly("first", "second");
        }

        salvage("peer-" + leader);

        assertThat(nodes.stateOf(file).lines())
                .extracting(Journal.Line::text)
                .containsExactly("first", "second", "uncommitted");
    }

    @Test
    void observerCanBeSalvaged() {
        nodes.start("1", 1, THREE);
        nodes.start("2", 2, THREE);
        nodes.start("3", 3, THREE).write("from 3");
        Running observer = nodes.start("9", 9, THREE, new Journal(), ZabNodeBuilder::observer);
        observer.awaitDurable(observer.write("from 9"));
        State state = observer.state();
        nodes.close();

        salvage("9");

        assertThat(nodes.stateOf(file)).isEqualTo(state);
    }

    @Test
    void restoredDirectoryThatNeverRanCanBeSalvaged() throws IOException {
        State state = fill(100_000);
        Zxid zxid = salvage("1");
        nodes.restore(file, "restored", NOW, 0);
        Files.delete(file);

        assertThat(salvage("restored")).isEqualTo(zxid);
        assertThat(nodes.stateOf(file)).isEqualTo(state);
    }

    @Test
    void refusesDirectoryOfRunningNode() {
        Running source = nodes.start("1", 1, ONE);

        assertThatThrownBy(() -> salvage("1"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll("stopped node", "in use");
        assertThat(file.getParent()).isEmptyDirectory();
        source.write("still serving");
    }

    @Test
    void refusesCorruptDirectoryWithoutQuarantiningIt() throws IOException {
        fill(100_000);
        Path first = root.resolve("1/log/0000000000000000-1.log");
        byte[] bytes = Files.readAllBytes(first);
        bytes[70] ^= 1;
        Files.write(first, bytes);
        Map<String, String> before = contents(root);

        assertThatThrownBy(() -> salvage("1"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("is corrupt at offset");
        assertThat(contents(root)).isEqualTo(before);
    }

    @Test
    void refusesDirectoryWithoutHistory() throws IOException {
        nodes.start("lonely", 1, THREE).node().close();
        Files.createDirectory(root.resolve("empty"));
        Map<String, String> before = contents(root);

        for (String directory : List.of("lonely", "empty", "missing")) {
            assertThatThrownBy(() -> salvage(directory)).isInstanceOf(DataDirectoryException.class);
        }
        assertThat(contents(root)).isEqualTo(before);
    }

    @Test
    void refusesExistingFileAndFileInsideTheDirectory() throws IOException {
        fill(100_000);
        Files.writeString(file, "precious");
        Map<String, String> before = contents(root);

        assertThatThrownBy(() -> salvage("1")).hasMessageContaining("already exists");
        file = root.resolve("1/log/backup");
        assertThatThrownBy(() -> salvage("1")).hasMessageContaining("is inside");
        assertThat(contents(root)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100_000})
    void refusesToLeaveOutAStateMachine(long snapshotEvery) {
        fill(snapshotEvery);
        Path directory = root.resolve("1");

        assertThatThrownBy(() -> Backups.salvage(directory, new Journal(), file))
                .isInstanceOf(ZabException.class)
                .hasMessageContainingAll("mount 1 (\"sum\")", "all mounts");
        assertThatThrownBy(() -> Backups.salvage(directory, null, List.of(BackupNodes.sum()), file))
                .isInstanceOf(ZabException.class)
                .hasMessageContaining("stateMachine(...)");
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void mountServesOnlyOneSalvageOrNode() {
        fill(100_000);
        var used = BackupNodes.sum();
        Backups.salvage(root.resolve("1"), new Journal(), List.of(used), file);

        assertThatThrownBy(
                        () -> Backups.salvage(root.resolve("1"), new Journal(), List.of(used), root.resolve("again")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ZabNode.builder().mount(used).start())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("create a new one");
    }
}
