package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The space of a large deleted file is freed in the background. The tests watch it through a descriptor of their own. */
@Timeout(60)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX deletion")
class LargeFileDeletionTest {
    private static final int BYTES = 5 << 20;

    @TempDir
    private Path directory;

    private FileDisk disk;

    @BeforeEach
    void open() throws IOException {
        disk = new FileDisk(directory);
        disk.createFolder("log");
        disk.createFolder("snapshots");
    }

    @AfterEach
    void close() throws IOException {
        disk.close();
    }

    private FileChannel create(String name) throws IOException {
        return FileChannel.open(Files.write(directory.resolve(name), new byte[BYTES]));
    }

    /** Deletes one more segment and waits until it shrinks. Files are freed in order, so earlier ones are done. */
    private void awaitEarlierDeletions() throws IOException {
        try (FileChannel last = create("log/last")) {
            disk.delete("log/last");
            assertThat(disk.exists("log/last")).isFalse();
            disk.syncDirectory("log");
            while (last.size() == BYTES) {
                Thread.yield();
            }
        }
    }

    @Test
    void segmentStaysWholeWhileItsDeletionIsNotDurable() throws IOException {
        try (FileChannel segment = create("log/old")) {
            // An earlier test's thread may not have ended yet.
            Set<Thread> earlier = Thread.getAllStackTraces().keySet();
            disk.delete("log/old");
            disk.syncDirectory("snapshots");
            assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(thread ->
                            !earlier.contains(thread) && thread.getName().equals("zab-reclaim"));
            disk.close();
            assertThat(segment.size()).isEqualTo(BYTES);
        }
    }

    @Test
    void hardLinkToADeletedSegmentKeepsItsContent() throws IOException {
        create("log/old").close();
        Path backup = Files.createLink(directory.resolve("backup"), directory.resolve("log/old"));
        disk.delete("log/old");
        awaitEarlierDeletions();
        assertThat(backup).hasSize(BYTES);
    }

    @Test
    void targetOfADeletedSymbolicLinkKeepsItsContent() throws IOException {
        create("target").close();
        Files.createSymbolicLink(directory.resolve("log/old"), directory.resolve("target"));
        disk.delete("log/old");
        awaitEarlierDeletions();
        assertThat(directory.resolve("target")).hasSize(BYTES);
    }

    @Test
    void readerOfADeletedSnapshotKeepsItsContent() throws IOException {
        try (FileChannel snapshot = create("snapshots/old")) {
            disk.delete("snapshots/old");
            awaitEarlierDeletions();
            assertThat(snapshot.size()).isEqualTo(BYTES);
        }
    }
}
