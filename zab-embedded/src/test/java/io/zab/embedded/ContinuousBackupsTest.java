package io.zab.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Replicated;
import io.zab.Since;
import io.zab.Zxid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("integration")
class ContinuousBackupsTest {
    record Shop(Map<String, String> stock) {}

    record Grown(Map<String, String> stock, @Since(2) Map<String, Long> sold) {}

    record Misreading(Map<String, String> stock, @Since(2) Map<String, String> sold) {}

    private final Properties settings = new Properties();
    private Path backups;

    @TempDir
    Path root;

    @BeforeEach
    void configure() {
        backups = root.resolve("backups");
        settings.putAll(Map.of(
                "zab.standalone",
                "true",
                "zab.data-dir",
                root.resolve("data"),
                "zab.backup.dir",
                backups,
                "zab.backup.continuous",
                "true"));
    }

    private Zab start(Replicated<?> record) throws Exception {
        Zab zab = Zab.start(settings, node -> node.mount(record.mount()));
        zab.node().awaitMountsActive(Duration.ofMinutes(1));
        return zab;
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (NoSuchFileException | UncheckedIOException _) {
                // The node has just deleted a file.
            }
            assertThat(deadline - System.nanoTime()).as("the time left").isPositive();
            LockSupport.parkNanos(10_000_000);
        }
    }

    private void awaitCopied(Zab zab) throws Exception {
        Zxid last = zab.node().readBarrier().get();
        await(() -> !files(".backup").isEmpty()
                && !Backups.verify(backups).isBefore(last)
                && zab.backupLag().isZero());
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(backups)) {
            return all.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .toList();
        }
    }

    private boolean anyFileHas(String text) throws IOException {
        for (Path file : files("")) {
            if (Files.readString(file, ISO_8859_1).contains(text)) {
                return true;
            }
        }
        return false;
    }

    @Test
    void mapAddedAfterTheLastBackupIsLoadedAndCheckedWithItsLayout() throws Exception {
        var first = Replicated.of(1, "shop", Shop.class);
        Zxid early;
        try (Zab zab = start(first)) {
            awaitCopied(zab);
            first.execute(shop -> shop.stock().put("tea", "green")).get();
            early = zab.node().readBarrier().get();
        }
        var second = Replicated.of(1, "shop", Grown.class);
        try (Zab zab = start(second)) {
            second.execute(shop -> shop.sold().put("tea", 3L)).get();
            awaitCopied(zab);
        }
        assertThat(files(".backup")).hasSize(1);

        var latest = Replicated.of(1, "shop", Grown.class);
        Backups.load(backups, latest.mount());
        assertThat(latest.readLocal().get()).isEqualTo(new Grown(Map.of("tea", "green"), Map.of("tea", 3L)));

        var earlier = Replicated.of(1, "shop", Shop.class);
        assertThat(Backups.load(backups, earlier.mount(), early)).isEqualTo(early);
        assertThat(earlier.readLocal().get().stock()).containsOnlyKeys("tea");

        assertThatThrownBy(() -> Backups.load(
                        backups, Replicated.of(1, "shop", Misreading.class).mount()))
                .hasMessageContainingAll("would misread", "sold");
    }

    @Test
    void releaseThatCannotReadTheCopiedLogWritesABackup() throws Exception {
        var first = Replicated.of(1, "shop", Grown.class);
        try (Zab zab = start(first)) {
            awaitCopied(zab);
            first.execute(shop -> shop.stock().put("tea", "green")).get();
        }
        // The operator declares the changed release correct. The map is empty, and no snapshot has its layout.
        Files.delete(root.resolve("data/layout-1"));

        try (Zab zab = start(Replicated.of(1, "shop", Misreading.class))) {
            await(() -> files(".backup").size() == 2);
            awaitCopied(zab);
        }

        var loaded = Replicated.of(1, "shop", Misreading.class);
        Backups.load(backups, loaded.mount());
        assertThat(loaded.readLocal().get().stock()).containsOnlyKeys("tea");
    }

    @Test
    void deletedDataLeavesTheFolderWithItsLastBackup() throws Exception {
        var shop = Replicated.of(1, "shop", Shop.class);
        try (Zab zab = start(shop)) {
            awaitCopied(zab);
            shop.execute(all -> all.stock().put("a", "ada@example.com")).get();
            shop.execute(all -> all.stock().remove("a")).get();
        }
        assertThat(anyFileHas("ada@example.com")).isTrue();

        settings.putAll(Map.of("zab.backup.interval", "1s", "zab.backup.keep", "1"));
        try (Zab _ = start(Replicated.of(1, "shop", Shop.class))) {
            await(() -> !anyFileHas("ada@example.com"));
        }
    }

    @Test
    void logFilesAreAlsoDeletedAfterTheCopyIsTurnedOff() throws Exception {
        try (Zab zab = start(Replicated.of(1, "shop", Shop.class))) {
            awaitCopied(zab);
        }
        assertThat(files(".log")).isNotEmpty();

        settings.putAll(Map.of("zab.backup.interval", "1s", "zab.backup.keep", "1", "zab.backup.continuous", "false"));
        try (Zab zab = start(Replicated.of(1, "shop", Shop.class))) {
            await(() -> files(".log").isEmpty());
            assertThat(zab.backupLag()).isZero();
        }
    }

    @Test
    void earlyBackupsDoNotPushOutTheHistory() throws Exception {
        settings.put("zab.backup.keep", "2");
        for (int count = 1; count <= 3; count++) {
            int expected = count;
            try (Zab zab = start(Replicated.of(1, "shop", Shop.class))) {
                await(() -> files(".backup").size() == expected);
                awaitCopied(zab);
            }
            for (Path file : files(".log")) {
                Files.delete(file);
            }
        }
        assertThat(files(".backup")).hasSize(3);
    }

    @Test
    void copyNeedsADirectory() {
        settings.remove("zab.backup.dir");

        assertThatThrownBy(() -> Zab.start(settings)).hasMessageContaining("zab.backup.dir is missing");
    }
}
