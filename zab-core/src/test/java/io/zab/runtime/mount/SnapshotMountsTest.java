package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the fixtures of a release that had the ZooKeeper server's mount. */
class SnapshotMountsTest {
    private static final int ZOOKEEPER = 257;
    private static final int OTHER = 7;

    @TempDir
    private Path root;

    @Test
    void backupHasTheMountsOfItsSections() throws IOException {
        assertHasOnlyZookeeper(unzip("backup").resolve("cluster.backup"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "log"})
    void salvageWithoutStateMachinesHasTheMountsOfItsSnapshotAndItsTransactions(String fixture) throws IOException {
        Path data = unzip(fixture).resolve("node-1");
        Path backup = root.resolve("salvaged");
        Backups.salvageUpTo(data, Backups.planSalvage(data), backup);

        assertHasOnlyZookeeper(backup);
    }

    @Test
    void backupOfAnUntypedStateHasNoMount() throws IOException {
        Path backup = root.resolve("created");
        Backups.create(out -> out.writeInt(ZOOKEEPER), backup);

        assertThat(SnapshotMounts.contains(backup, ZOOKEEPER)).isFalse();
    }

    private static void assertHasOnlyZookeeper(Path backup) throws IOException {
        assertThat(SnapshotMounts.contains(backup, ZOOKEEPER)).isTrue();
        assertThat(SnapshotMounts.contains(backup, OTHER)).isFalse();
    }

    private Path unzip(String fixture) throws IOException {
        Path target = root.resolve(fixture);
        try (var archive = FileSystems.newFileSystem(Path.of("../compatibility/zookeeper/0.17.0", fixture + ".zip"));
                Stream<Path> files = Files.walk(archive.getPath("/"))) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(file.toString().substring(1)));
            }
        }
        return target;
    }
}
