package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Zxid;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.disk.FileDisk;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A checkpoint and an export can share a zxid, so each one's chunks pass their checksums under the other's head. */
class SwappedHeadTest {
    private static final Zxid AT = z(1, 1);
    private static final SnapshotHeader HEADER = SnapshotTest.header(AT);
    private static final UUID FOLDER = new UUID(7, 9);

    @TempDir
    Path directory;

    /** Returns a store with a database, whose base holds the bytes of a checkpoint that names {@code folder}. */
    private DiskStore withBase(int format, UUID folder) throws IOException {
        DiskStore store = Histories.open(new FileDisk(directory));
        Files.createDirectories(directory.resolve(Checkpoint.STATE_FOLDER).resolve(FOLDER.toString()));
        Files.createFile(directory.resolve(Checkpoint.STATE_FOLDER).resolve(FOLDER + Checkpoint.MARKER_SUFFIX));
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)));
        try (DataOutputStream out = new DataOutputStream(store.writeSnapshot(HEADER, format))) {
            new Checkpoint(0, folder, 2).write(out);
        }
        store.perform(new StoreOp.PublishSnapshot(AT, Zxid.NONE));
        return store;
    }

    private void overwriteHead(String file, int format) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.resolve(file), StandardOpenOption.WRITE)) {
            channel.write(SnapshotFormat.encodeHead(HEADER, format));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void checkpointUnderAnExportsHeadIsQuarantined(int format) throws IOException {
        withBase(Checkpoint.SNAPSHOT_FORMAT, FOLDER).close();
        overwriteHead(Snapshots.path(AT), format);

        try (DiskStore store = Histories.reopen(new FileDisk(directory), 1 << 20)) {
            assertThat(store.recovered().snapshot()).isNull();
            assertThat(store.recovered().quarantineFolder()).isNotNull();
        }
    }

    @Test
    void checkpointUnderAnExportsHeadIsNotSent() throws IOException {
        try (DiskStore store = withBase(Checkpoint.SNAPSHOT_FORMAT, FOLDER)) {
            assertThat(store.read(new ReadOp.OpenSnapshot())).isInstanceOf(ReadResult.ExportPending.class);
            overwriteHead(Snapshots.path(AT), 1);

            assertThatThrownBy(() -> store.read(new ReadOp.OpenSnapshot())).hasMessageContaining("is a checkpoint");
        }
    }

    @Test
    void exportUnderACheckpointsHeadIsNotSent() throws IOException {
        try (DiskStore store = withBase(Checkpoint.SNAPSHOT_FORMAT, FOLDER)) {
            store.exports().begin(AT);
            try (OutputStream out = store.exports().write(HEADER, 1)) {
                out.write(new byte[100]);
            }
            store.exports().finish();
            assertThat(store.read(new ReadOp.OpenSnapshot())).isInstanceOf(ReadResult.SnapshotOpened.class);
            overwriteHead(Snapshots.exportPath(AT), Checkpoint.SNAPSHOT_FORMAT);

            assertThatThrownBy(() -> store.read(new ReadOp.ReadSnapshot(AT, 0, 1000)))
                    .hasMessageContaining("head of a checkpoint");
        }
    }

    @Test
    void fullSnapshotThatOnlyResemblesACheckpointIsKept() throws IOException {
        withBase(1, new UUID(7, 10)).close();

        try (DiskStore store = Histories.reopen(new FileDisk(directory), 1 << 20)) {
            assertThat(store.recovered().snapshot()).isEqualTo(HEADER);
            assertThat(store.read(new ReadOp.OpenSnapshot())).isInstanceOf(ReadResult.SnapshotOpened.class);
        }
    }
}
