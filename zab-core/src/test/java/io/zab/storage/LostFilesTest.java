package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files that another program removes or empties under an open store. Windows does not allow most of this. */
@DisabledOnOs(OS.WINDOWS)
class LostFilesTest {
    private static final String OLD_SEGMENT = new SegmentName(z(1, 0), Meta.FIRST.generation()).path();
    private static final String NEW_SEGMENT = new SegmentName(z(1, 1), Meta.FIRST.generation()).path();

    @TempDir
    private Path data;

    private DiskStore store;

    @BeforeEach
    void fill() throws IOException {
        store = open(new FileDisk(data), 1);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)));
        store.writeSnapshot(new SnapshotHeader(z(1, 0), EpochEnds.of(z(1, 0), 0), List.of(), List.of()))
                .close();
        store.perform(new StoreOp.PublishSnapshot(z(1, 0), z(1, 0)));
        assertThat(store.lostFiles()).as("after the store's own deletions").isEmpty();
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    static List<String> neededFiles() {
        return List.of("identity", "meta", OLD_SEGMENT, NEW_SEGMENT, Snapshots.path(z(1, 0)));
    }

    static List<String> openFiles() {
        return List.of("meta", NEW_SEGMENT);
    }

    @ParameterizedTest
    @MethodSource("neededFiles")
    void reportsDeletedFile(String name) throws IOException {
        Files.delete(data.resolve(name));
        assertThat(store.lostFiles()).containsExactly(name);
    }

    @ParameterizedTest
    @MethodSource("openFiles")
    void openFileReplacedByCopyIsNotLost(String name) throws IOException {
        replaceByCopy(name);
        assertThat(store.lostFiles()).isEmpty();
    }

    private void replaceByCopy(String name) throws IOException {
        Path copy = Files.copy(data.resolve(name), data.resolve("copy"));
        Files.move(copy, data.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void reportsReplacedMetaOnceItLacksAWrite() throws IOException {
        replaceByCopy("meta");
        promise(store, 2);
        assertThat(store.lostFiles()).containsExactly("meta");
    }

    @Test
    void completeSegmentThatWasReplacedIsNotLost() throws IOException {
        replaceByCopy(OLD_SEGMENT);
        append(store, batch(z(1, 2)));
        assertThat(store.lostFiles()).isEmpty();
    }

    /** The copy is as long as the original, because a segment is preallocated. */
    @Test
    void reportsReplacedSegmentWhileItLacksAWrite(@TempDir Path other) throws IOException {
        store.close();
        data = other;
        store = open(new FileDisk(data), 1 << 20);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1));
        String name = new SegmentName(Zxid.NONE, Meta.FIRST.generation()).path();
        Path original = Files.createLink(data.resolve("original"), data.resolve(name));
        replaceByCopy(name);
        append(store, batch(z(1, 0)));
        Files.write(data.resolve(name), new byte[(int) Files.size(original)], StandardOpenOption.APPEND);
        assertThat(store.lostFiles()).containsExactly(name);

        Files.move(original, data.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        assertThat(store.lostFiles()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("neededFiles")
    void reportsEmptiedFile(String name) throws IOException {
        Files.write(data.resolve(name), new byte[0]);
        assertThat(store.lostFiles()).containsExactly(name);
    }

    @ParameterizedTest
    @MethodSource("neededFiles")
    void reportsFileThatLogRotationReplacedByAnEmptyOne(String name) throws IOException {
        Files.move(data.resolve(name), data.resolve(name + ".1"));
        Files.createFile(data.resolve(name));
        assertThat(store.lostFiles()).containsExactly(name);
    }

    @Test
    void segmentThatTheSnapshotCoversIsNotNeeded() throws IOException {
        store.writeSnapshot(new SnapshotHeader(z(1, 1), EpochEnds.of(z(1, 1), 0), List.of(), List.of()))
                .close();
        store.perform(new StoreOp.PublishSnapshot(z(1, 1), z(1, 0)));
        Files.delete(data.resolve(OLD_SEGMENT));

        assertThat(store.lostFiles()).isEmpty();
        store.close();
        store = open(new FileDisk(data), 1);
        assertThat(store.recovered().quarantine()).isZero();
    }

    @Test
    void truncationLosesNoFile() throws IOException {
        store.perform(new StoreOp.Truncate(z(1, 1), z(1, 0)));
        assertThat(store.lostFiles()).isEmpty();
        promise(store, 2);
        append(store, epoch(z(1, 1), 2));
        assertThat(store.lostFiles()).isEmpty();
    }

    @Test
    void installationOfASnapshotLosesNoFile() throws IOException {
        SnapshotHeader header = new SnapshotHeader(z(1, 9), EpochEnds.of(z(1, 9), 0), List.of(), List.of());
        store.writeSnapshot(header).close();
        byte[] file = Files.readAllBytes(data.resolve(Snapshots.writtenPath(z(1, 9))));
        store.discardSnapshot(z(1, 9));

        store.perform(new StoreOp.ReceiveChunk(z(1, 9), 0, ByteBuffer.wrap(file)));
        assertThat(store.lostFiles()).isEmpty();
        store.perform(new StoreOp.InstallSnapshot(header));
        assertThat(store.lostFiles()).isEmpty();
    }

    @Test
    void reportsTruncatedSegmentEvenAfterItGrewAgain() throws IOException {
        Path segment = data.resolve(NEW_SEGMENT);
        int size = (int) Files.size(segment);
        Files.write(segment, new byte[0]);
        assertThat(store.lostFiles()).containsExactly(NEW_SEGMENT);

        Files.write(segment, new byte[size]);
        assertThat(store.lostFiles()).containsExactly(NEW_SEGMENT);
    }
}
