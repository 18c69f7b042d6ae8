package io.zab.testkit.internal.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.mount.SampleSections;
import io.zab.storage.Disk;
import io.zab.storage.DiskStore;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes snapshots and their sections. The input's first byte holds flags, and the rest replaces the snapshot of a
 * valid directory.
 */
class SnapshotFuzzTest implements FuzzTarget {
    private static final int KEEP_CHECKSUMS = 1;

    private static final int HEAD_PREFIX_BYTES = 12;
    private static final int CHUNK_HEAD_BYTES = 8;

    private final SampleDirectory directory = new SampleDirectory(true, 1, new byte[30]);
    private final String path = directory.paths("snapshots/").get(0);

    SnapshotFuzzTest() throws IOException {}

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedSnapshotsAreRestoredRefusedOrQuarantined() throws IOException {
        Fuzzing.runMutations(this, 1, 2000);
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        return List.of(
                seed(directory),
                seed(new SampleDirectory(true, 1, new byte[0])),
                seed(new SampleDirectory(true, 2, SampleSections.write())));
    }

    private byte[] seed(SampleDirectory source) {
        byte[] snapshot = source.file(path);
        return ByteBuffer.allocate(1 + snapshot.length).put(1, snapshot).array();
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        byte[] snapshot = Arrays.copyOfRange(input, 1, input.length);
        if ((input[0] & KEEP_CHECKSUMS) == 0) {
            repair(snapshot);
        }
        Disk disk = directory.with(path, snapshot);
        if (!SampleDirectory.recovers(disk)) {
            return false;
        }
        try (DiskStore store = SampleDirectory.open(disk);
                DataInputStream in = store.openSnapshot(SampleDirectory.SNAPSHOT)) {
            int announced = in.available();
            byte[] state = in.readAllBytes();
            assertThat(state).hasSize(announced);
            return store.snapshotFormat(SampleDirectory.SNAPSHOT) == 1 || SampleSections.read(state);
        }
    }

    private static void repair(byte[] snapshot) {
        ByteBuffer bytes = ByteBuffer.wrap(snapshot);
        int at = snapshot.length < HEAD_PREFIX_BYTES ? 0 : bytes.getInt(8);
        if (at < HEAD_PREFIX_BYTES || at > snapshot.length) {
            return;
        }
        Checksums.repairVersioned(snapshot, 0, at);
        for (long index = 0; at + CHUNK_HEAD_BYTES <= snapshot.length; index++) {
            int length = bytes.getInt(at);
            int data = length == 0 ? Long.BYTES : length;
            if (data < 0 || data > snapshot.length - at - CHUNK_HEAD_BYTES) {
                return;
            }
            byte[] covered = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + data)
                    .putLong(SampleDirectory.SNAPSHOT.value())
                    .putLong(index)
                    .putInt(length)
                    .put(snapshot, at + CHUNK_HEAD_BYTES, data)
                    .array();
            bytes.putInt(at + 4, Checksums.of(covered, 0, covered.length));
            at += CHUNK_HEAD_BYTES + data;
        }
    }
}
