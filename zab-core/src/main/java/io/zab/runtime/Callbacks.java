package io.zab.runtime;

import io.zab.MountHost.Lane;
import io.zab.NodeListener;
import io.zab.ZabException;
import io.zab.transport.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where the application is called back: futures complete and listeners are told, in order and one at a time, on the application's executor or on a thread of
 * the node. Nothing of the application runs on protocol, log or transport threads, so that a slow callback costs no heartbeat.
 */
final class Callbacks {
    /** So many tasks in one turn on a foreign executor, which has others to serve. */
    private static final int TASKS_PER_TURN = 64;

    /** When the node ends, a turn that its executor has not begun for so long is taken from it. */
    private static final long UNTOUCHED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Executor executor;
    private final Executor spare;
    private final NodeListener listener;
    private final Permits permits;
    private final NodeLog log;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile @Nullable Thread runner;
    /** The last one that was handed over. */
    private volatile @Nullable Turn turn;
    /** The executor is asked no longer. */
    private volatile boolean withoutExecutor;

    /** An executor may run it although it has thrown, or run it never: whoever comes first has it. */
    private final class Turn implements Runnable {
        private final AtomicBoolean begun = new AtomicBoolean();

        /** Whether this caller is the first, and has to see to it. */
        boolean begin() {
            return begun.compareAndSet(false, true);
        }

        @Override
        public void run() {
            if (begin()) {
                runTasks();
            }
        }
    }

    /** With a thread of its own for what {@code executor} does not take. */
    Callbacks(Executor executor, NodeListener listener, Permits permits, NodeLog log) {
        this(
                executor,
                turn -> NodeThreads.create(log.threadName("callback"), turn).start(),
                listener,
                permits,
                log);
    }

    Callbacks(Executor executor, Executor spare, NodeListener listener, Permits permits, NodeLog log) {
        this.executor = executor;
        this.spare = spare;
        this.listener = listener;
        this.permits = permits;
        this.log = log;
    }

    /** Delivers these outcomes, in order. Any thread; the list is not to be changed afterwards. */
    void deliver(List<? extends PendingOperation<?>> outcomes) {
        List<? extends PendingOperation<?>> decided = deliverDirect(outcomes);
        if (decided.isEmpty()) {
            return;
        }
        post(() -> {
            // The room first: a stage that proposes the next one shall find it.
            giveBack(decided, true);
            decided.forEach(each -> attempt(each::deliver));
        });
    }

    /** Delivers on this thread the outcomes whose lane bypasses the executor, and returns the others. */
    private List<? extends PendingOperation<?>> deliverDirect(List<? extends PendingOperation<?>> outcomes) {
        int first = 0;
        while (first < outcomes.size() && outcomes.get(first).lane() == Lane.DEFAULT) {
            first++;
        }
        if (first == outcomes.size()) {
            return outcomes;
        }
        List<PendingOperation<?>> direct = new ArrayList<>();
        List<PendingOperation<?>> others = new ArrayList<>();
        outcomes.forEach(each -> (each.lane() == Lane.DEFAULT ? others : direct).add(each));
        giveBack(direct, true);
        direct.forEach(each -> attempt(each::deliver));
        return others;
    }

    /** The node is done with these: no queue holds them. Any thread. */
    void done(List<? extends PendingOperation<?>> requests) {
        giveBack(requests, false);
    }

    private void giveBack(List<? extends PendingOperation<?>> requests, boolean delivering) {
        int count = 0;
        int local = 0;
        long bytes = 0;
        for (PendingOperation<?> request : requests) {
            if (delivering ? request.delivering() : request.done()) {
                if (request.lane() == Lane.CONTROL) {
                    permits.giveBackControl(1);
                    continue;
                }
                if (request.isLocal()) {
                    local++;
                } else {
                    count++;
                }
                bytes += request.size();
            }
        }
        if (count + local > 0) {
            permits.giveBack(count, bytes, local);
        }
    }

    /** Ends a wish for a hand-over: with {@code failure}, or well if that is null. Any thread. */
    void deliver(PendingTransfer wish, @Nullable ZabException failure) {
        post(() -> {
            if (failure == null) {
                wish.future().complete(null);
            } else {
                wish.future().completeExceptionally(failure);
            }
        });
    }

