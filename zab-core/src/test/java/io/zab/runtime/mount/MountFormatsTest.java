package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StoredTransaction;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
import io.zab.protocol.control.MachineKind;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.StoredLayouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the bytes that docs/internals/formats.md specifies for mounts. */
class MountFormatsTest {
    private static final MountVersion SUM = new MountVersion(1, "sum", 2);
    private static final String SUM_HEX = "0001" + "0003" + "73756d" + "00000002";

    private static final class Constant implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeShort(0xabcd);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readShort();
        }
    }

    @Test
    void mountDescriptorFormatIsStable() {
        assertThat(HexFormat.of().formatHex(SUM.encode())).isEqualTo(SUM_HEX);
    }

    private static String hex(Snapshot view) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        view.writeTo(new DataOutputStream(bytes));
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static Transaction activation() {
        return activationOf(SUM);
    }

    private static Transaction activationOf(MountVersion mount) {
        return new Transaction(Zxid.of(1, 2), PeerId.of(3), Instant.ofEpochMilli(4), ByteBuffer.wrap(mount.encode()));
    }

    @Test
    void incompleteSnapshotFormatIsStable() throws IOException {
        MountTable table = new MountTable(
                List.of(), new UnnamedMachine(null, false, new SkippedState(() -> true, _ -> {})), _ -> {});
        table.apply(65_535, activation());

        assertThat(table.snapshotFormat()).isEqualTo(3);
        assertThat(hex(table.snapshot(table.views().newGroup()))).isEqualTo("00000001" + SUM_HEX + "00000000");
    }

    @Test
    void recordFormatIsAnEmptySectionThatNeedsNoMount() throws IOException {
        MountTable table = new MountTable(null, List.of(), _ -> {});
        table.apply(65_535, activationOf(MountVersion.RECORD_FORMAT));

        String name = hex(out -> out.writeUTF("record format; needs zab 0.19.0 or later"));
        assertThat(table.snapshotFormat()).isEqualTo(2);
        assertThat(hex(table.snapshot(table.views().newGroup())))
                .isEqualTo("00000001" + "fffe" + name + "00000002" + "00000000");
    }

    @Test
    void laterRecordFormatStopsTheNode() {
        MountTable table = new MountTable(null, List.of(), _ -> {});

        assertThatThrownBy(() -> table.apply(65_535, activationOf(new MountVersion(65_534, "later", 3))))
                .hasMessageContaining("version 3 of the records' command format, which needs a later zab");
    }

    @Test
    void upgradedObserverNeedsTheRecordFormatThatItHasSkipped() throws IOException {
        String skipped = hex(out -> MountVersion.writeAll(List.of(MountVersion.RECORD_FORMAT), out));
        var in = new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(skipped)));

        assertThat(SkippedState.omitsAny(in, MachineKind.NONE, List.of())).isTrue();
    }

    @Test
    void salvagedSnapshotFormatIsStable() throws IOException {
        assertThat(DeferredReplay.SNAPSHOT_FORMAT).isEqualTo(4);
        assertThat(hex(DeferredReplay::writeNoBase)).isEqualTo("00000000");
        assertThat(hex(out -> DeferredReplay.writeBase(out, 2, new ByteArrayInputStream(new byte[] {7}))))
                .isEqualTo("00000001" + "0000" + "0000" + "00000002" + "00000001" + "07" + "00000000");
        assertThat(hex(out -> DeferredReplay.write(out, new StoredTransaction(65_535, activation()))))
                .isEqualTo("0000ffff" + "0000000400000002" + "00000003" + "0000000000000004" + "0000000b" + SUM_HEX);
        assertThat(hex(DeferredReplay::writeEnd)).isEqualTo("ffffffff");
    }

    @Test
    void layoutsFollowAnEmptyListOfKinds() throws IOException {
        record Total(long sum) {}
        var end = new SnapshotEnd(List.of(), new StoredLayouts(List.of(StoredLayouts.Entry.of(7, Total.class))));
        String stored = hex(end::write);

        assertThat(stored)
                .isEqualTo("00000000" + "00000001" + "0007" + hex(out -> out.writeUTF(Total.class.getName()))
                        + "00000020" + hex(out -> out.writeBytes("value: record Total\n  sum: long\n")));
        assertThat(SnapshotEnd.read(new ByteArrayInputStream(HexFormat.of().parseHex(stored + "ff"))))
                .isEqualTo(end);
    }

    @Test
    void snapshotSectionFormatIsStable() throws IOException {
        MountSpec spec =
                new MountSpec(1, "sum", 2, Codec.longs(), new Constant(), new MountListener() {}, false, _ -> {});
        MountTable table = new MountTable(null, List.of(spec), _ -> {});
        table.apply(65_535, new Transaction(Zxid.of(1, 1), PeerId.of(1), Instant.EPOCH, ByteBuffer.wrap(SUM.encode())));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        table.snapshot(table.views().newGroup()).writeTo(new DataOutputStream(bytes));

        assertThat(HexFormat.of().formatHex(bytes.toByteArray()))
                .isEqualTo("00000001" + SUM_HEX + "00000002" + "abcd" + "00000000");
    }
}
