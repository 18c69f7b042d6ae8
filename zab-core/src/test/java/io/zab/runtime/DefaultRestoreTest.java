package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.runtime.backup.BackupRestore;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class DefaultRestoreTest {
    @Test
    void backupIsRestoredOntoThreeNodesWithTheBuildersDefaults(@TempDir Path root) {
        Path file = root.resolve("backup");
        try (RuntimeCluster old = RuntimeCluster.ready("old")) {
            old.node(1).propose(Journal.bytes("kept"), LONG).join();
            Zxid zxid = old.node(1).admin().backup(file, LONG).join();
            BackupRestore.restore(file, root.resolve("data"), "new", PeerId.of(1), zxid, 0, NOW);
        }

        try (RuntimeCluster restored = new RuntimeCluster("new", 3)) {
            restored.start(1, builder -> builder.storage(Storage.directory(root.resolve("data"))));
            restored.start(2);
            restored.start(3);
            restored.awaitAllReady();
            var members = restored.node(1)
                    .admin()
                    .change(VoterChange.create().add(2, 3), LONG)
                    .join();

            assertThat(members.voters()).hasSize(3);
            restored.awaitLines(1, 3);
            assertThat(restored.journal(3).texts()).containsExactly("kept");
        }
    }
}