    /** Tells the listener. Any thread. */
    void tell(Consumer<NodeListener> event) {
        post(() -> event.accept(listener));
    }

    /** Whether the current thread is in a callback. */
    boolean isCurrent() {
        return Thread.currentThread() == runner;
    }

    /**
     * Waits until everything posted so far has run; not from within a callback, which would wait for itself.
     *
     * @return false if it has not by {@code untilNanos} on the clock of {@link System#nanoTime}
     */
    boolean awaitQuiet(long untilNanos) {
        if (waiting.get() == 0) {
            return true;
        }
        CountDownLatch quiet = new CountDownLatch(1);
        post(quiet::countDown);
        while (true) {
            Turn before = turn;
            long now = System.nanoTime();
            if (Waiting.uninterruptibly(
                    now + Math.min(UNTOUCHED_NANOS, untilNanos - now),
                    left -> quiet.await(left, TimeUnit.NANOSECONDS))) {
                return true;
            }
            if (untilNanos - System.nanoTime() <= 0) {
                leaveExecutor();
                return false;
            }
            takeOver(before);
        }
    }

    /** Closing waits no longer: whatever waits, or comes late, runs on a thread of the node, since nobody will see to it if the application ends its executor now. */
    void leaveExecutor() {
        withoutExecutor = true;
        takeOver(turn);
    }

    /**
     * Gives what the executor has not begun to a thread of the node: it was dropped, as {@link java.util.concurrent.ExecutorService#shutdownNow} does, or the executor's only thread is the one that closes
     * the node.
     */
    private void takeOver(@Nullable Turn untouched) {
        if (untouched != null && !untouched.begun.get()) {
            RuntimeMark.TURN_TAKEN_OVER.hit();
            withoutExecutor = true;
            try {
                spare.execute(untouched);
            } catch (RuntimeException | Error e) {
                say("callback-thread", "there is no thread for the callbacks that the executor has left: ", e);
            }
        }
    }

    private void post(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0 && !schedule()) {
            runTasks();
        }
    }

    /** Hands the next turn over; false if nobody takes it. */
    private boolean schedule() {
        Turn next = null;
        try {
            next = new Turn();
            turn = next;
            if (!withoutExecutor) {
                executor.execute(next);
                return true;
            }
        } catch (RuntimeException | Error e) {
            // Mostly an executor that the application has shut down before the node, or our own, of a node that is
            // closed by a callback. No future may hang for that.
            if (!(executor instanceof CallbackThread)) {
                RuntimeMark.EXECUTOR_REFUSED.hit();
                say(
                        "callback-executor",
                        "the callback executor does not take a task, a thread of its own completes what waits: ",
                        e);
            }
        }
        if (next == null) {
            return false; // no memory even for that
        }
        try {
            spare.execute(next);
            return true;
        } catch (RuntimeException | Error e) {
            say(
                    "callback-thread",
                    "there is no thread for the callbacks of the application, they run on one of this node: ",
                    e);
            return !next.begin();
        }
    }

    /** If there is memory for the words: whatever becomes of them, what waits is delivered. */
    private void say(String kind, String text, Throwable why) {
        try {
            log.limited(kind, text + why);
        } catch (RuntimeException | Error e) {
            // Nobody can be told.
        }
    }

    private void runTasks() {
        int open = waiting.get();
        for (int done = 0; open > 0; done++) {
            if (done > 0 && done % TASKS_PER_TURN == 0 && schedule()) {
                return;
            }
            Runnable task = tasks.remove();
            runner = Thread.currentThread();
            attempt(task);
            runner = null;
            open = waiting.decrementAndGet();
        }
    }

    /**
     * What the application throws is its own: the node goes on, and whoever is next has its turn. Futures keep what their stages throw, so it is a listener's; or it is such that
     * a future cannot keep it, since its message throws.
     */
    private void attempt(Runnable task) {
        try {
            task.run();
        } catch (Throwable t) {
            try {
                RuntimeMark.CALLBACK_THREW.hit();
                log.callbackFailed(t);
            } catch (Throwable wordless) {
                // No memory to say it.
            }
        }
    }
}
