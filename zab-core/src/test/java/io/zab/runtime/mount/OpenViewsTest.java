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
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class OpenViewsTest {
    private static final DataOutputStream NOWHERE = new DataOutputStream(OutputStream.nullOutputStream());

    private record Views(Supplier<Snapshot> views) implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return views.get();
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private final List<Thread> writers = new CopyOnWriteArrayList<>();
    private final Snapshot recorded = out -> {
        writers.add(Thread.currentThread());
        out.write(1);
    };

    private static MountTable table(Supplier<Snapshot> first, Supplier<Snapshot> second) throws IOException {
        List<MountSpec> mounts = List.of(mount(1, first), mount(2, second));
        MountTable table = new MountTable(null, mounts, _ -> {});
        for (MountSpec mount : mounts) {
            ByteBuffer activation = ByteBuffer.wrap(mount.descriptor().encode());
            table.apply(
                    MountVersion.ACTIVATION_MOUNT,
                    new Transaction(Zxid.of(1, 1), PeerId.of(1), Instant.EPOCH, activation));
        }
        return table;
    }

    private static MountSpec mount(int id, Supplier<Snapshot> views) {
        return new MountSpec(id, "m" + id, 1, Codec.longs(), new Views(views), new MountListener() {}, false, _ -> {});
    }

    @Test
    void viewAfterFailedSectionIsReleasedOnce() throws IOException {
        Snapshot failing = _ -> {
            throw new IOException("thrown by a test");
        };
        MountTable table = table(() -> failing, () -> recorded);
        OpenViews.Group group = table.views().newGroup();
        Snapshot all = table.snapshot(group);
        assertThatThrownBy(() -> all.writeTo(NOWHERE)).hasMessage("thrown by a test");

        group.close();
        group.close();

        assertThat(writers).hasSize(1);
        assertThat(table.views().cancelAndAwait(System.nanoTime())).isTrue();
    }

    @Test
    void viewBeforeFailedSnapshotCallIsReleasedOffTheApplyThread() throws IOException {
        MountTable table = table(() -> recorded, () -> {
            throw new IllegalStateException("thrown by a test");
        });

        assertThatThrownBy(() -> table.snapshot(table.views().newGroup())).hasMessage("thrown by a test");

        assertThat(table.views()
                        .cancelAndAwait(
                                System.nanoTime() + Duration.ofSeconds(20).toNanos()))
                .isTrue();
        assertThat(writers).hasSize(1).doesNotContain(Thread.currentThread());
    }

    @Test
    void cancellationEndsWithLastViewAndSparesEmptyGroups() throws IOException {
        OpenViews views = new OpenViews();
        OpenViews.Group empty = views.newGroup();
        OpenViews.Group group = views.newGroup();
        Snapshot first = group.add(recorded);
        group.add(recorded);

        first.writeTo(NOWHERE);

        assertThat(views.cancelAndAwait(System.nanoTime())).isFalse();
        assertThatThrownBy(group::requireNotCancelled).isInstanceOf(IOException.class);
        assertThat(empty.isCancelled()).isFalse();
        group.close();
        assertThat(views.cancelAndAwait(System.nanoTime())).isTrue();
        assertThat(writers).hasSize(2);
    }

    @Test
    void groupCountsBytesThatItsStreamStillBuffers() throws IOException {
        OpenViews.Group group = new OpenViews().newGroup();
        List<Long> counts = new CopyOnWriteArrayList<>();
        Snapshot view = group.add(out -> {
            for (int row = 0; row < 2; row++) {
                out.writeLong(row);
                counts.add(group.bytesWritten());
            }
        });

        SnapshotSection.framed(view).writeTo(NOWHERE);

        assertThat(counts).containsExactly(8L, 16L);
    }
}
