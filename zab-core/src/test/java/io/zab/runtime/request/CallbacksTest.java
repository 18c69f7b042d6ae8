package io.zab.runtime.request;

import static io.zab.runtime.OutcomesTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.runtime.Takes;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RuntimeMark;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Outcomes are delivered in order even if the executor or an earlier callback fails. */
@Timeout(30)
class CallbacksTest {
    private final NodeLog log = new NodeLog("callbacks", PeerId.of(1));
    private final Permits permits = new Permits(100, 1000);
    private final List<String> seen = new ArrayList<>();

    private static PendingProposal<Applied> request() {
        return PendingProposal.own(new byte[1], Duration.ofSeconds(1), 0);
    }

    private Callbacks callbacks(Executor executor, Executor spare) {
        return new Callbacks(executor, spare, new NodeListener() {}, permits::release, log);
    }

    private static void refuse(Runnable task) {
        throw new RejectedExecutionException("thrown by a test");
    }

    private static void noThread(Runnable task) {
        throw new OutOfMemoryError("unable to create native thread");
    }

    private static void never(Runnable task) {
        throw new AssertionError("the fallback executor must not be used");
    }

    @Test
    void errorInOneOutcomeDoesNotAffectOthers() throws Exception {
        Error noMemory = new OutOfMemoryError("thrown by a test");
        PendingProposal<Applied> before = request();
        PendingProposal<Applied> broken = request();
        PendingProposal<Applied> failed = request();
        PendingProposal<Applied> applied = request();
        Exception own = new Exception("its own");
        before.fail(() -> own);
        broken.fail(() -> {
            throw noMemory;
        });
        failed.fail(() -> own);
        applied.decide(new Applied(Zxid.of(1, 1), new byte[0]));

        callbacks(Runnable::run, CallbacksTest::never).deliver(List.of(before, broken, failed, applied));

        assertThat(failure(broken.future())).isSameAs(noMemory);
        assertThat(failure(before.future())).isSameAs(own);
        assertThat(failure(failed.future())).isSameAs(own);
        assertThat(applied.future()).isCompleted();
    }

