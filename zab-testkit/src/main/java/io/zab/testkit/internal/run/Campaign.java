package io.zab.testkit.internal.run;

import io.zab.testkit.internal.sim.SimCluster;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs one plan for a range of seeds on several threads. */
public final class Campaign {
    private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();

    private final Worlds worlds;
    private final Plan plan;
    private final long last;
    private final long end;
    private final Watcher watcher;
    private final AtomicLong next;
    private final long began = System.nanoTime();
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong virtualNanos = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong cpuNanos = new AtomicLong();
    private final AtomicLong setUpNanos = new AtomicLong();
    private @Nullable Lengths lengths;
    private boolean untilFailure;
    private volatile boolean stopped;

    /** Receives the result of each run. Called on the worker threads, one call at a time. */
    public interface Watcher {
        /**
         * Called when a run ends.
         *
         * @param failure null if the run passed
         */
        void ended(Plan plan, SimCluster world, @Nullable Failure failure);
    }

    /**
     * The totals of a campaign.
     *
     * @param runs the number of finished runs
     * @param steps their total number of events
     * @param virtualSeconds their total simulated time
     * @param failures the number of failed runs
     * @param seconds the wall-clock time since the campaign was created
     * @param cpuSeconds the CPU time of the runs, excluding the JIT compiler and the garbage collector
     * @param setUpSeconds the part of that CPU time spent before each run's first step
     */
    public record Progress(
            long runs,
            long steps,
            double virtualSeconds,
            long failures,
            double seconds,
            double cpuSeconds,
            double setUpSeconds) {
        /**
         * Formats the throughput per wall-clock second and per CPU second. The latter is comparable on a shared
         * machine.
         */
        public String speed() {
            return String.format(
                    Locale.ROOT,
                    "%.1f seeds/s; per CPU second: %.1f seeds, %.0f steps, %.0f virtual s; setup %.2f ms per seed",
                    runs / seconds,
                    runs / cpuSeconds,
                    steps / cpuSeconds,
                    virtualSeconds / cpuSeconds,
                    setUpSeconds * 1000 / runs);
        }
    }

    /**
     * Creates a campaign without starting it.
     *
     * @param plan the plan of the first seed
     * @param last the last seed, inclusive
     * @param atMost the time after which no run starts, except the first; null for no limit
     */
    public Campaign(Worlds worlds, Plan plan, long last, @Nullable Duration atMost, Watcher watcher) {
        this.worlds = worlds;
        this.plan = plan;
        this.last = last;
        this.end = atMost == null ? Long.MAX_VALUE : began + atMost.toNanos();
        this.watcher = watcher;
        this.next = new AtomicLong(plan.seed());
    }

    /** Lets each seed choose its number of steps from this range, overriding the plan. */
    public Campaign lengths(Lengths drawn) {
        lengths = drawn;
        return this;
    }

    /** Makes the campaign stop at the first failure. */
    public Campaign untilFailure() {
        untilFailure = true;
        return this;
    }

    /**
     * Runs the campaign to its end. Rethrows any exception that is not the failure of a run.
     *
     * @throws InterruptedException if the calling thread is interrupted; its current run finishes first
     */
    public Progress run(int threads) throws InterruptedException {
        List<Worker> workers = new ArrayList<>();
        List<Thread> others = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Worker worker = new Worker();
            workers.add(worker);
            if (i > 0) {
                Thread thread =
                        Thread.ofPlatform().daemon().name("simulation-" + i).start(worker);
                others.add(thread);
            }
        }
        try {
            workers.getFirst().run();
            for (Thread thread : others) {
                thread.join();
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("after " + runs + " runs");
            }
        } finally {
            stop();
        }
        for (Worker worker : workers) {
            if (worker.thrown instanceof Error error) {
                throw error;
            }
            if (worker.thrown instanceof RuntimeException exception) {
                throw exception;
            }
        }
        return progress();
    }

    private final class Worker implements Runnable {
        private volatile @Nullable Throwable thrown;

        @Override
        public void run() {
            try {
                for (long seed = next.getAndIncrement();
                        !stopped
                                && seed <= last
                                && (seed == plan.seed() || System.nanoTime() < end)
                                && !Thread.currentThread().isInterrupted();
                        seed = next.getAndIncrement()) {
                    Plan one = plan.seed(seed);
                    one(lengths == null ? one : lengths.of(one));
                }
            } catch (RuntimeException | Error e) {
                thrown = e;
                stop();
            }
        }
    }

    private void one(Plan one) {
        long begins = CPU.getCurrentThreadCpuTime();
        SimCluster world = worlds.make(one, null, Failure.KEPT);
        long made = CPU.getCurrentThreadCpuTime();
        Failure failure = Failure.of(world, one);
        setUpNanos.addAndGet(made - begins);
        cpuNanos.addAndGet(CPU.getCurrentThreadCpuTime() - begins);
        steps.addAndGet(world.steps());
        virtualNanos.addAndGet(world.now());
        if (failure != null) {
            failures.incrementAndGet();
            if (untilFailure) {
                stop();
            }
        }
        runs.incrementAndGet();
        synchronized (watcher) {
            watcher.ended(one, world, failure);
        }
    }

    private Progress progress() {
        return new Progress(
                runs.get(),
                steps.get(),
                virtualNanos.get() / 1e9,
                failures.get(),
                (System.nanoTime() - began) / 1e9,
                cpuNanos.get() / 1e9,
                setUpNanos.get() / 1e9);
    }

    /** Prevents further runs from starting. Thread-safe. */
    public void stop() {
        stopped = true;
    }
}
