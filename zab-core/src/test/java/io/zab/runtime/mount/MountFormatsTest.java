package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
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

    @Test
    void snapshotSectionFormatIsStable() throws IOException {
        MountSpec spec = new MountSpec(1, "sum", 2, Codec.longs(), new Constant(), new MountListener() {}, host -> {});
        MountTable table = new MountTable(null, List.of(spec), active -> {});
        table.apply(65_535, new Transaction(Zxid.of(1, 1), PeerId.of(1), Instant.EPOCH, ByteBuffer.wrap(SUM.encode())));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        table.snapshot().writeTo(new DataOutputStream(bytes));

        assertThat(HexFormat.of().formatHex(bytes.toByteArray()))
                .isEqualTo("00000001" + SUM_HEX + "00000002" + "abcd" + "00000000");
    }
}
