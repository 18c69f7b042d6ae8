package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.RecordKind;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.protocol.Applier;
import io.zab.runtime.FakeStore;
import io.zab.runtime.PeerStatuses;
import io.zab.runtime.Takes;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.log.DiskSpace;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.log.StoreUsers;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.status.Scopes;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RuntimeMark;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the snapshot writer in isolation: which snapshots it reports and which it discards. */
@Timeout(30)
class SnapshotWriterTest {
    private static final PeerId SELF = PeerId.of(1);
    private static final Zxid BASE = Zxid.of(1, 1);

    /** More than is written between two checks of the free space. */
    private static final int STATE_BYTES = 5 << 20;

    private @Nullable IOException thrown;
    private boolean writesOn;
    private Runnable meanwhile = () -> {};

    private final StateMachine stateMachine = new StateMachine() {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                meanwhile.run();
                if (thrown != null) {
                    throw thrown;
                }
                try (PrintStream swallowing = new PrintStream(out)) {
                    swallowing.print("x".repeat(STATE_BYTES));
                }
                if (writesOn) {
                    out.writeInt(7);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) {}
    };

    private final FakeStore store = new FakeStore();
    private final StoreUsers users = new StoreUsers();
    private final Mailbox<Input> protocol = new Mailbox<>();
    private final Applier applier = new Applier(SELF, new BootId(new UUID(1, 1)), sealed());
    private final NodeLog log = new NodeLog("test", SELF);
    private final StatusBoard board = new StatusBoard("test", SELF, new Permits(1, 1), null, PeerStatuses.looking());
    private final ViewDriver snapshots = writer(1);

    private ViewDriver writer(long everyTransactions) {
        return new ViewDriver(
                applier,
                new StateMachineRunner(new MountTable(stateMachine, List.of(), _ -> {}), store, users, log, _ -> {}),
                new NodeStore(store, users, new DiskSpace(store, 100 << 20, Scopes.of(protocol, board, log))),
                SnapshotPolicy.exactly(everyTransactions, Long.MAX_VALUE),
                Scopes.of(protocol, board, log));
    }

    static SnapshotHeader sealed() {
        TreeMap<PeerId, StorageId> voters = new TreeMap<>();
        voters.put(SELF, new StorageId(new UUID(2, 2)));
        Configuration configuration = new Configuration(new FormationId(new UUID(3, 3)), voters, 1 << 20);
        return new SnapshotHeader(
                BASE,
                EpochEnds.of(BASE, 0),
                List.of(new ConfigurationEntry(Zxid.of(1, 0), configuration, BASE)),
                List.of());
    }

    private static Batch batch(RecordKind kind) {
        return new BatchBuilder(BASE, BASE.plus(1), 0, 0)
                .add(kind, ByteBuffer.allocate(0))
                .build();
    }

    /** Applies a batch and waits for the resulting snapshot. */
    private void write() throws InterruptedException {
        snapshots.onApplied(batch(RecordKind.TRANSACTION), 0);
        for (Thread writing : snapshots.jobs.threads()) {
            writing.join();
        }
    }

    @Test
    void writtenSnapshotIsReported() throws Exception {
        write();

        assertThat(store.calls).containsExactly("write 1:1");
        assertThat(protocol.poll()).hasSize(1);
    }

    @Test
    @Takes(RuntimeMark.SNAPSHOT_STILL_WRITTEN)
    void onlyOneSnapshotIsWrittenAtATime() throws Exception {
        Semaphore goOn = new Semaphore(0);
        meanwhile = goOn::acquireUninterruptibly;
        snapshots.onApplied(batch(RecordKind.TRANSACTION), 0);
        Thread writing = snapshots.jobs.threads().get(0);

        snapshots.onApplied(batch(RecordKind.TRANSACTION), 0);

        assertThat(snapshots.jobs.threads()).containsExactly(writing);
        goOn.release();
        writing.join();
    }

    @Test
    @Takes(RuntimeMark.SNAPSHOT_GIVEN_UP)
    void discardsSnapshotInProgressOnClose() throws Exception {
        meanwhile = snapshots.jobs::close;

        write();

        assertDiscarded();
    }

    /** Otherwise an idle cluster's list of epochs would grow for years and become slow to compare. */
    @Test
    void hundredLeaderChangesTriggerSnapshot() throws Exception {
        ViewDriver seldom = writer(100_000);
        for (int i = 0; i < 100; i++) {
            assertThat(store.calls).as("after %s changes", i).isEmpty();
            seldom.onApplied(batch(RecordKind.EPOCH), 0);
        }

        for (Thread writing : seldom.jobs.threads()) {
            writing.join();
        }
        assertThat(store.calls).containsExactly("write 1:1");
    }

    @Test
    @Takes(RuntimeMark.SNAPSHOT_FAILED)
    void discardsSnapshotIfApplicationThrows() throws Exception {
        thrown = new IOException("thrown by a test");
        write();
        assertDiscarded();
    }

    @Test
    void releasesViewIfStoreIsClosed() throws Exception {
        Semaphore written = new Semaphore(0);
        meanwhile = written::release;
        users.closeAndAwait();

        write();

        assertThat(written.availablePermits()).isEqualTo(1);
        assertThat(store.calls).isEmpty();
    }

    private void assertDiscarded() {
        assertThat(store.calls).containsExactly("write 1:1", "discard 1:1");
        assertThat(protocol.poll()).isEmpty();
    }

    /** A PrintStream swallows errors from both writing and closing. */
    @ParameterizedTest
    @ValueSource(strings = {"first write", "close"})
    void discardsSnapshotIfApplicationSwallowsWriteError(String failing) throws Exception {
        store.snapshotFailsAt = failing;
        write();
        assertDiscarded();
    }

    /** Closing a wrapper such as a PrintStream also closes the section's stream, which only flushes. */
    @Test
    void keepsWhatApplicationWritesAfterClosing() throws Exception {
        store.usableBytes = 1 << 30;
        write();
        long withoutMore = (1 << 30) - store.usableBytes;
        store.usableBytes = 1 << 30;
        writesOn = true;

        write();

        assertThat(protocol.poll()).hasSize(2);
        assertThat((1 << 30) - store.usableBytes)
                .as("one more chunk, with its length and the number")
                .isEqualTo(withoutMore + 2 * Integer.BYTES);
    }

    /** The reserve is for the log, because a full disk would stop the node. */
    @Test
    void discardsSnapshotThatWouldUseSpaceReservedForLog() throws Exception {
        store.usableBytes = STATE_BYTES + (1 << 20);
        write();
        assertDiscarded();
    }

    @Test
    void writesSnapshotIfFreeSpaceIsUnknown() throws Exception {
        store.usableIsUnknown = true;
        write();
        assertThat(protocol.poll()).hasSize(1);
    }

    /** The snapshot frees space, because older segments can then be deleted. */
    @Test
    void writesSnapshotThatFitsOnLowDisk() throws Exception {
        store.usableBytes = 20 << 20;
        write();
        assertThat(protocol.poll()).hasSize(1);
    }
}
