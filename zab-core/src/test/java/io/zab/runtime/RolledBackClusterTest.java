package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster restored from copies of different ages, so that no running node can detect the rollback. */
@Timeout(60)
@Tag("integration")
class RolledBackClusterTest {
    @TempDir
    Path root;

    private void start(RuntimeCluster cluster, int id) {
        cluster.start(id, builder -> builder.storage(Storage.directory(directory(id))));
    }

    private Path directory(int id) {
        return root.resolve("node-" + id);
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private void restore(int id, Path copy) throws IOException {
        Files.move(directory(id), root.resolve("replaced-" + id));
        copy(copy, directory(id));
    }

    private static void write(RuntimeCluster cluster, int id, String text, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            cluster.node(id).propose(bytes(text)).get(10, TimeUnit.SECONDS);
        }
    }

    /** Restores peers 1 and 2 to before epoch 2 and lets them reuse it, so their history diverges from peer 3's. */
    private void splitHistory(RuntimeCluster cluster) throws Exception {
        cluster.ids().forEach(id -> start(cluster, id));
        cluster.awaitAllReady();
        write(cluster, 3, "common", 1);
        cluster.ids().forEach(cluster::close);
        copy(directory(1), root.resolve("copy-1"));
        copy(directory(2), root.resolve("copy-2"));
        cluster.ids().forEach(id -> start(cluster, id));
        cluster.awaitAllReady();
        // Use several epochs in each run, so that at least one is reused however many attempts an election takes.
        leadInTurn(cluster, "first", 1, 2, 3, 1, 2, 3);
        cluster.ids().forEach(cluster::close);
        restore(1, root.resolve("copy-1"));
        restore(2, root.resolve("copy-2"));
        start(cluster, 1);
        start(cluster, 2);
        cluster.awaitReady(1, 2);
        leadInTurn(cluster, "second", 1, 2);
    }

    private static void leadInTurn(RuntimeCluster cluster, String text, Integer... ids) throws Exception {
        for (int id : ids) {
            // Retry a transfer that timed out because of a slow disk.
            while (cluster.leader() != id) {
                CompletableFuture<Void> transfer =
                        cluster.node(cluster.leader()).transferLeadership(PeerId.of(id));
                assertThat(transfer.handle((_, _) -> true).get(20, TimeUnit.SECONDS))
                        .isTrue();
            }
            cluster.await(
                    "all follow " + id,
                    () -> List.of(ids).stream()
                            .map(each -> cluster.node(each).status())
                            .allMatch(status -> status.ready() && PeerId.of(id).equals(status.leader())));
            write(cluster, id, text, 3);
        }
    }

    private static void awaitRefused(RuntimeCluster cluster, int id) {
        cluster.await("peer " + id + " is rejected with a reason", () -> {
            String missing = cluster.node(id).status().notReadyReason();
            return missing != null && missing.contains("was started twice") && missing.contains("older copy");
        });
        assertThat(cluster.node(id).status().ready()).isFalse();
    }

    /** Both histories use the same zxids. Comparing only zxids would truncate peer 3 but keep its diverged records. */
    @Test
    void peerWithDivergedHistoryIsRejectedWhileOthersServe() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("put-back", 3)) {
            splitHistory(cluster);
            start(cluster, 3);
            awaitRefused(cluster, 3);
            write(cluster, 1, "third", 1);
            cluster.awaitLines(8, 1, 2);
            assertThat(cluster.journal(1).texts())
                    .startsWith("common", "second")
                    .endsWith("second", "third");
            assertThat(cluster.journal(2).lines()).isEqualTo(cluster.journal(1).lines());
            assertThat(cluster.journal(3).texts()).doesNotContain("second", "third");
        }
    }

    /** Peer 3 has the longest log and is elected, but it cannot lead the others and steps aside. */
    @Test
    void electedPeerWithDivergedHistoryStepsAsideAndOthersServe() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("put-back-together", 3)) {
            splitHistory(cluster);
            cluster.close(1);
            cluster.close(2);
            start(cluster, 3);
            start(cluster, 1);
            cluster.await(
                    "3 leads",
                    () -> cluster.recorder(3).roles.stream().anyMatch(change -> change.to() == Role.LEADING));
            start(cluster, 2);
            cluster.awaitReady(1, 2);
            awaitRefused(cluster, 3);
            write(cluster, 2, "third", 1);
            cluster.awaitLines(8, 1, 2);
            assertThat(cluster.journal(2).lines()).isEqualTo(cluster.journal(1).lines());
        }
    }
}
