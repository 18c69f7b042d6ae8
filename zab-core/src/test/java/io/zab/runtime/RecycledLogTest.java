package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import io.zab.storage.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A node on a real directory recycles its segments. */
@Tag("integration")
@DisabledOnOs(OS.WINDOWS)
class RecycledLogTest extends BackupFixture {
    private Running start() {
        return nodes.start("1", 1, BackupNodes.ONE, new Journal(), builder -> builder.snapshotEvery(40, 1 << 30));
    }

    private List<String> logFiles() {
        return List.of(root.resolve("1/log").toFile().list());
    }

    @Test
    void recycledLogIsRestartedVerifiedAndSalvaged() throws IOException {
        Path data = root.resolve("1");
        Running node = start();
        BackupNodes.await("a recycled segment", () -> {
            node.write("x".repeat(20_000));
            return logFiles().stream().anyMatch(name -> name.matches("\\w{16}-\\d+-\\w{16}\\.log"));
        });
        Zxid last = node.write("last");
        BackupNodes.State state = node.state();
        node.node().close();

        assertThat(logFiles()).noneMatch(name -> name.startsWith("next-"));
        assertThat(Inspection.of(data).isSound()).isTrue();
        assertThat(Backups.salvage(data, new Journal(), List.of(BackupNodes.sum()), file))
                .isEqualTo(last);
        assertThat(nodes.stateOf(file)).isEqualTo(state);
        assertThat(start().state()).isEqualTo(state);
    }
}
