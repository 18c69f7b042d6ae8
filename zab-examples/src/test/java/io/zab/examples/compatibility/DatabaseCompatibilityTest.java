package io.zab.examples.compatibility;

import static io.zab.examples.compatibility.DatabaseFixture.CODEC;
import static io.zab.examples.compatibility.DatabaseFixture.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DataDirectoryException;
import io.zab.ZabNode;
import io.zab.codec.CodecLayout;
import io.zab.protocol.control.Note;
import io.zab.testkit.Layouts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the databases and layouts that released versions wrote with {@link DatabaseFixtureWriter}. */
@Timeout(120)
class DatabaseCompatibilityTest {
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    private final DatabaseFixture database = new DatabaseFixture();

    @TempDir
    private Path root;

    static List<Path> fixtures() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../compatibility/database"))) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void nodeAppliesOnlyTheCommandsAfterTheBookmark(Path fixture) throws Exception {
        unzip(fixture);

        try (ZabNode node = database.start(root.resolve(DatabaseFixture.NODE))) {
            node.awaitReady(DEADLINE);

            assertThat(database.add(4000)).isEqualTo(4321);
            assertThat(database.applied).containsExactly(300L, 4000L);
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void checkpointMarkerRevealsAnOlderLog(Path fixture) throws IOException {
        unzip(fixture);
        Path older = root.resolve(DatabaseFixture.OLDER_NODE);
        Files.move(older.resolve("state"), root.resolve("older-state"));
        Files.move(root.resolve(DatabaseFixture.NODE).resolve("state"), older.resolve("state"));

        assertThatThrownBy(() -> database.start(older).close())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("is ahead of the log");
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void backupFillsANewDatabase(Path fixture) throws Exception {
        unzip(fixture);
        Path backup = root.resolve(DatabaseFixture.BACKUP);
        Path dataDir = root.resolve("restored");
        Backups.restore(backup, dataDir, "fixture", 1, Backups.verify(backup), EPOCH_ABOVE);

        try (ZabNode node = database.start(dataDir)) {
            node.awaitReady(DEADLINE);

            assertThat(database.add(4000)).isEqualTo(4021);
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void layoutFilesStillDescribeTheSameRecords(Path fixture) throws IOException {
        unzip(fixture);

        Layouts.assertCompatible(CODEC, root.resolve(DatabaseFixture.LAYOUT_FILE));
        String stored = Files.readString(root.resolve(DatabaseFixture.NODE).resolve("layout-1"));
        assertThat(CodecLayout.of(CODEC)).contains(CodecLayout.parse(stored));
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void nodeAnnouncesTheSameLayoutAsTheRelease(Path fixture) throws IOException {
        unzip(fixture);
        List<Note> notes = new ArrayList<>();
        DatabaseFixture.layoutGuard().announce(notes::add);

        assertThat(layoutIn(notes.get(0).encode()))
                .isEqualTo(layoutIn(Files.readAllBytes(root.resolve(DatabaseFixture.LAYOUT_NOTE))));
    }

    /** The compressed bytes may differ between JDKs. */
    private static byte[] layoutIn(byte[] encodedNote) throws IOException {
        Note.Layout note = (Note.Layout) Note.decode(encodedNote);
        assertThat(note.mount()).isOne();
        byte[] compressed = new byte[note.compressed().remaining()];
        note.compressed().get(compressed);
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            return in.readAllBytes();
        }
    }

    private void unzip(Path fixture) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(fixture))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = root.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(zip, target);
                }
            }
        }
    }
}
