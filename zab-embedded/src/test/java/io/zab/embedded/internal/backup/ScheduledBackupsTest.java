package io.zab.embedded.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.zab.Backups;
import io.zab.MetricsListener;
import io.zab.embedded.Zab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ScheduledBackupsTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private final Zab zab = Zab.inMemory();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        zab.close();
    }

    private ScheduledBackups restartedAt(Zab owner, int hour) {
        return new ScheduledBackups(
                owner.node(),
                new BackupPlan(directory, Duration.ofHours(10), 2),
                () -> START.plus(Duration.ofHours(hour)));
    }

    private void runAt(Zab owner, int... hours) throws Exception {
        for (int hour : hours) {
            restartedAt(owner, hour).writeIfDue();
        }
    }

    private List<Path> backups() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".backup"))
                    .sorted()
                    .toList();
        }
    }

    private Stream<String> names() throws IOException {
        return backups().stream().map(file -> file.getFileName().toString());
    }

    @Test
    void restartsNeitherAddNorDelayBackups() throws Exception {
        runAt(zab, 0, 0, 1, 5, 9, 11, 12);
        ScheduledBackups restarted = restartedAt(zab, 15);

        assertThat(restarted.writeIfDue()).isBetween(Duration.ofHours(5), Duration.ofHours(6));
        assertThat(restarted.age().toHours()).isEqualTo(4);
        assertThat(restarted.overdue()).isZero();
        assertThat(names()).containsExactly("00000001-20300101T000000Z-1.backup", "00000002-20300101T110000Z-1.backup");
    }

    @Test
    void keepsTheLastWrittenBackupsAfterTheClockJumpsBack() throws Exception {
        runAt(zab, 1000, 2000, 0, 1, 11);

        assertThat(names()).containsExactly("00000003-20300101T000000Z-1.backup", "00000004-20300101T110000Z-1.backup");
    }

    @Test
    void newClusterOfTheSameNameKeepsItsPredecessorsBackups() throws Exception {
        runAt(zab, 0, 11);
        List<Path> old = backups();
        try (Zab wiped = Zab.inMemory()) {
            runAt(wiped, 22, 33, 44);
        }

        assertThat(backups()).hasSize(4).containsAll(old);
    }

    @Test
    void deletesPartialFilesButNoForeignOnes() throws Exception {
        runAt(zab, 0);
        Path first = backups().get(0);
        Path partial = Files.createTempFile(first.getParent(), ".zab-backup-", ".tmp");
        Path copy = Files.copy(first, first.resolveSibling("keep-" + first.getFileName()));
        runAt(zab, 11, 22);

        assertThat(first).doesNotExist();
        assertThat(partial).doesNotExist();
        assertThat(copy).exists();
    }

    @Test
    void simultaneousObserversDeleteNeitherOlderBackupsNorFilesInProgress() throws Exception {
        BackupFolder folder = new BackupFolder(directory, true);
        Path older = Files.createFile(folder.file(1, START, 40_000));
        Files.createFile(folder.file(2, START, 40_001));
        Files.createFile(folder.file(2, START, 40_002));
        Path partial = Files.setLastModifiedTime(
                Files.createTempFile(directory, ".zab-backup-", ".tmp"), FileTime.from(START));

        folder.retainNewest(2);
        folder.deletePartialFiles(START.plusSeconds(60));
        assertThat(older).exists();
        assertThat(partial).exists();

        folder.deletePartialFiles(START.plusSeconds(3600));
        assertThat(partial).doesNotExist();
    }

    @Test
    void failedBackupDeletesNothingAndIsOverdue() throws Exception {
        runAt(zab, 0, 11);
        List<Path> good = backups();
        Files.createDirectory(good.get(0).resolveSibling("00000003-20300101T230000Z-1.backup"));
        ScheduledBackups failing = restartedAt(zab, 23);

        assertThatThrownBy(failing::writeIfDue).hasMessageContaining("already exists");
        assertThat(failing.overdue().toHours()).isEqualTo(2);
        assertThat(backups()).containsAll(good);
    }

    @Test
    void scheduleEndsWhenTheNodeHasClosed() {
        zab.close();

        assertTimeoutPreemptively(Duration.ofSeconds(10), restartedAt(zab, 0)::run);
    }

    private Properties settings(String backupDir) {
        Properties settings = new Properties();
        settings.put("zab.standalone", "true");
        settings.put("zab.data-dir", directory.resolve("data"));
        settings.put("zab.backup.dir", directory.resolve(backupDir));
        return settings;
    }

    @Test
    void refusesUnsafeSettings() {
        Properties settings = settings("other/../data/backups");
        settings.put("zab.backup.keep", "0");
        settings.put("zab.backup.interval", "24ms");
        assertThatThrownBy(() -> Zab.start(settings))
                .hasMessageContainingAll(
                        "inside the data directory", "zab.backup.keep is 0", "zab.backup.interval is 24ms");

        settings.remove("zab.backup.dir");
        assertThatThrownBy(() -> Zab.start(settings)).hasMessageContaining("zab.backup.dir is missing");
    }

    @Test
    @Tag("integration")
    void nodeServesWithAnUnusableDirectoryAndLaterWritesABackupThatRestores() throws Exception {
        Path obstacle = Files.createFile(directory.resolve("backups"));
        Properties settings = settings("backups");
        settings.put("zab.backup.interval", "1s");
        try (Zab first = Zab.start(settings)) {
            first.counter("orders").addAndGet(42).get();
            assertThat(first.backupOverdue()).isPositive();
            CountDownLatch written = new CountDownLatch(3);
            first.node().addMetricsListener(new MetricsListener() {
                @Override
                public void onBackup(long nanos, Throwable failure) {
                    written.countDown();
                }
            });
            Files.delete(obstacle);
            written.await();
        }
        Path file = backups().get(0);
        Backups.restore(file, directory.resolve("restored"), "default", 1, Backups.verify(file), 1 << 27);

        try (Zab restored = Zab.standalone(directory.resolve("restored"))) {
            assertThat(restored.counter("orders").get().get()).isEqualTo(42);
        }
    }
}
