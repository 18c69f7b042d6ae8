package io.zab.server.cli;

import static io.zab.server.cli.CommandRun.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.http.internal.json.JsonReader;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("integration")
class CheckBackupFolderTest {
    private final TestCluster<Coordination> cluster = start();

    @TempDir
    Path root;

    private static TestCluster<Coordination> start() {
        return TestCluster.start(1, builder -> {
            Coordination zab = Coordination.create();
            builder.mount(zab.mount());
            return zab;
        });
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Path writeAndBackUp(TestCluster<Coordination> source, String name) throws Exception {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        source.get(1).counter("bookings").addAndGet(1).get();
        source.node(1).admin().backup(file, Duration.ofMinutes(1)).get();
        return file;
    }

    private static String check(Path from) throws Exception {
        return expect(0, "check-backup", "--from", from).out();
    }

    @Test
    void listsTheLatestBackupOfEachClusterWhateverItsNameAndTime() throws Exception {
        Path old = writeAndBackUp(cluster, "node-2/00000009-20310101T000000Z-2.backup");
        Path latest = writeAndBackUp(cluster, "node-1/00000001-20300101T000000Z-1.backup");
        Files.setLastModifiedTime(latest, FileTime.fromMillis(0));
        try (var other = start()) {
            Path empty = writeAndBackUp(other, "node-1/empty");
            other.restore(old);
            Path drill = writeAndBackUp(other, "drill.backup");

            assertThat(check(root))
                    .contains(
                            check(latest),
                            check(empty),
                            check(drill),
                            "3 clusters",
                            other.node(1).admin().clusterId())
                    .doesNotContain(old.toString(), "damaged");
        }
    }

    @Test
    void namesDamagedFilesAndListsTheBackupBeforeThem() throws Exception {
        Path intact = writeAndBackUp(cluster, "1.backup");
        Path truncated = writeAndBackUp(cluster, "second");
        byte[] bytes = Files.readAllBytes(truncated);
        Files.write(root.resolve(".zab-backup-1.tmp"), bytes);
        Files.write(truncated, Arrays.copyOf(bytes, bytes.length - 1));
        bytes[bytes.length / 2] ^= 1;
        Path flipped = Files.write(root.resolve("3.backup"), bytes);
        Path empty = Files.createFile(root.resolve("4.backup"));
        Files.writeString(root.resolve("notes.txt"), "no backup");

        assertThat(check(root))
                .contains(check(intact), truncated.toString(), flipped.toString(), empty.toString())
                .doesNotContain("notes.txt", ".zab-backup");
        var result = JsonReader.parseObject(
                expect(0, "check-backup", "--json", "--from", root).out());
        assertThat((List<?>) result.get("damaged")).hasSize(3);
        assertThat(result)
                .containsEntry(
                        "clusters",
                        List.of(Map.of(
                                "clusterId", cluster.node(1).admin().clusterId(),
                                "zxid", Backups.verify(intact).toString(),
                                "file", intact.toString(),
                                "bytes", Files.size(intact),
                                "intact", 1L)));
    }

    @Test
    void failsIfNoBackupIsIntact() throws Exception {
        assertThat(expect(1, "check-backup", "--from", root).err()).contains("no intact backup");
        Files.createFile(root.resolve("1.backup"));
        assertThat(expect(1, "check-backup", "--from", root).out()).contains("1.backup");
    }

    @Test
    void advisesToSalvageADataDirectory() throws Exception {
        Path file = writeAndBackUp(cluster, "1.backup");
        Backups.restore(file, root.resolve("data"), "restored", 1, Backups.verify(file), 1L << 27);

        assertThat(expect(1, "check-backup", "--from", root.resolve("data")).err())
                .contains("Salvage it");
        assertThat(check(root)).doesNotContain(".snap", "damaged");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A symbolic link needs a privilege")
    void followsLinksButNoLoop() throws Exception {
        Path share = writeAndBackUp(cluster, "share/1.backup").getParent();
        Files.createSymbolicLink(share.resolve("loop"), share);

        assertThat(check(Files.createSymbolicLink(root.resolve("link"), share)))
                .contains("link/1.backup is intact")
                .doesNotContain("damaged");
    }
}
