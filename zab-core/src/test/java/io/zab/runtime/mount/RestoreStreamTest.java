package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.apply.StateMachineRunner;
import io.zab.runtime.log.StoreUsers;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.DiskStore;
import io.zab.storage.disk.InMemoryDisk;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stream that {@code restore} receives from a real store, in both snapshot formats. */
class RestoreStreamTest {
    private static final Zxid ZXID = Zxid.of(1, 0);
    private static final int PIECE_BYTES = 1000;

    /** Spans several chunks of the file and of a section. */
    private byte[] state = new byte[250 * PIECE_BYTES];

    private InMemoryDisk disk = new InMemoryDisk();

    private interface Restore {
        void from(DataInputStream in) throws IOException;
    }

    @BeforeEach
    void fillState() {
        new Random(1).nextBytes(state);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void availableIsTheNumberOfBytesLeft(int format) throws IOException {
        restore(format, in -> {
            for (int left = state.length; left > 0; left -= PIECE_BYTES) {
                assertThat(in.available()).isEqualTo(left);
                in.skipNBytes(PIECE_BYTES - 1);
                in.readByte();
            }
            assertThat(in.available()).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneReadFillsTheBuffer(int format) throws IOException {
        byte[] read = new byte[state.length];
        restore(format, in -> assertThat(in.read(read)).isEqualTo(state.length));
        assertThat(read).isEqualTo(state);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void unreadBytesStopTheNodeEvenIfTheStreamWasClosed(int format) {
        Restore partial = in -> {
            in.readLong();
            in.close();
        };
        assertThatThrownBy(() -> restore(format, partial))
                .isInstanceOf(StateMachineFailure.class)
                .hasMessageContainingAll("left 249992 bytes of its snapshot unread", "its data is intact");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneUnreadByteStopsTheNode(int format) {
        assertThatThrownBy(() -> restore(format, in -> in.readFully(new byte[state.length - 1])))
                .hasMessageContaining("left 1 bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void bytesThatAreSkippedOnPurposeAreNoError(int format) throws IOException {
        long[] skipped = {0};
        restore(format, in -> skipped[0] = in.transferTo(OutputStream.nullOutputStream()));
        assertThat(skipped[0]).isEqualTo(state.length);
    }

    /** The sizes put the end of the data at each position around the end of the reader's first block. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void unreadGzipTrailerIsNoError(int format) throws IOException {
        byte[] noise = state;
        for (int size = 480; size < 520; size++) {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(packed)) {
                out.write(noise, 0, size);
            }
            state = packed.toByteArray();
            disk = new InMemoryDisk();
            byte[] read = new byte[size];

            restore(format, in -> new DataInputStream(new GZIPInputStream(in)).readFully(read));

            assertThat(read).isEqualTo(Arrays.copyOf(noise, size));
        }
    }

    @Test
    void statelessMachineMayIgnoreTheSnapshotOfANodeThatHadNoStateMachine() {
        state = StandInStore.UNUSED;
        assertThatCode(() -> restore(1, _ -> {})).doesNotThrowAnyException();
    }

    @Test
    void failureToReopenTheSnapshotIsADiskFailure() {
        Restore truncatesFile = in -> {
            in.readByte();
            try (var file = disk.open("snapshots/" + disk.list("snapshots").get(0), false)) {
                file.setSize(0);
            }
            assertThat(in.available()).isPositive();
        };
        assertThatThrownBy(() -> restore(2, truncatesFile))
                .isNotInstanceOf(StateMachineFailure.class)
                .hasMessageContaining("Check the disk");
    }

    private void restore(int format, Restore restore) throws IOException {
        StateMachine machine = new StateMachine() {
            @Override
            public byte[] apply(Transaction transaction) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Snapshot snapshot() {
                throw new UnsupportedOperationException();
            }

            @Override
            public void restore(DataInputStream in) throws IOException {
                restore.from(in);
            }
        };
        PeerId self = PeerId.of(1);
        try (DiskStore store =
                DiskStore.open(disk, "a test", "restore", self, () -> new StorageId(new UUID(1, 1)), 1 << 20)) {
            SnapshotHeader header = new SnapshotHeader(ZXID, EpochEnds.of(ZXID, 0), List.of(), List.of());
            try (DataOutputStream out = new DataOutputStream(store.writeSnapshot(header, format))) {
                write(format, out);
            }
            String written = "snapshots/" + disk.list("snapshots").get(0);
            disk.rename(written, written.replace(".written", ".snap"));
            MountTable table = new MountTable(machine, List.of(), _ -> {});
            new StateMachineRunner(table, store, new StoreUsers(), new NodeLog("restore", self), _ -> {})
                    .restore(ZXID, _ -> {});
        }
    }

    private void write(int format, DataOutputStream out) throws IOException {
        if (format == 1) {
            out.write(state);
            return;
        }
        out.writeInt(1);
        new MountVersion(0, "", 1).write(out);
        SnapshotSection.Writer section = new SnapshotSection.Writer(out);
        for (int at = 0; at < state.length; at += PIECE_BYTES) {
            section.write(state, at, Math.min(PIECE_BYTES, state.length - at));
        }
        section.finish();
    }
}
