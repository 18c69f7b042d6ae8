package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.DeadlinePassedException;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Waits;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.BootId;
import io.zab.message.EpochEnds;
import io.zab.message.PeerEntry;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.runtime.FakeStore;
import io.zab.runtime.PeerStatuses;
import io.zab.runtime.Takes;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.log.DiskSpace;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.log.StoreUsers;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.MountedDatabase;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.HeldAnswers;
import io.zab.runtime.request.InflightProposals;
import io.zab.runtime.request.OpenReads;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.PendingRead;
import io.zab.runtime.request.PermitKind;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.status.Scopes;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RoundRunner;
import io.zab.runtime.support.RuntimeMark;
import io.zab.runtime.support.StopSignal;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the apply thread in isolation. */
@Timeout(30)
class ApplyThreadTest {
    private static final PeerId SELF = PeerId.of(1);
    private static final BootId BOOT = new BootId(new UUID(1, 1));
    private static final Zxid REGISTERED = Zxid.of(1, 1);

    /** The state machine calls and reads, as text. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    /** Runs while a transaction is being applied. */
    private Consumer<Transaction> duringApply = _ -> {};

    private final StateMachine stateMachine = new StateMachine() {
        @Override
        public byte[] apply(Transaction transaction) {
            calls.add("apply " + transaction.zxid());
            duringApply.accept(transaction);
            return new byte[] {7};
        }

        @Override
        public Snapshot snapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            calls.add("restore " + new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    };

    private final FakeStore store = new FakeStore();
    private final StoreUsers users = new StoreUsers();
    private final Mailbox<Input> protocol = new Mailbox<>();
    private final NodeLog log = new NodeLog("test", SELF);
    private final Permits permits = new Permits(1000, 1000);
    private final Callbacks callbacks = new Callbacks(Runnable::run, new NodeListener() {}, permits::release, log);
    private final InflightProposals inflight = new InflightProposals(1000);
    private final OpenReads reads = new OpenReads();
    private final StatusBoard board = new StatusBoard("test", SELF, permits, null, PeerStatuses.looking());
    private final List<Reason> failures = new CopyOnWriteArrayList<>();
    private final StateMachineRunner runner =
            new StateMachineRunner(new MountTable(stateMachine, List.of(), _ -> {}), store, users, log, _ -> {});
    private final Applier applier = new Applier(SELF, BOOT, null);
    private final NodeScope scope = Scopes.of(protocol, board, log);
    private final ApplyThread apply = new ApplyThread(
            applier,
            runner,
            new Completions(BOOT, inflight, callbacks, new HeldAnswers(callbacks, -1, () -> false), board),
            new ReadRunner(reads, callbacks, new HeldAnswers(callbacks, -1, () -> false), MountedDatabase.NONE, scope),
            new ViewDriver(
                    applier,
                    runner,
                    new NodeStore(store, users, new DiskSpace(store, 0, Scopes.of(protocol, board, log))),
                    SnapshotPolicy.exactly(Long.MAX_VALUE, Long.MAX_VALUE),
                    scope),
            board,
            new RoundRunner(protocol, new StopSignal(protocol, "test", log), log.watchdog()),
            (reason, _, _) -> failures.add(reason),
            new ApplyThread.Announcements() {},
            new ApplyThread.Checks() {});

    /** The epoch record and this process's registration record. */
    private static List<Batch> registration() {
        ByteBuffer boot = ByteBuffer.allocate(16).putLong(1).putLong(1).flip();
        RequestBlock birth = new RequestBlock.Builder(64)
                .add(RecordKind.BIRTH, 0, 1, 0, 0, boot)
                .build();
        return List.of(
                new BatchBuilder(Zxid.NONE, Zxid.of(1, 0), 0, 0)
                        .add(RecordKind.EPOCH, ByteBuffer.allocate(0))
                        .build(),
                new BatchBuilder(Zxid.of(1, 0), REGISTERED, 0, 0).add(birth).build());
    }

    /** One batch after {@code previous} with this node's transactions of the given sequence numbers. */
    private static Batch own(Zxid previous, long... sequences) {
        RequestBlock.Builder block = new RequestBlock.Builder(64);
        for (long sequence : sequences) {
            block.add(RecordKind.TRANSACTION, 0, 1, REGISTERED.value(), sequence, ByteBuffer.allocate(1));
        }
        return new BatchBuilder(previous, previous.plus(1), 0, 0)
                .add(block.build())
                .build();
    }

    private static SnapshotHeader header(Zxid zxid) {
        return new SnapshotHeader(
                zxid, EpochEnds.of(zxid, 0), List.of(), List.of(new PeerEntry(SELF, REGISTERED, BOOT, 9)));
    }

    private PendingProposal<Applied> numbered(long sequence) {
        PendingProposal<Applied> request = PendingProposal.own(new byte[1], Duration.ofSeconds(1), 0);
        assertThat(permits.take(PermitKind.THROTTLED, 1)).isTrue();
        inflight.add(request);
        inflight.assignSequence(request, sequence);
        return request;
    }

    private void hand(ApplyWork... work) {
        apply.enqueue(List.of(work));
    }

    private void applyAll(List<Batch> batches) {
        batches.forEach(batch -> hand(new ApplyWork.Apply(batch)));
    }

    /** Runs the apply thread until the condition holds. */
    private void runUntil(BooleanSupplier seen) throws InterruptedException {
        Thread thread = new Thread(apply);
        thread.start();
        Waits.until(Duration.ofSeconds(20), () -> "further calls after " + calls, seen::getAsBoolean);
        apply.close();
        thread.join();
    }

    @Test
    void ownRequestsCompleteWithResultsAndReleasePermits() throws Exception {
        PendingProposal<Applied> first = numbered(1);
        PendingProposal<Applied> second = numbered(2);
        applyAll(registration());
        hand(new ApplyWork.Apply(own(REGISTERED, 1, 2)));

        runUntil(() -> first.future().isDone() && second.future().isDone() && permits.requests() == 0);

        assertThat(calls).containsExactly("apply 1:2", "apply 1:3");
        assertThat(first.future().join()).extracting(Applied::zxid).isEqualTo(Zxid.of(1, 2));
        assertThat(second.future().join().result()).containsExactly(7);
        assertThat(failures).isEmpty();
    }

    @Test
    @Takes(RuntimeMark.APPLIED_AFTER_ITS_OUTCOME)
    void expiredRequestKeepsOutcomeAndPermitUntilApplied() throws Exception {
        PendingProposal<Applied> late = numbered(1);
        late.fail(() -> new IOException("unknown"));
        callbacks.deliver(List.of(late));
        assertThat(permits.requests()).isOne();
        applyAll(registration());
        hand(new ApplyWork.Apply(own(REGISTERED, 1)));

        runUntil(() -> permits.requests() == 0);

        assertThat(calls).containsExactly("apply 1:2");
        assertThat(late.future()).isCompletedExceptionally();
    }

    @Test
    @Takes(RuntimeMark.CLOSED_WITHIN_A_BATCH)
    void closeStopsMidBatchAndCompletesAppliedRequests() {
        PendingProposal<Applied> first = numbered(1);
        duringApply = _ -> apply.close();
        applyAll(registration());
        hand(new ApplyWork.Apply(own(REGISTERED, 1, 2)));

        apply.run();

        assertThat(calls).containsExactly("apply 1:2");
        assertThat(first.future()).isCompleted();
        assertThat(failures).isEmpty();
    }

    /** N clients with one request each in flight must need no more than N permits. */
    @Test
    void permitsAreReleasedBeforeFuturesCompleteMidBatch() throws Exception {
        int count = 2 * Completions.TOGETHER_MAX;
        long[] sequences = LongStream.rangeClosed(1, count).toArray();
        List<PendingProposal<Applied>> requests =
                LongStream.of(sequences).mapToObj(this::numbered).toList();
        List<Integer> taken = new CopyOnWriteArrayList<>();
        var _ = requests.get(0).future().thenRun(() -> taken.add(permits.requests()));
        applyAll(registration());
        hand(new ApplyWork.Apply(own(REGISTERED, sequences)));

        runUntil(() -> requests.get(count - 1).future().isDone());

        assertThat(taken).singleElement().satisfies(then -> assertThat(then).isLessThan(count));
    }

    @Test
    void outcomeDoesNotWaitForLaterTransactions() throws Exception {
        PendingProposal<Applied> first = numbered(1);
        numbered(2);
        numbered(3);
        applyAll(registration());
        hand(new ApplyWork.Apply(own(REGISTERED, 1, 2, 3)));
        duringApply = transaction -> {
            if (transaction.zxid().counter() == 3) {
                spinUntil(System.nanoTime() + Completions.TOGETHER_NANOS);
            } else if (transaction.zxid().counter() == 4) {
                first.future().join();
            }
        };

        runUntil(() -> calls.contains("apply 1:4"));

        assertThat(first.future()).isCompleted();
    }

    @Test
    void readResultDoesNotWaitForLaterReads() throws Exception {
        PendingRead<Integer> first = read(1);
        PendingRead<Integer> slow = read(() -> spinUntil(System.nanoTime() + Completions.TOGETHER_NANOS));
        PendingRead<Integer> last = read(() -> first.future().join());
        hand(
                new ApplyWork.Read(first, Zxid.NONE),
                new ApplyWork.Read(slow, Zxid.NONE),
                new ApplyWork.Read(last, Zxid.NONE));

        runUntil(() -> last.future().isDone());

        assertThat(last.future()).isCompleted();
    }

    private static void spinUntil(long nanos) {
        while (System.nanoTime() - nanos < 0) {
            Thread.onSpinWait();
        }
    }

    @Test
    void readRunsBetweenBatchesOnceItsZxidIsApplied() throws Exception {
        PendingRead<Integer> read = read(1);
        applyAll(registration());
        hand(
                new ApplyWork.Read(read, Zxid.of(1, 2)),
                new ApplyWork.Apply(own(REGISTERED, 1)),
                new ApplyWork.Apply(own(Zxid.of(1, 2), 2)));

        runUntil(() -> calls.contains("apply 1:3") && read.future().isDone());

        assertThat(calls).containsExactly("apply 1:2", "read 1 from 1:2", "apply 1:3");
        assertThat(read.future().join()).isOne();
        assertThat(permits.requests()).isZero();
        assertThat(reads.remaining()).isEmpty();
    }

    @Test
    void failedReadIsSkippedAndReleasesPermitWhenDequeued() throws Exception {
        PendingRead<Integer> late = read(1);
        assertThat(late.fail(() -> new DeadlinePassedException("too late"))).isTrue();
        callbacks.deliver(List.of(late));
        assertThat(permits.requests()).isOne();
        PendingRead<Integer> next = read(2);
        hand(new ApplyWork.Read(late, Zxid.NONE), new ApplyWork.Read(next, Zxid.NONE));

        runUntil(() -> next.future().isDone());

        assertThat(calls).containsExactly("read 2 from 0:0");
        assertThat(late.future()).isCompletedExceptionally();
        assertThat(permits.requests()).isZero();
    }

    private PendingRead<Integer> read(int number) {
        return read(point -> {
            calls.add("read " + number + " from " + point);
            return number;
        });
    }

    private PendingRead<Integer> read(Runnable what) {
        return read(_ -> {
            what.run();
            return 0;
        });
    }

    private PendingRead<Integer> read(Function<Zxid, Integer> what) {
        PendingRead<Integer> read = new PendingRead<>(null, what, Duration.ofSeconds(1), 0, null);
        assertThat(permits.take(PermitKind.THROTTLED, 0)).isTrue();
        reads.add(read);
        return read;
    }

    @Test
    void duplicateRequestIsAppliedOnce() throws Exception {
        PendingProposal<Applied> first = numbered(1);
        PendingProposal<Applied> second = numbered(2);
        applyAll(registration());
        hand(new ApplyWork.Apply(own(REGISTERED, 1)), new ApplyWork.Apply(own(Zxid.of(1, 2), 1, 2)));

        runUntil(() -> first.future().isDone() && second.future().isDone());

        assertThat(calls).containsExactly("apply 1:2", "apply 1:4");
        assertThat(first.future().join()).extracting(Applied::zxid).isEqualTo(Zxid.of(1, 2));
    }

    @Test
    void leaderSnapshotReplacesStateAndReleasesCoveredRequests() throws Exception {
        PendingProposal<Applied> lost = numbered(1);
        hand(new ApplyWork.Restore(header(Zxid.of(5, 5))));

        runUntil(() -> inflight.bySequence(1) == null && !protocol.poll().isEmpty());

        assertThat(calls).containsExactly("restore 5:5");
        assertThat(lost.future()).as("the protocol decides its outcome").isNotDone();
        assertThat(permits.requests()).as("its outcome is not delivered yet").isOne();
    }

    @Test
    void snapshotReadErrorIsReportedAsStorageFailure() throws Exception {
        store.failAt = "read within 5:5";
        hand(new ApplyWork.Restore(header(Zxid.of(5, 5))));

        runUntil(() -> !failures.isEmpty());

        assertThat(failures).containsExactly(Reason.STORAGE_FAILED);
    }

    @Test
    void readsDoNotRunOnPartiallyRestoredState() throws Exception {
        store.failAt = "read within 5:5";
        PendingRead<Integer> read = read(1);
        hand(new ApplyWork.Restore(header(Zxid.of(5, 5))), new ApplyWork.Read(read, Zxid.NONE));

        runUntil(() -> !failures.isEmpty() || !calls.isEmpty());

        assertThat(calls).isEmpty();
        assertThat(failures).containsExactly(Reason.STORAGE_FAILED);
        assertThat(reads.remaining()).as("left for node shutdown to fail").containsExactly(read);
    }

    @Test
    @Takes(RuntimeMark.SNAPSHOT_UNOPENED)
    void supersededSnapshotIsSkippedAndReadsWaitForTheNextRestore() throws Exception {
        store.failAt = "open 5:5";
        PendingRead<Integer> read = read(1);
        hand(new ApplyWork.Restore(header(Zxid.of(5, 5))), new ApplyWork.Read(read, Zxid.NONE));
        hand(new ApplyWork.Restore(header(Zxid.of(6, 6))));

        runUntil(() -> read.future().isDone());

        assertThat(calls).containsExactly("restore 6:6", "read 1 from 0:0");
        assertThat(failures).isEmpty();
    }

    @Test
    void unopenableSnapshotWithoutReplacementStopsNode() throws Exception {
        store.failAt = "open 5:5";
        hand(new ApplyWork.Restore(header(Zxid.of(5, 5))), new ApplyWork.Apply(own(Zxid.of(5, 5), 10)));

        runUntil(() -> !failures.isEmpty());

        assertThat(failures).containsExactly(Reason.STORAGE_FAILED);
        assertThat(calls).isEmpty();
    }

    @Test
    void nothingIsAppliedAfterRestoreFailsOnClosedStore() throws Exception {
        users.closeAndAwait();
        hand(new ApplyWork.Restore(header(Zxid.of(5, 5))), new ApplyWork.Apply(own(Zxid.of(5, 5), 10)));

        runUntil(() -> !failures.isEmpty() || !calls.isEmpty());

        assertThat(failures).containsExactly(Reason.STORAGE_FAILED);
        assertThat(calls).isEmpty();
    }
}
