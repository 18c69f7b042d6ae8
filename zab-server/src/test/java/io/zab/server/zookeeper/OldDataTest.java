package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldDataTest {
    @TempDir
    Path directory;

    private final Properties zooCfg = new Properties();

    @BeforeEach
    void configure() {
        zooCfg.putAll(Map.of("dataDir", directory + "/data", "dataLogDir", directory + "/log", "clientPort", "2181"));
    }

    private OldData oldData() throws IOException {
        return new OldData(ZooConfig.of(zooCfg, new Properties()));
    }

    private Path create(String file) throws IOException {
        Files.createDirectories(directory.resolve(file).getParent());
        return Files.writeString(directory.resolve(file), "1");
    }

    @Test
    void folderWithoutSnapshotsOrLogsIsNoData() throws IOException {
        create("data/version-2/currentEpoch");

        assertThat(oldData().check(false)).isFalse();
    }

    @Test
    void logInTheLogDirectoryNeedsAnImport() throws IOException {
        create("log/version-2/log.1");
        create("data/zab/state");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContainingAll("has not been imported", "--log-dir");
        assertThat(oldData().check(true)).isFalse();
    }

    @Test
    void dataThatZookeeperWroteAfterTheImportIsRefused() throws IOException {
        create("data/version-2/snapshot.a.gz");
        create("data/zab/state");
        oldData().markImported();
        assertThat(oldData().check(false)).isFalse();

        create("log/version-2/log.b");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("log.b since the import");
        assertThatThrownBy(() -> oldData().check(true)).hasMessageContaining("log.b since the import");
    }

    @Test
    void nodeThatLostItsImportNeverCreatesAnEmptyTree() throws IOException {
        create("data/version-2/snapshot.a");
        oldData().markImported();
        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("has not been imported");

        create("data/myid");
        zooCfg.putAll(Map.of("server.1", "a:1:2", "server.2", "b:1:2", "server.3", "c:1:2"));
        assertThat(oldData().check(false)).as("only joins").isTrue();
    }

    @Test
    void earlierImportDoesNotCountForAnInterruptedOne() throws IOException {
        create("data/version-2/snapshot.a");
        oldData().markImported();

        oldData().beginImport();
        create("data/zab/state");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("has not been imported");
    }
}
