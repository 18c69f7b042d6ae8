package io.zab.recipes.internal.process;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.concurrent.LeaseClock;
import io.zab.concurrent.LogQueue;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.StageExecutor;
import io.zab.concurrent.Waiting;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Origin;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The timer thread and the callback threads of an {@link Engine}, in a node or in a client. */
public abstract class RecipeThreads implements Platform {
    private static final long TASKS_STOP_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Nothing depends on this limit. It bounds the harm of a missed wake-up. */
    private static final long SLEEP_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Alarms get a turn after this many events, so that a stream of failed requests cannot stop the lease's renewal. */
    private static final int EVENTS_PER_POLL = 64;

    private static final int DEEP_STACK_FRAMES = 512;

    protected final CoordinationOptions options;
    private final CallbackPool callbacks;
    /** Bounded by the node's permits and by the rate of its role changes. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private final Thread timer = Thread.ofPlatform().daemon().unstarted(this::runTimer);
    private volatile boolean stopped;
    /** Repeats the timer thread's permit, which a wait for a lock may consume. */
    private volatile boolean woken;

    protected RecipeThreads(CoordinationOptions options) {
        this.options = options;
        this.callbacks =
                new CallbackPool(options.executor().orElse(null), this::fail, this::wakeUp, this::holdsMonitor);
    }

    public abstract Engine engine();

    private RecipeProcess process() {
        return engine().process();
    }

    private boolean holdsMonitor() {
        return Thread.holdsLock(process());
    }

    /** Gives the process the names of its application. */
    protected final void identify(RecipeProcess process) {
        process.setApplication(
                new Application(options.application(), options.formerApplication(), options.namespace()));
        process.setOrigin(new Origin(!options.usesDefaultApplication()));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long leaseNanoTime() {
        return LeaseClock.SYSTEM.nanoTime();
    }

    @Override
    public long wallMillis() {
        return options.clock().millis();
    }

    @Override
    public boolean allowsBlocking() {
        return true;
    }

    @Override
    public void dispatch(Runnable task) {
        callbacks.execute(task);
    }

    @Override
    public void dispatchInternal(Runnable task) {
        callbacks.executeInternal(task);
    }

    @Override
    public boolean tryDispatchInternal(Runnable task) {
        return callbacks.tryExecuteInternal(task);
    }

    /** A woken thread may overtake the caller every time. So a caller with a deep stack gets time to add its stage. */
    @Override
    public void deferRejection(Runnable report) {
        boolean deferred = StackWalker.getInstance().walk(Stream::count) >= DEEP_STACK_FRAMES
                && tryDispatchInternal(() -> {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                    post(report);
                });
        if (!deferred) {
            post(report);
        }
    }

    @Override
    public StageExecutor stageExecutor() {
        return callbacks.stageExecutor();
    }

    @Override
    public int callbackBacklog() {
        return callbacks.backlog();
    }

    @Override
    public void wakeUp() {
        woken = true;
        LockSupport.unpark(timer);
    }

    // ---- Timer thread

    protected void post(Runnable event) {
        inbox.add(event);
        if (!stopped) {
            wakeUp();
        } else if (holdsMonitor()) {
            dispatchInternal(this::drainInbox);
        } else if (!tryDispatchInternal(this::drainInbox)) {
            drainInbox();
        }
    }

    private void drainInbox() {
        runEvents(Integer.MAX_VALUE);
    }

    private void runEvents(int limit) {
        Runnable event;
        for (int count = 0; count < limit && (event = inbox.poll()) != null; count++) {
            runLocked(event);
        }
    }

    protected void runLocked(Runnable action) {
        try {
            Pinned.runLocked(process(), action::run);
        } catch (Throwable e) {
            stopAfter(e);
        }
    }

    /** The process's state is unknown now, so its holds must not stay valid. */
    private void stopAfter(Throwable failure) {
        fail(failure);
        process().close("the recipes of this process failed with " + failure);
    }

    private void runTimer() {
        try {
            runUntilStopped();
        } finally {
            LogQueue.SHARED.release();
        }
    }

    private void runUntilStopped() {
        while (!stopped) {
            runEvents(EVENTS_PER_POLL);
            woken = false;
            long wait = 0;
            try {
                wait = process().poll();
                callbacks.startFirstThreads();
                wait = Math.min(wait, callbacks.growIfStalled(System.nanoTime()));
            } catch (Throwable e) {
                stopAfter(e);
            }
            if (!woken && inbox.isEmpty() && !stopped) {
                LockSupport.parkNanos(this, Math.min(wait, SLEEP_MAX_NANOS));
            }
            Thread.interrupted();
        }
        drainInbox();
        callbacks.runStrandedTasks();
    }

    // ---- Start and end

    protected void startTimer(String name) {
        callbacks.name(name + "-callback");
        timer.setName(name);
        timer.setUncaughtExceptionHandler((_, failure) -> fail(failure));
        LogQueue.SHARED.retain();
        try {
            timer.start();
        } catch (OutOfMemoryError threadLimit) {
            LogQueue.SHARED.release();
            throw threadLimit;
        }
    }

    /** Ends the holds, and frees them in the cluster once their tasks have stopped. */
    protected void endSession(String because) {
        process().close(because);
        boolean tasksStopped =
                Waiting.uninterruptibly(System.nanoTime() + TASKS_STOP_NANOS, process()::awaitManagedTasks);
        if (tasksStopped) {
            process().endSession();
        } else {
            LOG.warn(
                    "An election task, job or work item did not stop within a second of close(). The session is left to expire");
        }
    }

    protected void stopThreads() {
        stopped = true;
        wakeUp();
        long until = System.nanoTime() + TASKS_STOP_NANOS;
        Waiting.forEnd(timer, until);
        drainInbox();
        engine().electionThreads().stream()
                .filter(thread -> !thread.equals(Thread.currentThread()))
                .forEach(thread -> Waiting.forEnd(thread, until));
        callbacks.close();
        LogQueue.SHARED.flushAtClose();
    }
}
