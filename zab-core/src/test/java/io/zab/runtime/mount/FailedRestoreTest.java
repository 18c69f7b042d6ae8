package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.LayoutFiles;
import io.zab.runtime.layout.MountLayouts;
import io.zab.runtime.layout.OldLayoutFiles;
import io.zab.storage.disk.InMemoryDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a failed restore does to the command layouts that a node has stored at its first start. */
class FailedRestoreTest {
    private static final MountVersion BANK = new MountVersion(1, "bank", 1);

    private record Deposit(long account, long amount) {}

    private record Swapped(long amount, long account) {}

    private static final class Unrestorable<C> implements TypedStateMachine<C, Long> {
        @Override
        public Long apply(C command, Transaction transaction) {
            return 0L;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            throw new IOException("unknown version");
        }
    }

    private final InMemoryDisk disk = new InMemoryDisk();
    private final LayoutFiles files = new LayoutFiles(disk, _ -> {});
    private final List<MountSpec> mounts = release(Deposit.class);
    private final MountTable table = new MountTable(null, mounts, _ -> {});

    private final MountLayouts layouts = new MountLayouts(files, mounts, true, this::store);

    private void store(int mount) {
        layouts.store(mount);
    }

    @BeforeEach
    void start() {
        layouts.storeAll(mounts);
        table.useLayoutFiles(layouts, new OldLayoutFiles(disk, _ -> {}));
    }

    @Test
    void releaseThatHasAppliedNothingLocksOutNoOther() throws IOException {
        failRestore();

        assertThat(files.refusal(release(Swapped.class), "Go back")).isNull();
    }

    @Test
    void layoutOfAppliedCommandsStillGuardsTheLog() throws IOException {
        table.apply(65_535, transaction(1, BANK.encode()));
        table.apply(1, transaction(2, Codec.records(Deposit.class).encode(new Deposit(7, 20))));

        failRestore();

        assertThat(files.refusal(release(Swapped.class), "Go back")).contains("would misread");
    }

    private void failRestore() throws IOException {
        var bytes = new ByteArrayOutputStream();
        SnapshotSection.only(BANK, out -> out.write(2)).writeTo(new DataOutputStream(bytes));
        SnapshotSection.Source source = () -> new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        assertThatThrownBy(() -> table.restoreStored(Zxid.of(1, 9), 2, source.open(), source))
                .hasMessageContaining("unknown version");
    }

    private static <C> List<MountSpec> release(Class<C> command) {
        return List.of(new MountSpec(
                1, "bank", 1, Codec.records(command), new Unrestorable<C>(), new MountListener() {}, false, _ -> {}));
    }

    private static Transaction transaction(int counter, byte[] payload) {
        return new Transaction(Zxid.of(1, counter), PeerId.of(1), Instant.EPOCH, ByteBuffer.wrap(payload));
    }
}
