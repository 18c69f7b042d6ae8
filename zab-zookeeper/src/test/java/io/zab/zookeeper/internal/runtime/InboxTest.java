package io.zab.zookeeper.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.Reply;
import io.zab.zookeeper.internal.wire.Request;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the queue between the apply thread and the server's thread. */
class InboxTest {
    private static final AppliedCommand APPLIED = applied("/a");
    private static final AppliedCommand WRITE = new AppliedCommand(
            State.INITIAL,
            new Command.Write(1, 1, 1, 0, null, new Request.Delete("/a", -1)),
            Reply.OK,
            List.of(),
            false);

    private final AtomicInteger wakeUps = new AtomicInteger();
    private final Inbox inbox = new Inbox(wakeUps::incrementAndGet);

    private static AppliedCommand applied(String path) {
        Change change = new Change(
                Change.Type.DATA_CHANGED, path, State.INITIAL.tree().find("/").acl());
        return new AppliedCommand(State.INITIAL, null, Reply.OK, List.of(change), false);
    }

    /** An interrupted thread does not wait for the server, as if that were stuck. */
    private void addWithoutWaiting(AppliedCommand applied) {
        Thread.currentThread().interrupt();
        inbox.addApplied(applied, 10);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void keepsTheOrderAndWakesTheServerOncePerBatch() {
        Runnable task = () -> {};

        inbox.addApplied(APPLIED, 10);
        inbox.addTask(task);
        inbox.addReset(State.INITIAL);

        assertThat(inbox.take())
                .containsExactly(new Inbox.Applied(APPLIED), new Inbox.Task(task), new Inbox.StateReset(State.INITIAL));
        assertThat(wakeUps).hasValue(1);
        inbox.addTask(task);
        assertThat(wakeUps).hasValue(2);
    }

    @Test
    void commandsThatDoNotFitBecomeOneResetAheadOfLaterCompletions() {
        Runnable task = () -> {};
        State last = new State(9, State.INITIAL.tree(), State.INITIAL.sessions(), State.INITIAL.imports());
        inbox.addApplied(APPLIED, 16 << 20);

        addWithoutWaiting(APPLIED);
        inbox.addTask(task);
        addWithoutWaiting(new AppliedCommand(last, null, Reply.OK, List.of(), false));

        assertThat(inbox.take())
                .containsExactly(new Inbox.Applied(APPLIED), new Inbox.StateReset(last), new Inbox.Task(task));
        inbox.addApplied(APPLIED, 10);
        assertThat(inbox.take()).containsExactly(new Inbox.Applied(APPLIED));
    }

    @Test
    void commandCountsTheAncestorsThatItKeepsAlive() {
        AppliedCommand deep = applied("/a".repeat(1000));

        for (int i = 0; i < 1000; i++) {
            addWithoutWaiting(deep);
        }

        assertThat(inbox.take().size()).isLessThan(200);
    }

    @Test
    void commandCountsTheAclsOfTheNodesThatItCreates() {
        Acl large = Acl.of(List.of(new AclEntry(AclEntry.ALL, new Id("sasl", "u".repeat(1 << 20)))));
        AppliedCommand applied = new AppliedCommand(
                State.INITIAL, null, Reply.OK, List.of(new Change(Change.Type.CREATED, "/a", large)), false);

        for (int i = 0; i < 100; i++) {
            addWithoutWaiting(applied);
        }

        assertThat(inbox.take().size()).isLessThan(20);
    }

    @Test
    void unwatchedWritesWakeTheServerOnceWhenTheirProposalsComplete() {
        inbox.addApplied(WRITE, 10);
        inbox.addApplied(WRITE, 10);
        assertThat(wakeUps).hasValue(0);

        inbox.wake();
        inbox.wake();

        assertThat(wakeUps).hasValue(1);
        assertThat(inbox.take()).hasSize(2);
    }

    @Test
    void watchWakesTheServerForWaitingAndLaterWrites() {
        inbox.addApplied(WRITE, 10);

        inbox.setWatched(true);
        assertThat(wakeUps).hasValue(1);

        inbox.take();
        inbox.addApplied(WRITE, 10);
        assertThat(wakeUps).hasValue(2);
    }

    @Test
    void unwatchedWritesWakeTheServerBeforeTheInboxIsFull() {
        for (int i = 0; i < 1000; i++) {
            inbox.addApplied(WRITE, 1024);
        }

        assertThat(wakeUps).hasValue(1);
    }

    @Test
    void closedInboxHoldsNothing() {
        inbox.addApplied(APPLIED, 16 << 20);

        inbox.close();
        inbox.addApplied(APPLIED, 10);

        assertThat(inbox.take()).isEmpty();
    }
}
