package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Backups;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests what an operator is told about a file that is given in place of a backup. */
@Tag("integration")
class WrongBackupFileTest extends BackupFixture {
    private byte[] backup() throws IOException {
        Running node = nodes.start("1", 1, BackupNodes.ONE);
        node.write("text");
        node.backUp(file);
        node.node().close();
        return Files.readAllBytes(file);
    }

    private void assertNamed(Path wrong, String... parts) {
        assertThatThrownBy(() -> Backups.verify(wrong))
                .isInstanceOf(ZabException.class)
                .hasMessageContainingAll(parts)
                .hasMessageNotContaining("corrupt");
        assertThatThrownBy(() -> Backups.restore(wrong, root.resolve("new"), "new", 1, Zxid.NONE, 0))
                .hasMessageContainingAll(parts);
        assertThat(root.resolve("new")).doesNotExist();
    }

    @Test
    void namesAPackedBackup() throws IOException {
        byte[] backup = backup();
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(backup);
        }
        assertNamed(file, "compressed with gzip", "gzip -dc");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
            out.putNextEntry(new ZipEntry("backup"));
            out.write(backup);
        }
        assertNamed(file, "zip archive", "unzip");
        assertNamed(Files.write(file, Base64.getEncoder().encode(backup)), "Base64");
        assertNamed(Files.writeString(file, "backup" + "\0".repeat(251) + "ustar"), "tar archive");
    }

    @ParameterizedTest
    @CsvSource({
        "28b52ffd00,zstd",
        "fd377a585a00,xz",
        "425a683931,bzip2",
        "5a4b534e00,ZooKeeper",
        "0000,zeros",
        "0102,another kind"
    })
    void namesABinaryFormat(String hex, String name) throws IOException {
        assertNamed(Files.write(file, HexFormat.of().parseHex(hex)), name);
    }

    @ParameterizedTest
    @CsvSource({
        "'',empty",
        "' <!DOCTYPE html>',HTML",
        "'{\"error\":1}',JSON",
        "HTTP/1.1 200 OK,headers",
        "Forbidden,text"
    })
    void namesAFailedDownload(String text, String name) throws IOException {
        assertNamed(Files.writeString(file, text), name, "again");
    }

    @Test
    void tellsTruncationFromCorruption() throws IOException {
        byte[] backup = backup();
        for (int length = 1; length < backup.length; length++) {
            assertNamed(Files.write(file, Arrays.copyOf(backup, length)), "truncated after " + length + " bytes");
        }
        for (int offset = 3; offset < backup.length; offset++) {
            byte[] flipped = backup.clone();
            flipped[offset] ^= 0x10;
            Files.write(file, flipped);
            assertThatThrownBy(() -> Backups.verify(file)).hasMessageContaining("is corrupt");
        }
    }

    @Test
    void namesADirectoryAndItsFiles() throws IOException {
        backup();

        assertNamed(root.resolve("1"), "a data directory", "Salvage");
        assertNamed(file.getParent(), "a directory", "the backup in it");
        assertNamed(root.resolve("1/log/0000000000000000-1.log"), "log segment", "Salvage");
        assertNamed(root.resolve("1/meta"), "meta file");
        assertNamed(root.resolve("1/identity"), "identity file");
    }

    @Test
    void warnsThatASnapshotLacksTheLog() throws IOException {
        Path snapshot = Files.write(root.resolve("0000000400000005.snap"), backup());
        Logger logger = (Logger) LoggerFactory.getLogger(Backups.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            assertThat(Backups.verify(snapshot)).isEqualTo(Backups.verify(file));
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list).singleElement().asString().contains("is a snapshot", "Salvage the directory");
    }
}