    /** A future cannot store this exception, because it calls {@code getMessage}, which throws. */
    private static final class ThrowingMessage extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new IllegalStateException("thrown by a test");
        }
    }

    @Test
    @Takes(RuntimeMark.CALLBACK_THREW)
    void exceptionWithThrowingMessageDoesNotBlockLaterOutcomes() {
        PendingProposal<Applied> first = request();
        PendingProposal<Applied> next = request();
        first.decide(new Applied(Zxid.of(1, 1), new byte[0]));
        next.decide(new Applied(Zxid.of(1, 2), new byte[0]));
        CompletableFuture<Object> stage = first.future().thenApply(_ -> {
            throw new ThrowingMessage();
        });
        Callbacks callbacks = callbacks(Runnable::run, CallbacksTest::never);

        callbacks.deliver(List.of(first, next));
        callbacks.notifyListener(_ -> {
            throw new ThrowingMessage();
        });
        callbacks.notifyListener(_ -> seen.add("told"));

        assertThat(first.future()).isCompleted();
        assertThat(next.future()).isCompleted();
        assertThat(stage).as("CompletableFuture loses this stage").isNotCompleted();
        assertThat(seen).containsExactly("told");
    }

    @Test
    void rejectedTasksRunInOrderOnNodeThread() throws Exception {
        Callbacks callbacks = new Callbacks(CallbacksTest::refuse, new NodeListener() {}, permits::release, log);
        CountDownLatch last = new CountDownLatch(1);
        List<String> threads = new ArrayList<>();

        for (int i = 0; i < 200; i++) {
            int number = i;
            callbacks.notifyListener(_ -> {
                seen.add("task " + number);
                threads.add(Thread.currentThread().getName());
            });
        }
        callbacks.notifyListener(_ -> last.countDown());

        assertThat(last.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(seen).hasSize(200).startsWith("task 0", "task 1").endsWith("task 199");
        assertThat(threads).containsOnly("zab-callbacks-1-callback");
    }

    @Test
    @Takes(RuntimeMark.EXECUTOR_REFUSED)
    void executorErrorIsTreatedAsRejection() {
        Deque<Runnable> spare = new ArrayDeque<>();
        Callbacks callbacks = callbacks(CallbacksTest::noThread, spare::add);

        callbacks.notifyListener(_ -> seen.add("first"));
        callbacks.notifyListener(_ -> seen.add("second"));

        assertThat(seen).isEmpty();
        assertThat(spare).hasSize(1);
        spare.remove().run();
        assertThat(seen).containsExactly("first", "second");
    }

    @Test
    void tasksRunOnCallerWhenNoThreadCanBeCreated() {
        Callbacks callbacks = callbacks(CallbacksTest::noThread, CallbacksTest::noThread);

        callbacks.notifyListener(_ -> {
            for (int i = 1; i <= 200; i++) {
                int number = i;
                callbacks.notifyListener(_ -> seen.add("task " + number));
            }
        });
        callbacks.notifyListener(_ -> seen.add("next"));

        assertThat(seen).hasSize(201).startsWith("task 1", "task 2").endsWith("task 200", "next");
    }

    /** Models {@code shutdownNow()}, or an executor whose only thread is closing the node. */
    @Test
    @Takes(RuntimeMark.TURN_TAKEN_OVER)
    void tasksDroppedByExecutorAreDeliveredOnClose() {
        Deque<Runnable> dropped = new ArrayDeque<>();
        Callbacks callbacks = new Callbacks(dropped::add, new NodeListener() {}, permits::release, log);
        for (int i = 0; i < 200; i++) {
            int number = i;
            callbacks.notifyListener(_ -> seen.add("task " + number));
        }

        assertThat(callbacks.awaitIdle(System.nanoTime() + TimeUnit.SECONDS.toNanos(20)))
                .isTrue();

        assertThat(seen).hasSize(200).startsWith("task 0", "task 1").endsWith("task 199");
        dropped.forEach(Runnable::run);
        assertThat(seen).hasSize(200);
    }

    /** The application may shut down its executor right after closing the node. */
    @Test
    void tasksQueuedBehindClosingCallbackBypassExecutor() {
        Deque<Runnable> turns = new ArrayDeque<>();
        Deque<Runnable> spare = new ArrayDeque<>();
        Callbacks callbacks = callbacks(turns::add, spare::add);
        callbacks.notifyListener(_ -> callbacks.switchToFallback());
        for (int i = 0; i < 100; i++) {
            int number = i;
            callbacks.notifyListener(_ -> seen.add("task " + number));
        }

        turns.remove().run();

        assertThat(turns).isEmpty();
        spare.remove().run();
        assertThat(seen).hasSize(100).startsWith("task 0", "task 1").endsWith("task 99");
    }

    @Test
    void tasksQueuedBehindCallbackThatOutlastsCloseBypassExecutor() {
        Deque<Runnable> turns = new ArrayDeque<>();
        Deque<Runnable> spare = new ArrayDeque<>();
        Callbacks callbacks = callbacks(turns::add, spare::add);
        callbacks.notifyListener(_ -> seen.add("quiet: "
                + CompletableFuture.supplyAsync(() -> callbacks.awaitIdle(System.nanoTime()))
                        .join()));
        for (int i = 0; i < 100; i++) {
            callbacks.notifyListener(_ -> seen.add("task"));
        }

        turns.remove().run();

        assertThat(turns).isEmpty();
        spare.remove().run();
        assertThat(seen).hasSize(101).startsWith("quiet: false");
    }

    /** Models a pool that queues a task and then fails to start a thread for it. */
    @Test
    void taskBothQueuedAndRejectedRunsOnce() {
        Deque<Runnable> taken = new ArrayDeque<>();
        Callbacks callbacks = callbacks(
                task -> {
                    taken.add(task);
                    noThread(task);
                },
                taken::add);

        callbacks.notifyListener(_ -> seen.add("once"));
        taken.forEach(Runnable::run);

        assertThat(taken).hasSize(2);
        assertThat(seen).containsExactly("once");
        callbacks.notifyListener(_ -> seen.add("later"));
        taken.removeLast().run();
        assertThat(seen).containsExactly("once", "later");
    }
}
