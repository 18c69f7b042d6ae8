package io.zab.storage;

import static io.zab.storage.Histories.all;
import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.DataDirectoryException;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A data directory with a folder that is a link to another file system. */
@EnabledOnOs(OS.LINUX)
class SplitDirectoryTest {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    @TempDir
    private Path data;

    private Path elsewhere;

    @BeforeEach
    void createFolderOnAnotherFileSystem() throws IOException {
        assumeTrue(Files.isWritable(SHARED_MEMORY)
                && !Files.getFileStore(SHARED_MEMORY).equals(Files.getFileStore(data)));
        elsewhere = Files.createTempDirectory(SHARED_MEMORY, "zab");
    }

    @AfterEach
    void deleteFolder() throws IOException {
        if (elsewhere != null) {
            deleteTree(elsewhere);
        }
    }

    private static void deleteTree(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "snapshots"})
    void freeSpaceIsThatOfFullestFileSystem(String folder) throws IOException {
        boolean dataHasLess =
                data.toFile().getUsableSpace() < elsewhere.toFile().getUsableSpace();
        Path small = dataHasLess ? data : elsewhere;
        Path large = dataHasLess ? elsewhere : data;
        long middle = small.toFile().getUsableSpace() / 2 + large.toFile().getUsableSpace() / 2;
        assumeTrue(large.toFile().getUsableSpace() - middle > 1 << 30, "other programs could change the order");
        Files.createSymbolicLink(large.resolve(folder), small);

        try (FileDisk disk = new FileDisk(large)) {
            assertThat(disk.usableBytes()).isLessThan(middle);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "snapshots", "quarantine"})
    void quarantineKeepsEveryFile(String folder) throws IOException {
        open(new FileDisk(data)).close();
        if (Files.exists(data.resolve(folder))) {
            try (Stream<Path> files = Files.list(data.resolve(folder))) {
                for (Path file : files.toList()) {
                    Files.move(file, elsewhere.resolve(file.getFileName()));
                }
            }
            Files.delete(data.resolve(folder));
        }
        Files.createSymbolicLink(data.resolve(folder), elsewhere);

        for (int number = 1; number <= 2; number++) {
            fillAndQuarantine();
            assertHoldsHistory(data.resolve("quarantine/" + number));
        }
    }

    @Test
    void logStaysOnItsFileSystemAndIsNeverOverwritten() throws IOException {
        Files.createSymbolicLink(data.resolve("log"), elsewhere);
        // An earlier version left these empty folders when its quarantine failed.
        Files.createDirectories(data.resolve("quarantine/1/log"));
        fillAndQuarantine();
        assertThat(data.resolve("quarantine/1/log").toRealPath())
                .isEqualTo(elsewhere.toRealPath().resolve("quarantine-1"));

        deleteTree(data.resolve("quarantine"));
        fillAndQuarantine();

        assertHoldsHistory(data.resolve("quarantine/1"));
        assertThat(elsewhere.resolve("quarantine-1")).isNotEmptyDirectory();
        assertThat(elsewhere.resolve("quarantine-1.2")).isNotEmptyDirectory();
    }

    @Test
    void linkToMissingVolumeIsRejectedWithoutQuarantine() throws IOException {
        Path volume = Files.createDirectory(elsewhere.resolve("volume"));
        Files.createSymbolicLink(data.resolve("log"), volume);
        open(new FileDisk(data)).close();
        Files.move(volume, elsewhere.resolve("unmounted"));

        assertThatThrownBy(() -> open(new FileDisk(data)))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("is a link to " + volume);
        assertThat(data.resolve("quarantine")).doesNotExist();
    }

    private void fillAndQuarantine() throws IOException {
        try (DiskStore store = open(new FileDisk(data))) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)));
            store.writeSnapshot(new SnapshotHeader(z(1, 0), EpochEnds.of(z(1, 0), 0), List.of(), List.of()))
                    .close();
            store.perform(new StoreOp.PublishSnapshot(z(1, 0), Zxid.NONE));
            store.perform(new StoreOp.Condemn("a test"));
        }
        try (DiskStore store = open(new FileDisk(data))) {
            assertThat(all(store, Zxid.NONE)).isEmpty();
        }
    }

    private static void assertHoldsHistory(Path folder) throws IOException {
        Files.delete(folder.resolve("condemned"));
        Inspection inspection = Inspection.of(folder);
        assertThat(inspection.isSound()).isTrue();
        assertThat(inspection.records()).isEqualTo(2);
        assertThat(folder.resolve("snapshots")).isNotEmptyDirectory();
    }
}
