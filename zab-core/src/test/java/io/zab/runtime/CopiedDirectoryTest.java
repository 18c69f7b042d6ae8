package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static io.zab.runtime.RolledBackClusterTest.copy;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts a second node on a copy of a running node's directory, so both share an id, storage id and history. */
@Timeout(60)
class CopiedDirectoryTest {
    @TempDir
    Path root;

    @Test
    void copyIsRejectedWhileOriginalRunsAndStopsWhenReplacingIt() throws Exception {
        try (RuntimeCluster cluster = startAll("copied")) {
            int leader = cluster.leader();
            int id = cluster.followers().get(0);
            int other = cluster.followers().get(1);
            cluster.awaitAcknowledged(id, write(cluster, id, "before"));
            copy(directory(id), root.resolve("copy"));
            Journal journal = new Journal();
            try (ZabNode copy = startCopy(cluster, id, journal)) {
                cluster.await(
                        "the copy is rejected with a reason",
                        () -> String.valueOf(copy.status().notReadyReason())
                                .contains("a second process with the id " + id
                                        + " is refused while the first one lives"));
                cluster.awaitAcknowledged(id, write(cluster, id, "beside the copy"));
                cluster.awaitLines(2, 1, 2, 3);
                assertThat(copy.status().ready()).isFalse();

                // Now the others accept the copy as the original, but it lacks records that the original acknowledged.
                cluster.close(id);

                cluster.await("the copy stops", () -> copy.status().failure() != null);
                assertThat(copy.status().failure())
                        .hasMessageContaining("Never restore a peer's directory from a copy");
            }
            write(cluster, other, "after");
            cluster.awaitLines(3, leader, other);
            assertThat(cluster.journal(leader).texts()).containsExactly("before", "beside the copy", "after");
            assertThat(cluster.journal(other).lines())
                    .isEqualTo(cluster.journal(leader).lines());
            assertThat(journal.texts()).doesNotContain("beside the copy");
        }
    }

    private RuntimeCluster startAll(String name) {
        RuntimeCluster cluster = new RuntimeCluster(name, 3);
        cluster.ids().forEach(id -> cluster.start(id, builder -> builder.storage(Storage.directory(directory(id)))));
        cluster.awaitAllReady();
        return cluster;
    }

    private ZabNode startCopy(RuntimeCluster cluster, int id, Journal journal) {
        return ZabNode.builder()
                .cluster(cluster.node(id).status().cluster())
                .id(id)
                .peers("1=memory-1:1,2=memory-2:1,3=memory-3:1")
                .storage(Storage.directory(root.resolve("copy")))
                .transport(cluster.network.transport(id))
                .stateMachine(journal)
                .start();
    }

    private static Zxid write(RuntimeCluster cluster, int id, String text) throws Exception {
        Applied applied = cluster.node(id).propose(bytes(text)).get(20, TimeUnit.SECONDS);
        return applied.zxid();
    }

    private Path directory(int id) {
        return root.resolve("node-" + id);
    }
}
