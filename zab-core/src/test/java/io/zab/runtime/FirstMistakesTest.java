package io.zab.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.AppliedCommand;
import io.zab.Codec;
import io.zab.Ignoring;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.NodeListener;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StartException;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.concurrent.LogQueue;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests how a node reports the usual mistakes in a first application. */
@Timeout(60)
class FirstMistakesTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ZabNode.class);
    private final BlockingQueue<String> problems = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            String text = event.getFormattedMessage();
            if (event.getLevel().isGreaterOrEqual(Level.WARN)
                    && (text.contains("mistakes") && event.getLevel().equals(Level.ERROR)
                            || text.contains("addListener"))) {
                problems.add(text);
            }
        }
    };

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Storage storage = Storage.inMemory();

    private static class Account implements TypedStateMachine<Long, Long>, SizedState {
        final Semaphore snapshots = new Semaphore(0);
        volatile Supplier<Snapshot> view = () -> {
            long now = this.balance;
            return out -> out.writeLong(now);
        };
        long balance;
        long size;
        Zxid last = Zxid.NONE;

        @Override
        public Long apply(Long amount, Transaction transaction) {
            last = transaction.zxid();
            balance += amount;
            return balance;
        }

        @Override
        public Snapshot snapshot() {
            Snapshot taken = view.get();
            snapshots.release();
            return taken;
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = in.available() == 0 ? 0 : in.readLong();
        }

        @Override
        public long stateBytes() {
            return size;
        }
    }

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
        // A trial needs two thirds of the heap, and earlier tests leave garbage.
        Runtime jvm = Runtime.getRuntime();
        if (jvm.totalMemory() - jvm.freeMemory() > jvm.maxMemory() / 6) {
            System.gc();
        }
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
    }

    private ZabNodeBuilder builder() {
        return ZabNode.builder()
                .cluster("mistakes")
                .id(1)
                .peers("1=one:1")
                .storage(storage)
                .transport(network.transport(1));
    }

    private static Mount<Long, Long, Account> mount(Account account) {
        return Mount.of(1, "account", 1, Codec.longs(), account);
    }

    private String nextProblem() throws InterruptedException {
        return problems.poll(30, SECONDS);
    }

    private void assertTrialReports(Supplier<Snapshot> view, String finding) throws Exception {
        Account account = new Account();
        account.view = view;
        var before = mount(account);
        try (var _ = builder().mount(before).start()) {
            before.propose(5L).get();
            assertThat(nextProblem()).contains("trial snapshot", "\"account\"", finding);
            assertThat(before.propose(2L).get()).isEqualTo(7);
        }
        var after = mount(new Account());
        try (var _ = builder().mount(after).start()) {
            assertThat(after.<Long>read(state -> state.balance).get()).isEqualTo(7);
        }
        assertNoProblem();
    }

    private void assertNoProblem() {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        assertThat(problems).isEmpty();
    }

    @Test
    void emptySnapshotIsReportedAfterTheFirstCommandAndLosesNothing() throws Exception {
        assertTrialReports(() -> _ -> {}, "has no bytes");
    }

    @Test
    void nullSnapshotIsReportedAndTheNodeKeepsRunning() throws Exception {
        assertTrialReports(() -> null, "Fix snapshot()");
    }

    @Test
    void throwingSnapshotIsReportedAndTheNodeKeepsRunning() throws Exception {
        assertTrialReports(
                () -> {
                    throw new UnsupportedOperationException();
                },
                "Fix snapshot()");
    }

    @Test
    void throwingWriteToIsReportedAndTheNodeKeepsRunning() throws Exception {
        assertTrialReports(
                () -> _ -> {
                    throw new IOException("not serializable");
                },
                "Fix writeTo");
    }

    @Test
    void emptySnapshotOfAnUntypedStateMachineIsReported() throws Exception {
        StateMachine stub = new StateMachine() {
            @Override
            public byte[] apply(Transaction transaction) {
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return _ -> {};
            }

            @Override
            public void restore(DataInputStream in) {}
        };
        try (ZabNode node = builder().stateMachine(stub).start()) {
            node.propose(new byte[0]).get();
            assertThat(nextProblem()).contains("trial snapshot", "has no bytes");
        }
    }

    @Test
    void workingStateMachineGetsOneTrialAndNoneOnceItHasRestoredASnapshot() throws Exception {
        Account first = new Account();
        var before = mount(first);
        try (ZabNode node = builder().mount(before).start()) {
            for (int i = 0; i < 5; i++) {
                before.propose(1L).get();
            }
            assertThat(first.snapshots.drainPermits()).isEqualTo(1);
            node.admin().takeSnapshot(Duration.ofSeconds(30)).get();
        }
        Account second = new Account();
        var after = mount(second);
        try (var _ = builder().mount(after).start()) {
            after.propose(1L).get();
            after.propose(1L).get();
        }
        assertThat(second.snapshots.availablePermits()).isZero();
        assertNoProblem();
    }

    @Test
    void largeStateGetsNoTrialButItsFirstRealSnapshotIsChecked() throws Exception {
        Account account = new Account();
        account.size = 1L << 30;
        account.view = () -> _ -> {};
        var mount = mount(account);
        try (ZabNode node = builder().mount(mount).start()) {
            mount.propose(1L).get();
            mount.propose(1L).get();
            assertThat(account.snapshots.availablePermits()).isZero();

            node.admin().takeSnapshot(Duration.ofSeconds(30)).get();

            assertThat(nextProblem()).contains("the snapshot of", "has no bytes");
        }
    }

    @Test
    void snapshotThatFallsDueDuringATrialStartsWithoutAFurtherWrite() throws Exception {
        Semaphore mayWrite = new Semaphore(0);
        Account account = new Account();
        account.view = () -> out -> {
            mayWrite.acquireUninterruptibly();
            out.writeLong(0);
        };
        var mount = mount(account);
        try (var _ = builder().snapshotEvery(150, 1 << 20).mount(mount).start()) {
            for (int i = 0; i < 160; i++) {
                mount.propose(1L).get();
            }
            mount.read(state -> state.balance).get();
            int whileBlocked = account.snapshots.drainPermits();
            mayWrite.release(10);

            assertThat(whileBlocked).isEqualTo(1);
            assertThat(account.snapshots.tryAcquire(30, SECONDS)).isTrue();
        }
    }

    @Test
    void instanceThatHasAppliedCommandsFailsASecondStart() throws Exception {
        Account singleton = new Account();
        deposit(singleton, 21);

        assertThatThrownBy(() -> builder().mount(mount(singleton)).start())
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("\"account\"", "has applied commands", "Create a new instance");
        assertThat(deposit(new Account(), 0)).isEqualTo(21);
    }

    @Test
    void instanceThatHasAppliedNothingMayStartAgain() throws Exception {
        Account singleton = new Account();
        builder().mount(mount(singleton)).start().close();
        var failing = Mount.withListener(2, "failing", 1, Codec.longs(), new Account(), new MountListener() {
            @Override
            public void onStart(MountHost host) {
                throw new StartException("not today");
            }
        });
        assertThatThrownBy(builder().mount(mount(singleton)).mount(failing)::start)
                .hasMessage("not today");

        assertThat(deposit(singleton, 21)).isEqualTo(21);
        assertNoProblem();
    }

    @Test
    void instanceThatHasOnlyRestoredStartsAgainOnlyFromASnapshot() throws Exception {
        var first = mount(new Account());
        try (ZabNode node = builder().mount(first).start()) {
            first.propose(21L).get();
            node.admin().takeSnapshot(Duration.ofSeconds(30)).get();
        }
        Account singleton = new Account();
        try (ZabNode node = builder().mount(mount(singleton)).start()) {
            node.awaitReady(Duration.ofSeconds(30));
        }

        var elsewhere = builder().storage(Storage.inMemory()).mount(mount(singleton));
        assertThatThrownBy(elsewhere::start).hasMessageContaining("has restored a snapshot");
        assertThat(deposit(singleton, 0)).isEqualTo(21);
    }

    @Test
    void instanceOfARunningNodeOrAnotherMountFailsTheStart() {
        Account singleton = new Account();
        var twice = builder().mount(mount(singleton)).mount(Mount.of(2, "twin", 1, Codec.longs(), singleton));
        assertThatThrownBy(twice::start).hasMessageContainingAll("\"twin\"", "is in use");

        try (var _ = builder().mount(mount(singleton)).start()) {
            var second = builder()
                    .storage(Storage.inMemory())
                    .transport(new InMemoryNetwork().transport(1))
                    .mount(mount(singleton));
            assertThatThrownBy(second::start).isInstanceOf(StartException.class).hasMessageContaining("is in use");
        }
    }

    @Test
    void swappedComponentsFailTheStartOnAnInMemoryStorage() throws Exception {
        record Pay(String from, String to) {}
        record Swapped(String to, String from) {}
        var first = Mount.of(1, "bank", 1, Codec.records(Pay.class), new Ignoring<Pay>());
        try (var _ = builder().mount(first).start()) {
            first.propose(new Pay("ann", "bob")).get();
        }

        var second = Mount.of(1, "bank", 1, Codec.records(Swapped.class), new Ignoring<Swapped>());
        assertThatThrownBy(builder().mount(second)::start).hasMessageContaining("would misread");
    }

    private long deposit(Account account, long amount) throws Exception {
        var mount = mount(account);
        try (var _ = builder().mount(mount).start()) {
            return mount.propose(amount).get();
        }
    }

    @Test
    void instancesThatAreOnlyEqualAreNotReported() {
        class Equal extends Account {
            @Override
            public boolean equals(Object other) {
                return other instanceof Equal;
            }

            @Override
            public int hashCode() {
                return 0;
            }
        }
        builder().mount(mount(new Equal())).start().close();
        builder().mount(mount(new Equal())).start().close();

        assertNoProblem();
    }

    @Test
    void replacedListenerIsReportedAndAddedOnesSurviveAThrowingOne() throws Exception {
        List<String> calls = new CopyOnWriteArrayList<>();
        CompletableFuture<Long> last = new CompletableFuture<>();
        record Throwing(String name, List<String> calls) implements NodeListener {
            @Override
            public void onLeading(long epoch) {
                calls.add(name);
                throw new IllegalStateException(name);
            }
        }
        ZabNodeBuilder builder = builder()
                .mount(mount(new Account()))
                .addListener(new Throwing("added", calls))
                .listener(new Throwing("replaced", calls));
        assertNoProblem();

        builder.listener(new Throwing("set", calls)).addListener(new NodeListener() {
            @Override
            public void onLeading(long epoch) {
                last.complete(epoch);
            }
        });

        assertThat(nextProblem()).contains("addListener");
        try (var _ = builder.start()) {
            last.get(30, SECONDS);
            assertThat(calls).startsWith("set", "added").doesNotContain("replaced");
        }
    }

    @Test
    void typedProposalReturnsTheZxidOfItsCommand() throws Exception {
        var mount = mount(new Account());
        try (var _ = builder().mount(mount).start()) {
            AppliedCommand<Long> applied = mount.proposeWithZxid(5L).get();

            assertThat(applied.result()).isEqualTo(5);
            assertThat(mount.<Zxid>readAtLeast(applied.zxid(), state -> state.last)
                            .get())
                    .isEqualTo(applied.zxid());
        }
    }
}
