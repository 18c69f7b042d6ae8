package io.zab.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class NewFileTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void nextBackupDeletesOnlyAbandonedTemporaryFiles(@TempDir Path directory) throws Exception {
        try (NewFile running = NewFile.create(directory.resolve("first"))) {
            String name = running.temporary().getFileName().toString();
            Path killed = Files.createFile(directory.resolve(name.replaceFirst("(\\d{10})\\d+", "$1" + "20000000001")));
            Path old = Files.setLastModifiedTime(
                    Files.createFile(directory.resolve(".zab-backup-1.tmp")), FileTime.fromMillis(1000));
            Path other = Files.setLastModifiedTime(
                    Files.createFile(directory.resolve("other.tmp")), FileTime.fromMillis(1000));
            Path remote = Files.createFile(directory.resolve(".zab-backup-999999999920000000001.tmp"));

            NewFile.create(directory.resolve("second")).close();

            assertThat(List.of(killed, old)).noneMatch(Files::exists);
            assertThat(List.of(running.temporary(), other, remote)).allMatch(Files::exists);
        }
    }
}
