package io.zab.recipes.internal.process;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.StageExecutor;
import io.zab.concurrent.ThreadLimit;
import io.zab.concurrent.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's callbacks: its listeners and the stages of its futures. One thread is enough while they return
 * promptly. While they block, more are added, so a blocked callback delays the others only briefly.
 *
 * <p>If callbacks block all threads, they may be waiting for futures whose completions are queued behind them. The
 * completions then move to reserve threads. There are two reserves, and the future of a request that a stage makes
 * uses the other one, so blocked stages cannot occupy the threads that they wait for.
 *
 * <p>At the process's thread limit, tasks stay queued for the threads that exist, and the timer thread tries to add more.
 *
 * <p>An application's own executor is called from these threads, so it may block, reject or run a task directly. The
 * queue is bounded by the limits on operations, claims and work items.
 */
final class CallbackPool {
    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final int CHECKS_MAX = 15;
    private static final String BLOCKED = "A recipe callback has not returned for over {} s. A blocked watcher or"
            + " listener gets no further events, so move long work to a thread of your own. {}";
    private static final int THREADS_MAX = 256;
    private static final int RESERVE_THREADS_MAX = 64;
    private static final long LIMIT_WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CLOSE_POLL_MILLIS = 1;

    /** Whether the timer thread looks for stalls. It stops after a whole interval without callbacks. */
    private enum Watch {
        OFF,
        ON,
        RENEWED
    }

    private final AtomicReference<Watch> watch = new AtomicReference<>(Watch.OFF);
    private final Runnable wakeTimer;
    private final BooleanSupplier holdsMonitor;
    /** The submissions that found a pool without a thread under the monitor. The timer thread repeats them. */
    private final Queue<Runnable> awaitingThread = new ConcurrentLinkedQueue<>();
    /** The pools that have a thread. Each keeps one until the close. */
    private final Set<ThreadPoolExecutor> started = new CopyOnWriteArraySet<>();

    private final @Nullable Executor executor;
    private final Consumer<Throwable> onFailure;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    /** The tasks that the application's executor has received and not begun. */
    private final Set<Task> handedOver = ConcurrentHashMap.newKeySet();

    private final ScopedValue<Task> current = ScopedValue.newInstance();
    private final ThreadPoolExecutor pool = newPool(THREADS_MAX);
    private final ThreadPoolExecutor internal = newPool(1);
    private final BlockedCalls blocked = new BlockedCalls();
    private final ThreadLimit threadLimit = new ThreadLimit();
    private final Stages outer = new Stages();
    private final Stages nested = new Stages();
    private volatile String name = "zab-recipes-callback";
    private volatile boolean saturated;
    private volatile boolean closed;
    private volatile boolean timerEnded;

    // Confined to the timer thread.
    private long blockedCheckedAt = System.nanoTime();
    private long checkedAt = System.nanoTime();
    private long warnOfLimitAt = System.nanoTime();

    private final class Stages extends StageExecutor {
        final ThreadPoolExecutor reserve = newPool(RESERVE_THREADS_MAX);

        @Override
        public void execute(Runnable completion) {
            submitPreferringReserve(saturated ? this : null, new Task(completion, this));
            renewWatch();
        }

        @Override
        protected boolean isOrdered() {
            return false;
        }

        @Override
        protected boolean isOccupiedByCaller() {
            // The application's executor may have only one thread. This pool adds threads by itself.
            return executor != null && current.isBound();
        }

        @Override
        protected String spareThreadName() {
            return name + "-spare";
        }
    }

    private final class Task implements Runnable {
        final long queuedAt = System.nanoTime();
        /** Null for a listener. */
        final @Nullable Stages stages;

        private final Runnable callback;

        Task(Runnable callback, @Nullable Stages stages) {
            this.callback = callback;
            this.stages = stages;
        }

        @Override
        public void run() {
            if (executor == null) {
                call();
                return;
            }
            handedOver.add(this);
            try {
                executor.execute(this::callUnlessBegun);
            } catch (RuntimeException | Error _) {
                callUnlessBegun(); // No future may hang because the application has shut its executor down.
            }
        }

        void callUnlessBegun() {
            if (handedOver.remove(this)) {
                call();
            }
        }

        private void call() {
            if (stages != null) {
                stages.recordProgress();
            }
            boolean watched = blocked.begin();
            try {
                ScopedValue.where(current, this).run(callback);
            } catch (OutOfMemoryError e) {
                // Each recipe catches what the application throws, so this has cut the recipe's own work short.
                onFailure.accept(e);
            } catch (Throwable t) {
                LOG.warn("A recipe callback threw an exception", t);
            } finally {
                blocked.end(watched);
            }
        }
    }

    /** @param holdsMonitor whether the calling thread holds the recipes' monitor, and so must not start a thread */
    CallbackPool(
            @Nullable Executor executor,
            Consumer<Throwable> onFailure,
            Runnable wakeTimer,
            BooleanSupplier holdsMonitor) {
        this.holdsMonitor = holdsMonitor;
        this.wakeTimer = wakeTimer;
        this.onFailure = onFailure;
        this.executor = executor;
    }

