package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.message.BootId;
import io.zab.message.StorageId;
import io.zab.protocol.Applier;
import io.zab.protocol.ondisk.ApplyControl;
import io.zab.runtime.FakeStore;
import io.zab.runtime.PeerStatuses;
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
import io.zab.storage.DiskStore;
import io.zab.storage.disk.InMemoryDisk;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests an export that lacks space, is slow, or hangs. */
@Timeout(30)
class ExportWriterTest {
    private static final PeerId SELF = PeerId.of(1);
    private static final int MIB = 1 << 20;
    private static final int STATE_MIB = 20;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final long LIMIT_MINUTES = 5 * ExportHealth.STALL_TIMEOUTS;

    private final InMemoryDisk disk = new InMemoryDisk();
    private final FakeStore store = new FakeStore();
    private StatusBoard board;
    private long databaseBytes;
    private DiskStore files;
    private ExportHealth monitor;
    private ViewDriver snapshots;
    private Runnable beforeEachMib = () -> {};
    private int writtenMib;
    private long now;

    private final StateMachine stateMachine = new StateMachine() {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                for (writtenMib = 0; writtenMib < STATE_MIB; writtenMib++) {
                    beforeEachMib.run();
                    out.write(new byte[MIB]);
                    store.usableBytes -= MIB;
                }
            };
        }

        @Override
        public void restore(DataInputStream in) {}
    };

    @BeforeEach
    void open() throws IOException {
        files = DiskStore.open(disk, "a test", "test", SELF, () -> new StorageId(new UUID(2, 2)), MIB);
        store.exports = files.exports();
        StoreUsers users = new StoreUsers();
        Mailbox<Input> protocol = new Mailbox<>();
        NodeLog log = new NodeLog("test", SELF);
        board = new StatusBoard("test", SELF, new Permits(1, 1), null, PeerStatuses.looking());
        MountTable machines = new MountTable(stateMachine, List.of(), _ -> {});
        var parts = new NodeStore(store, users, new DiskSpace(store, MIB, Scopes.of(protocol, board, log)));
        snapshots = new ViewDriver(
                new Applier(SELF, new BootId(new UUID(1, 1)), null),
                new StateMachineRunner(machines, store, users, log, _ -> {}),
                parts,
                SnapshotPolicy.exactly(1, Long.MAX_VALUE),
                Scopes.of(protocol, board, log));
        monitor = new ExportHealth(
                snapshots.jobs,
                parts,
                () -> databaseBytes,
                new Timeouts(MINUTE, MINUTE.multipliedBy(5), MINUTE.multipliedBy(4)),
                Scopes.of(protocol, board, log));
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    private void startExport() {
        snapshots.start(ApplyControl.Kind.EXPORT, SnapshotWriterTest.sealed());
    }

    private void awaitExport() throws InterruptedException {
        for (Thread writing : snapshots.jobs.threads()) {
            writing.join();
        }
    }

    /** Returns how many MiB the export wrote. */
    private int exportWithFreeMib(int free) throws InterruptedException {
        store.usableBytes = (long) free * MIB;
        startExport();
        awaitExport();
        return writtenMib;
    }

    private String passMinutes(long minutes) {
        String stalled = null;
        for (int i = 0; i < minutes; i++) {
            now += MINUTE.toNanos();
            stalled = monitor.check(false, now);
        }
        return stalled;
    }

    @Test
    void exportThatLackedSpaceWritesAgainOnlyOnceMoreIsFree() throws Exception {
        assertThat(exportWithFreeMib(10)).isBetween(1, 9);
        assertThat(disk.list("snapshots")).isEmpty();

        assertThat(exportWithFreeMib(10)).isZero();

        assertThat(exportWithFreeMib(30)).isEqualTo(STATE_MIB);
        assertThat(disk.list("snapshots")).singleElement().asString().endsWith(".export");
    }

    @Test
    void exportIsStalledOnlyWhileItHasWrittenNothingForTheLimit() throws Exception {
        Semaphore waiting = new Semaphore(0);
        Semaphore goOn = new Semaphore(0);
        beforeEachMib = () -> {
            waiting.release();
            goOn.acquireUninterruptibly();
        };
        startExport();
        waiting.acquire();

        assertThat(passMinutes(LIMIT_MINUTES + 1)).contains("no progress").isEqualTo(board.copyProblem());

        for (int i = 1; i < STATE_MIB; i++) {
            goOn.release();
            waiting.acquire();
            assertThat(passMinutes(LIMIT_MINUTES)).isNull();
        }
        goOn.release();
        awaitExport();
        assertThat(passMinutes(2 * LIMIT_MINUTES)).isNull();
        assertThat(board.copyProblem()).isNull();
    }

    @Test
    void stallThatEndsDoublesTheLimit() throws Exception {
        Semaphore waiting = new Semaphore(0);
        Semaphore goOn = new Semaphore(0);
        beforeEachMib = () -> {
            waiting.release();
            goOn.acquireUninterruptibly();
        };
        startExport();

        for (int factor : new int[] {1, 2, 4, 8, 16, 32, 32}) {
            waiting.acquire();
            assertThat(passMinutes(factor * LIMIT_MINUTES)).isNull();
            assertThat(passMinutes(2)).contains("no progress");
            goOn.release();
        }
        goOn.release(STATE_MIB);
        awaitExport();
    }

    @Test
    void databaseLargerThanTheFreeSpaceOnlyWarns() {
        databaseBytes = Long.MAX_VALUE;

        assertThat(monitor.check(false, now)).isNull();
        assertThat(board.copyProblem()).contains("may not fit");
    }

    @Test
    void exceptionInSnapshotGetsNoAdviceOnDiskSpace() {
        assertThat(ExportWriter.advise(new StateMachineRunner.SnapshotFailure(new IOException("no such column"))))
                .doesNotContain("space", "disk");
        assertThat(ExportWriter.advise(new IOException("snapshot() failed: in the words of writeTo")))
                .contains("writeTo");
        assertThat(ExportWriter.advise(new IOException("No space left on device")))
                .contains("free space");
    }
}
