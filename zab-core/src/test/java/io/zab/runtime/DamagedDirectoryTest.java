package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeStatus;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with a corrupt directory rejoins automatically and becomes a voting member again. */
@Timeout(90)
@Tag("integration")
class DamagedDirectoryTest {
    private static final int SNAPSHOT_EVERY = 20;

    @TempDir
    Path root;

    private Path directory(int id) {
        return root.resolve("node-" + id);
    }

    private void start(RuntimeCluster cluster, int id) {
        cluster.start(
                id,
                builder -> builder.storage(Storage.directory(directory(id)))
                        .snapshotEvery(SNAPSHOT_EVERY, 1 << 30)
                        .segmentBytes(64 << 10));
    }

    private void startAll(RuntimeCluster cluster) {
        cluster.ids().forEach(id -> start(cluster, id));
        cluster.awaitAllReady();
    }

    /** Writes large payloads, so that old segments get deleted. */
    private static void write(RuntimeCluster cluster, int id, int count) throws Exception {
        byte[] line = bytes("line".repeat(1000));
        for (int i = 0; i < count; i++) {
            cluster.node(id).propose(line).get(10, TimeUnit.SECONDS);
        }
    }

    private void flipBits(int id, String file, long... offsets) throws IOException {
        try (RandomAccessFile bytes =
                new RandomAccessFile(directory(id).resolve(file).toFile(), "rw")) {
            for (long offset : offsets) {
                bytes.seek(offset);
                int before = bytes.read();
                bytes.seek(offset);
                bytes.write(before ^ 4);
            }
        }
    }

    /** Corrupts all of them, because a node that closes during a snapshot may not start from the newest. */
    private void corruptSnapshots(int id) throws IOException {
        try (Stream<Path> files = Files.list(directory(id).resolve("snapshots"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".snap")).toList()) {
                flipBits(id, "snapshots/" + file.getFileName(), 200);
            }
        }
    }

    /** The oldest or newest file in a folder. */
    private String fileOf(int id, String folder, boolean newest) throws IOException {
        try (Stream<Path> files = Files.list(directory(id).resolve(folder))) {
            Comparator<Path> order =
                    Comparator.comparing(path -> path.getFileName().toString());
            return folder + "/"
                    + files.min(newest ? order.reversed() : order).orElseThrow().getFileName();
        }
    }

    /** Whether the newest snapshot file is complete and no further snapshot is due. */
    private boolean isLastSnapshot(int id, Zxid last) throws IOException {
        String newest = fileOf(id, "snapshots", true);
        return newest.endsWith(".snap")
                && last.value() - Long.parseLong(newest.replaceAll(".*/|\\.snap", ""), 16) < SNAPSHOT_EVERY;
    }

    private void awaitVoting(RuntimeCluster cluster, int id) {
        cluster.await("peer " + id + " is a voting member again", () -> {
            NodeStatus status = cluster.node(id).status();
            return status.ready() && status.bootstrapped() && status.voter();
        });
    }

    @Test
    void nodeRejoinsAsVoterWhicheverFileIsCorrupt() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("damaged", 3)) {
            startAll(cluster);
            write(cluster, 1, 70);
            int times = 0;
            for (String kind : List.of("log", "meta", "snapshots", "identity")) {
                int id = 1 + times++ % 3;
                int other = 1 + times % 3;
                cluster.close(id);
                write(cluster, other, 1); // the others do not wait for it
                switch (kind) {
                    case "log" -> flipBits(id, fileOf(id, "log", false), 100);
                    case "meta" -> flipBits(id, "meta", 20, 276, 4116, 4372);
                    case "snapshots" -> corruptSnapshots(id);
                    default -> flipBits(id, "identity", 40);
                }
                start(cluster, id);
                assertThat(cluster.node(id).status().quarantine()).as(kind).isEqualTo("quarantine/" + (times + 2) / 3);
                awaitVoting(cluster, id);
                assertThat(directory(id).resolve("quarantine/" + (times + 2) / 3))
                        .as(kind)
                        .isNotEmptyDirectory();
                write(cluster, id, 30); // triggers new snapshots
            }
            // Peer 1 was the last to be corrupted. With peer 2 it must now form a quorum.
            cluster.close(3);
            write(cluster, 1, 1);
            int lines = 70 + 4 * 31 + 1;
            cluster.awaitLines(lines, 2);
            assertThat(cluster.journal(2).lines()).hasSize(lines);
        }
    }

    @Test
    void allCorruptDirectoriesBlockBootstrapUntilRestored() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("all-damaged", 3)) {
            startAll(cluster);
            write(cluster, 1, 5);
            cluster.ids().forEach(cluster::close);
            for (int id : cluster.ids()) {
                flipBits(id, "identity", 40);
            }
            cluster.ids().forEach(id -> start(cluster, id));
            cluster.await(
                    "a refusal",
                    () -> cluster.ids().stream().anyMatch(id -> {
                        String missing = cluster.node(id).status().notReadyReason();
                        return missing != null
                                && missing.contains("the data directories of peers [1, 2, 3] were corrupt");
                    }));
            cluster.ids().forEach(cluster::close);
            // Follow the message's advice: restore the quarantined files, and repair their one corrupt byte.
            for (int id : List.of(1, 2)) {
                restoreFromQuarantine(id);
                flipBits(id, "identity", 40);
            }
            cluster.ids().forEach(id -> start(cluster, id));
            cluster.ids().forEach(id -> awaitVoting(cluster, id));
            cluster.awaitLines(5, 1, 2, 3);
        }
    }

    private void restoreFromQuarantine(int id) throws IOException {
        Path good = Files.move(directory(id).resolve("quarantine/1"), root.resolve("kept-" + id));
        try (Stream<Path> all = Files.walk(directory(id))) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
        Files.move(good, directory(id));
    }

    /** The node with the corrupt disk stops, not the node that would have received the corrupt data. */
    @Test
    void corruptSnapshotStopsLeaderAndNotReceiver() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("leaders-snapshot", 3)) {
            startAll(cluster);
            int leader = cluster.leader();
            int behind = cluster.followers().get(0);
            int other = cluster.followers().get(1);
            cluster.close(behind);
            write(cluster, leader, 70);
            cluster.await("the first segment is deleted and no snapshot is due", () -> {
                try {
                    return !fileOf(leader, "log", false).contains("0000000000000000-")
                            && isLastSnapshot(
                                    leader, cluster.node(leader).status().lastZxid());
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            flipBits(leader, fileOf(leader, "snapshots", true), 200);
            start(cluster, behind);
            ZabNode corrupt = cluster.node(leader);
            cluster.await(
                    "the leader stops",
                    () -> corrupt.status().failure() != null && corrupt.status().role() == Role.STOPPED);
            assertThat(corrupt.status().failure())
                    .hasMessageContaining("snapshots/")
                    .hasMessageContaining("quarantines them");
            assertThat(corrupt.status().roleChanges())
                    .last()
                    .satisfies(change -> assertThat(change.reason()).isEqualTo(Reason.STORAGE_FAILED));
            awaitVoting(cluster, behind);
            write(cluster, other, 1);
            start(cluster, leader);
            awaitVoting(cluster, leader);
            assertThat(cluster.node(leader).status().quarantine()).isEqualTo("quarantine/1");
            assertThat(cluster.node(behind).status().failure()).isNull();
        }
    }
}
