package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DatabaseFiles;
import io.zab.Snapshot;
import io.zab.runtime.mount.OpenViews;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The format of the files, and what is left after each failure. */
class DatabaseFilesTest {
    private static final Path FROZEN = Path.of("../compatibility/files/format-1.bin");

    @TempDir
    Path root;

    private final Tally database = new Tally() {
        @Override
        public byte[] open(Path in) throws IOException {
            assertThat(open).isFalse();
            if (Files.exists(in.resolve("corrupt"))) {
                throw new IOException("a corrupt database");
            }
            open = true;
            return null;
        }
    };
    private Path folder;

    @BeforeEach
    void open() throws IOException {
        folder = Files.createDirectory(root.resolve("database"));
        database.open(folder);
    }

    @AfterEach
    void databaseIsOpenAndNothingIsBesideIt() {
        assertThat(database.open).isTrue();
        assertThat(database.violations).isEmpty();
        assertThat(TallyCluster.list(root)).containsExactly(folder);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "It needs a sparse file")
    void copyThatWouldFillTheDiskIsReleasedUnwritten() throws IOException {
        try (var sparse = new RandomAccessFile(folder.resolve("large").toFile(), "rw")) {
            sparse.setLength(Files.getFileStore(folder).getTotalSpace());
        }
        List<Boolean> wanted = new ArrayList<>();

        assertThatThrownBy(() -> written(DatabaseFiles.snapshot(folder, _ -> wanted::add)))
                .hasMessageContaining("Add disk space");
        assertThat(wanted).containsExactly(false);
    }

    @Test
    void unpackFillsOnlyAnEmptyFolderAndLeavesNothingAfterAFailure(@TempDir Path other) throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("a")).resolve("b"), "rows");
        byte[] bytes = written(DatabaseFiles.ofClosed(folder));
        Path target = other.resolve("new/copy");

        assertThatThrownBy(() -> unpack(target, Arrays.copyOf(bytes, bytes.length - 1)))
                .isInstanceOf(IOException.class);
        assertThat(target).isEmptyDirectory();
        unpack(target, bytes);
        assertThatThrownBy(() -> unpack(target, bytes)).hasMessageContaining("is not empty");
        assertThat(target.resolve("a/b")).hasContent("rows");
    }

    private static void unpack(Path target, byte[] bytes) throws IOException {
        DatabaseFiles.unpack(target, new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    private static byte[] written(Snapshot snapshot) throws IOException {
        var bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private void restore(byte[] bytes) throws IOException {
        DatabaseFiles.restore(database, folder, new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    private void assertRejected(int kind, String name, long length, String message) throws IOException {
        byte[] bytes = written(out -> {
            FileArchive.writeHead(out);
            out.writeByte(kind);
            out.writeUTF(name);
            out.writeLong(length);
            out.writeByte(0);
        });
        assertThatThrownBy(() -> restore(bytes)).isInstanceOf(IOException.class).hasMessageContaining(message);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void frozenExampleReplacesTheFilesAndIsWrittenAlike() throws IOException {
        Path stale = Files.createFile(folder.resolve("stale"));
        restore(Files.readAllBytes(FROZEN));

        assertThat(stale).doesNotExist();
        assertThat(folder.resolve("LOCK")).isEmptyFile();
        assertThat(folder.resolve("data/000001.sst")).hasContent("rows");
        assertThat(folder.resolve("data/unused")).isEmptyDirectory();
        assertThat(FROZEN).hasBinaryContent(written(DatabaseFiles.ofClosed(folder)));
    }

    @Test
    void truncationAtAnyByteLeavesAnEmptyDatabaseOpen() throws IOException {
        byte[] whole = Files.readAllBytes(FROZEN);
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> restore(part)).isInstanceOf(IOException.class);
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    @Tag("integration")
    @DisabledOnOs(OS.WINDOWS)
    void restoreSyncsEachFileAndFolder(@TempDir Path other) throws IOException {
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            restore(Files.readAllBytes(FROZEN));
            recording.dump(other.resolve("syncs.jfr"));
        }
        try (Stream<Path> all = Files.walk(folder)) {
            assertThat(RecordingFile.readAllEvents(other.resolve("syncs.jfr")))
                    .filteredOn(event -> event.getEventType().getName().equals("jdk.FileForce"))
                    .map(event -> event.getString("path"))
                    .containsAll(all.map(Path::toString).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "../outside", "a/../../outside", "a//b", "a/", "..\\outside", "a\0b"})
    void badNameIsRejected(String name) throws IOException {
        assertRejected(1, name, 0, "is invalid");
        assertRejected(2, name, 0, "is invalid");
    }

    @Test
    void badEntryOrDatabaseIsRejected() throws IOException {
        assertRejected(1, root.resolve("absolute").toString(), 0, "is invalid");
        assertRejected(3, "a", 0, "unknown kind 3");
        assertRejected(1, "a", -1, "a length of -1");
        assertRejected(1, "corrupt", 0, "a corrupt database");
    }

    @Test
    void rowsAndNewerFormatsAreRejected() throws IOException {
        assertThatThrownBy(() -> restore(new byte[1])).hasMessageContaining("not written by DatabaseFiles");
        byte[] newer = Files.readAllBytes(FROZEN);
        newer[7] = 2;
        assertThatThrownBy(() -> restore(newer)).hasMessageContaining("format 2");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void writerRejectsSymbolicLinksAndBackslashes() throws IOException {
        Path file = Files.createFile(folder.resolve("a\\b"));
        Snapshot linked = DatabaseFiles.snapshot(
                folder,
                target -> _ ->
                        Files.createSymbolicLink(Files.createDirectory(target).resolve("link"), folder));
        assertThatThrownBy(() -> written(linked)).hasMessageContaining("symbolic link");
        assertThat(file).exists();
        assertThatThrownBy(() -> written(DatabaseFiles.ofClosed(folder))).hasMessageContaining("is invalid");
    }

    @ParameterizedTest
    @CsvSource({"a, same", "a, longer", "c, new", "b, ''"})
    void fileThatChangesDuringTheCopyFailsIt(String name, String content) throws IOException {
        Files.setLastModifiedTime(Files.writeString(folder.resolve("a"), "rows"), FileTime.fromMillis(0));
        Files.writeString(folder.resolve("b"), "rows");
        var out = new DataOutputStream(new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                if (b == 'r') {
                    Files.writeString(folder.resolve(name), content);
                }
            }
        });
        assertThatThrownBy(() -> DatabaseFiles.ofClosed(folder).writeTo(out))
                .hasMessageContaining(name + " changed while");
    }

    @Test
    void unwantedCopyIsReleasedOnce() {
        List<Boolean> calls = new ArrayList<>();
        try (var group = new OpenViews().newGroup()) {
            group.add(DatabaseFiles.snapshot(folder, target -> {
                FileTally.create(target, 1);
                return calls::add;
            }));
        }
        assertThat(calls).containsExactly(false);
    }

    @Test
    void copierThatCreatesNoTargetFailsTheCopy() {
        assertThatThrownBy(() -> written(DatabaseFiles.snapshot(folder, _ -> DatabaseFiles.Copy.DONE)))
                .hasMessageContaining("is not a folder");
    }
}
