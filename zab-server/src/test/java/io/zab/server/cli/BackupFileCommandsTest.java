package io.zab.server.cli;

import static io.zab.server.cli.CommandRun.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Storage;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.http.internal.json.JsonReader;
import io.zab.recipes.Coordination;
import io.zab.server.program.Terminal;
import io.zab.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The command {@code check-backup}, and {@code salvage} on a corrupt directory. */
@Timeout(120)
@Tag("integration")
class BackupFileCommandsTest {
    private Path data;
    private Path file;

    @BeforeEach
    void fillDirectory(@TempDir Path root) throws Exception {
        data = root.resolve("data");
        file = root.resolve("backup");
        try (TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
            Coordination zab = Coordination.create();
            builder.storage(Storage.directory(data)).mount(zab.mount());
            return zab;
        })) {
            cluster.get(1).counter("kept").addAndGet(1).get();
            cluster.get(1).counter("lost").addAndGet(1).get();
        }
    }

    private String checkBackup(String... options) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        CheckBackupCommand command =
                CommandLine.populateCommand(new CheckBackupCommand(new Terminal(out, out)), options);
        assertThat(command.call()).isZero();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void checkBackupPrintsTheZxidOrWhatIsWrong() throws Exception {
        expect(0, "salvage", "--data", data, "--out", file);
        Zxid zxid = Backups.verify(file);

        assertThat(checkBackup("--from", file.toString())).contains("is intact: the state up to " + zxid);
        assertThat(JsonReader.parseObject(checkBackup("--from", file.toString(), "--json")))
                .containsEntry("zxid", zxid.toString())
                .containsEntry("bytes", Files.size(file));
        Files.writeString(file, "<html>");
        assertThatThrownBy(() -> checkBackup("--from", file.toString()))
                .isInstanceOf(ZabException.class)
                .hasMessageContaining("HTML");
    }

    @Test
    void salvageOfACorruptDirectoryNeedsTheRightConfirmation() throws Exception {
        Path segment = data.resolve("log/0000000000000000-1.log");
        String log = Files.readString(segment, StandardCharsets.ISO_8859_1);
        Files.writeString(segment, log.replace("lost", "LOST"), StandardCharsets.ISO_8859_1);
        Zxid zxid = Backups.planSalvage(data).zxid();

        assertThat(expect(4, "salvage", "--data", data, "--out", file).err())
                .contains("is corrupt", "Everything after " + zxid + " is lost", "--accept-loss-after " + zxid);
        assertThat(expect(4, "salvage", "--data", data, "--out", file, "--accept-loss-after", "9:9")
                        .err())
                .contains("is 9:9", "--accept-loss-after " + zxid);
        expect(2, "salvage", "--data", data, "--out", file, "--accept-loss-after", "yes");
        assertThat(file).doesNotExist();

        expect(0, "salvage", "--data", data, "--out", file, "--accept-loss-after", zxid);
        assertThat(Backups.verify(file)).isEqualTo(zxid);
    }
}
