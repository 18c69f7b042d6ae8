package io.zab.zookeeper.internal.migration;

import static io.zab.zookeeper.internal.migration.TreeFiles.OPEN;
import static io.zab.zookeeper.internal.migration.TreeFiles.SOURCE_ZXID;
import static io.zab.zookeeper.internal.migration.TreeFiles.node;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StartException;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An invalid tree is refused when it is written, and an invalid file before a node exists. */
class TreeFileTest {
    @TempDir
    Path directory;

    private Path file() {
        return directory.resolve("tree.bin");
    }

    private void assertRefused(String phrase) {
        assertThatThrownBy(() -> ZkServer.builder().importTree(file()).build())
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(file().toString(), phrase);
    }

    @Test
    void refusesAFileThatIsTruncatedOrCorruptAtAnyByte() throws IOException {
        byte[] intact = Files.readAllBytes(TreeFiles.write(file(), List.of(node("/", null), node("/a", new byte[3]))));
        assertThat(TreeFile.verify(file()).nodes()).isEqualTo(2);

        for (int offset = 0; offset < intact.length; offset++) {
            Files.write(file(), Arrays.copyOf(intact, offset));
            assertRefused("Nothing was written");
            byte[] flipped = intact.clone();
            flipped[offset] ^= (byte) (1 << offset % 8);
            Files.write(file(), flipped);
            assertRefused("Nothing was written");
        }
        Files.write(file(), Arrays.copyOf(intact, intact.length + 1));
        assertRefused("checksum is wrong");
    }

    @Test
    void writerStillProducesTheStoredFile() throws Exception {
        long time = 1_800_000_000_000L;
        List<ZkTreeWriter.Permission> shared = List.of(
                new ZkTreeWriter.Permission(1, "world", "anyone"),
                new ZkTreeWriter.Permission(30, "digest", "ann:hash"));

        TreeFiles.write(
                file(),
                List.of(
                        new ZkTreeWriter.Node("/", "root".getBytes(UTF_8), OPEN, false, 0, 0, 0, 9, 10, 11, 1, 0, 4),
                        new ZkTreeWriter.Node("/box", null, OPEN, true, 0, 1, 2, 3, 4, 5, 6, 7, 8),
                        new ZkTreeWriter.Node(
                                "/box/größe-名", new byte[0], shared, false, 0, 11, 12, 13, 14, 15, 16, 17, 18),
                        new ZkTreeWriter.Node(
                                "/ttl",
                                "t".getBytes(UTF_8),
                                OPEN,
                                false,
                                (1L << 40) - 1,
                                21,
                                time,
                                23,
                                time,
                                25,
                                26,
                                27,
                                28)));

        assertThat(file()).hasSameBinaryContentAs(TreeFiles.stored());
        // A cluster recognizes the file that it has imported by this id.
        assertThat(TreeFile.verify(TreeFiles.stored()).id()).isEqualTo(0x12216752e6b9552dL);
    }

    @Test
    void refusesAMissingOrForeignFile() throws IOException {
        assertRefused("Check the path");
        Files.writeString(file(), "tickTime=2000\ndataDir=/var/lib/zookeeper\n");
        assertRefused("not an exported tree");
    }

    @Test
    void refusesATreeAboveTheLimit() throws IOException {
        TreeFiles.write(file(), List.of(node("/", new byte[5000])));

        assertThatThrownBy(() ->
                        ZkServer.builder().treeBytesMax(5000).importTree(file()).build())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the limit is 5000");
    }

    @ParameterizedTest
    @CsvSource({
        "/a, out of order",
        "/ /, out of order",
        "/ /b /a, out of order",
        "/ /a /a, out of order",
        "/ /a/b, out of order",
        "/ /a /b /a/c, out of order",
        "/ /a/, path is invalid",
        "/ /zookeeper /zookeeper/quota, keeps its own"
    })
    void writerRefusesPathsThatFormNoTreeAndLeavesNoFile(String paths, String phrase) {
        List<ZkTreeWriter.Node> nodes =
                Stream.of(paths.split(" ")).map(path -> node(path, null)).toList();

        assertThatThrownBy(() -> TreeFiles.write(file(), nodes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(phrase);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void writerRefusesInvalidFields() throws IOException {
        try (ZkTreeWriter writer = ZkTreeWriter.create(file(), SOURCE_ZXID)) {
            assertThatThrownBy(() ->
                            writer.add(new ZkTreeWriter.Node("/", null, List.of(), false, 0, 0, 0, 0, 0, 0, 0, 0, 0)))
                    .hasMessageContaining("ACL is empty");
            assertThatThrownBy(
                            () -> writer.add(new ZkTreeWriter.Node("/", null, OPEN, true, 0, 0, 0, 0, 0, 0, 0, 0, 0)))
                    .hasMessageContaining("must be persistent");
            assertThatThrownBy(
                            () -> writer.add(new ZkTreeWriter.Node("/", null, OPEN, false, -1, 0, 0, 0, 0, 0, 0, 0, 0)))
                    .hasMessageContaining("The TTL is -1");
            assertThatThrownBy(() -> writer.add(
                            new ZkTreeWriter.Node("/", null, OPEN, false, 0, SOURCE_ZXID + 1, 0, 0, 0, 0, 0, 0, 0)))
                    .hasMessageContaining("after the last one");
            assertThatThrownBy(writer::commit).hasMessageContaining("no node");
        }
    }

    @Test
    void writerNeverReplacesAFile() throws IOException {
        try (ZkTreeWriter writer = ZkTreeWriter.create(file(), SOURCE_ZXID)) {
            writer.add(node("/", null));
            Files.writeString(file(), "precious");

            assertThatThrownBy(writer::commit).isInstanceOf(FileAlreadyExistsException.class);
        }
        assertThatThrownBy(() -> ZkTreeWriter.create(file(), 0)).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file()).hasContent("precious");
    }
}