    private ThreadPoolExecutor newPool(int threadsMax) {
        return new ThreadPoolExecutor(
                1, threadsMax, IDLE_SECONDS, TimeUnit.SECONDS, new CallbackQueue(), this::newThread);
    }

    private List<ThreadPoolExecutor> pools() {
        return List.of(pool, internal, outer.reserve, nested.reserve);
    }

    void name(String threadName) {
        name = threadName;
    }

    private Thread newThread(Runnable body) {
        // This also drops the threads that failed to start. One that is about to start registers itself again.
        threads.removeIf(thread -> !thread.isAlive());
        Thread thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> {
            threads.add(Thread.currentThread());
            body.run();
        });
        threads.add(thread);
        thread.setUncaughtExceptionHandler((_, failure) -> {
            // An ending thread starts its successor if a task has just arrived.
            if (!ThreadLimit.isCause(failure)) {
                onFailure.accept(failure);
            }
        });
        return thread;
    }

    /** Queues a task, even if the pool has no thread yet. */
    private void submit(ThreadPoolExecutor target, Runnable task) {
        Pinned.run(() -> {
            target.getQueue().add(task);
            if (!mustNotStartThread()) {
                var _ = addThread(target);
            } else if (!started.contains(target)) {
                leaveToTimer(() -> addThread(target));
            }
        });
    }

    /** Once the timer thread has ended, no lease depends on the monitor. */
    private boolean mustNotStartThread() {
        return !timerEnded && holdsMonitor.getAsBoolean();
    }

    private void leaveToTimer(Runnable submission) {
        awaitingThread.add(submission);
        wakeTimer.run();
        if (timerEnded) {
            startFirstThreads();
        }
    }

    /** Starts the threads that callers under the monitor have asked for. The timer thread calls this without the monitor. */
    void startFirstThreads() {
        for (Runnable next = awaitingThread.poll(); next != null; next = awaitingThread.poll()) {
            next.run();
        }
    }

    /** Returns false, and drops the task, if the pool has no thread and the caller can start none. */
    private boolean trySubmit(ThreadPoolExecutor target, Runnable task) {
        return Pinned.call(() -> {
            if (mustNotStartThread()) {
                return started.contains(target) && target.getQueue().add(task);
            }

            target.getQueue().add(task);
            return addThread(target) || target.getPoolSize() > 0 || !target.remove(task);
        });
    }

    /** Starts a thread if the pool is below its core size. Returns false at the thread limit. */
    private boolean addThread(ThreadPoolExecutor target) {
        // After close, no timer would repeat an attempt that was left out.
        boolean hasThread = closed
                ? ThreadLimit.tryStart(target::prestartCoreThread)
                : threadLimit.attempt(target::prestartCoreThread);
        if (hasThread && !started.contains(target)) {
            started.add(target);
        }
        return hasThread;
    }

    /** Runs a listener. */
    void execute(Runnable callback) {
        submit(pool, new Task(callback, null));
        renewWatch();
    }

    /** Call this after queueing a task, so that the timer thread either sees the task or is woken. */
    private void renewWatch() {
        if (watch.get() != Watch.RENEWED && watch.getAndSet(Watch.RENEWED) == Watch.OFF) {
            wakeTimer.run();
        }
    }

    /** Runs a short task of the recipes on a thread that callbacks cannot occupy. */
    void executeInternal(Runnable task) {
        if (!trySubmit(internal, task)) {
            submit(internal, task);
            renewWatch();
        }
    }

    /**
     * Like {@link #executeInternal}, but returns false if the task would have to wait for the end of a thread shortage. A caller
     * under the monitor cannot find that out, so the timer thread runs its task then.
     */
    boolean tryExecuteInternal(Runnable task) {
        if (trySubmit(internal, task)) {
            return true;
        } else if (!mustNotStartThread()) {
            return false;
        }
        leaveToTimer(() -> {
            if (!trySubmit(internal, task)) {
                task.run();
            }
        });
        return true;
    }

    /** Returns the executor for the future of a request that the calling thread makes. */
    StageExecutor stageExecutor() {
        return current.isBound() && outer.equals(current.get().stages) ? nested : outer;
    }

    /** Returns the number of callbacks that have not begun. */
    int backlog() {
        return pool.getQueue().size()
                + outer.reserve.getQueue().size()
                + nested.reserve.getQueue().size()
                + handedOver.size();
    }

    /**
     * Adds threads where the oldest callback has waited too long, and reports blocked ones. Returns the nanoseconds
     * until the timer thread must call again; {@link Long#MAX_VALUE} if the next callback will wake it.
     */
    long growIfStalled(long now) {
        if (now - blockedCheckedAt >= CHECK_NANOS) {
            blockedCheckedAt = now;
            blocked.check(CHECKS_MAX, CHECKS_MAX, thread -> LOG.warn(BLOCKED, CHECKS_MAX, thread));
        }
        if (watch.get() == Watch.OFF) {
            return Long.MAX_VALUE;
        }
        if (now - checkedAt < STALL_NANOS / 2) {
            return STALL_NANOS;
        }
        checkedAt = now;
        for (ThreadPoolExecutor each : pools()) {
            if (!growIfStalled(each, now) && now - warnOfLimitAt >= 0) {
                warnOfLimitAt = now + LIMIT_WARNING_NANOS;
                LOG.warn("Recipe callbacks wait, because {}. {}", ThreadLimit.REACHED, ThreadLimit.ADVICE);
            }
        }
        saturated = pool.getActiveCount() >= THREADS_MAX;
        if (saturated) {
            moveCompletionsToReserves();
        }
        boolean idle = watch.getAndSet(Watch.ON) == Watch.ON
                && !saturated
                && pools().stream().allMatch(each -> each.getQueue().isEmpty() && each.getCorePoolSize() == 1);
        return idle && watch.compareAndSet(Watch.ON, Watch.OFF) ? Long.MAX_VALUE : STALL_NANOS;
    }

    /** Returns false if the pool needs a thread that the process cannot start. */
    private boolean growIfStalled(ThreadPoolExecutor pool, long now) {
        int size = pool.getPoolSize();
        if (size == 0 && !pool.getQueue().isEmpty()) {
            return addThread(pool);
        }
        if (pool.getQueue().peek() instanceof Task oldest && now - oldest.queuedAt >= STALL_NANOS) {
            if (pool.getActiveCount() >= size) {
                return threadLimit.attempt(() -> {
                    pool.setCorePoolSize(Math.min(pool.getMaximumPoolSize(), Math.max(1, 2 * size)));
                    pool.prestartCoreThread(); // A failed attempt has raised the size without the threads.
                });
            }
        } else if (pool.getCorePoolSize() > 1) {
            pool.setCorePoolSize(1);
        }
        return true;
    }

    private void moveCompletionsToReserves() {
        List<Runnable> queued = new ArrayList<>();
        pool.getQueue().drainTo(queued);
        for (Runnable each : queued) {
            submitPreferringReserve(each instanceof Task task ? task.stages : null, each);
        }
    }

    private void submitPreferringReserve(@Nullable Stages stages, Runnable task) {
        if (stages != null && trySubmit(stages.reserve, task)) {
            return;
        }
        if (stages != null && mustNotStartThread()) {
            leaveToTimer(() -> submitPreferringReserve(stages, task));
        } else {
            submit(pool, task);
        }
    }

    /** Runs the tasks of the pools that have no thread and can start none. The timer thread calls this last. */
    void runStrandedTasks() {
        timerEnded = true;
        startFirstThreads();
        for (ThreadPoolExecutor each : pools()) {
            while (!each.getQueue().isEmpty()
                    && !ThreadLimit.tryStart(each::prestartCoreThread)
                    && each.getPoolSize() == 0) {
                Optional.ofNullable(each.getQueue().poll()).ifPresent(Runnable::run);
            }
        }
    }

    /**
     * Lets every thread end as soon as it is idle, and waits up to a second for the callbacks. A callback that the
     * application's executor has not started by then runs in this pool, because the application may shut its executor
     * down next. Callbacks submitted after this call still run.
     */
    void close() {
        timerEnded = true;
        startFirstThreads();
        Pinned.run(this::letThreadsEnd);
        long until = System.nanoTime() + CLOSE_STEP_NANOS;
        awaitThreads(until);
        Waiting.uninterruptibly(until, this::awaitExecutor);
        handedOver.forEach(task -> submitPreferringReserve(task.stages, task::callUnlessBegun));
        awaitThreads(until + CLOSE_STEP_NANOS);
    }

    private void letThreadsEnd() {
        closed = true;
        for (ThreadPoolExecutor each : pools()) {
            // The timer thread has ended, so from now on no callback may have to wait for a blocked one.
            var _ = ThreadLimit.tryStart(() -> each.setCorePoolSize(each.getMaximumPoolSize()));
        }
        saturated = true;
        moveCompletionsToReserves();
        // The threads may end only now, because at the thread limit they would get no successors.
        for (ThreadPoolExecutor each : pools()) {
            each.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
            each.allowCoreThreadTimeOut(true);
        }
    }

    private void awaitThreads(long until) {
        for (Thread thread : List.copyOf(threads)) {
            if (!thread.equals(Thread.currentThread())) {
                Waiting.forEnd(thread, until);
            }
        }
    }

    private boolean awaitExecutor(long nanos) throws InterruptedException {
        long until = System.nanoTime() + nanos;
        while (!handedOver.isEmpty() && until - System.nanoTime() > 0) {
            Thread.sleep(CLOSE_POLL_MILLIS);
        }
        return handedOver.isEmpty();
    }
}
