package io.zab.recipes.internal.process;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.Limits;
import io.zab.recipes.Overview;
import io.zab.recipes.barrier.Barrier;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.election.Election;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.process.barrier.BarrierHandle;
import io.zab.recipes.internal.process.config.ConfigHandle;
import io.zab.recipes.internal.process.config.NamespacedConfig;
import io.zab.recipes.internal.process.counter.CounterHandle;
import io.zab.recipes.internal.process.job.ControlHandle;
import io.zab.recipes.internal.process.job.JobHandle;
import io.zab.recipes.internal.process.job.Jobs;
import io.zab.recipes.internal.process.latch.Latches;
import io.zab.recipes.internal.process.lock.Candidates;
import io.zab.recipes.internal.process.lock.ElectionHandle;
import io.zab.recipes.internal.process.lock.LocalLocks;
import io.zab.recipes.internal.process.lock.LockHandle;
import io.zab.recipes.internal.process.lock.LockRequests;
import io.zab.recipes.internal.process.lock.ThreadOwnedLock;
import io.zab.recipes.internal.process.queue.Consumers;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.internal.process.work.WorkGroups;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.latch.Latch;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.lock.FencedReadWriteLock;
import io.zab.recipes.lock.FencedSemaphore;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the handles of one process, and stops their background work. Only the {@code run} methods start threads. */
public final class Engine {
    private static volatile @Nullable Function<Coordination, Engine> lookup;

    private final RecipeProcess process;
    private volatile @Nullable LocalLocks locks;
    private final ThreadOwnedLock.Owners owners = new ThreadOwnedLock.Owners();
    private final Candidates candidates;
    private final ConfigHandle config;
    private final WorkGroups groups;
    private final Latches latches;
    private final Jobs jobs;
    private final Consumers consumers;

    public Engine(RecipeProcess process) {
        this.process = process;
        config = new ConfigHandle(process);
        latches = new Latches(process);
        candidates = new Candidates(process);
        groups = new WorkGroups(process);
        jobs = new Jobs(process);
        consumers = new Consumers(process);
    }

    /** Returns what the locks share. It is created for the first handle, so other processes skip its work for each record. */
    private LocalLocks locks() {
        process.host().warmUp(Recipe.LOCK);
        LocalLocks shared = locks;
        return shared != null
                ? shared
                : process.callLocked(() -> locks = Objects.requireNonNullElseGet(locks, () -> new LocalLocks(process)));
    }

    public String fullName(Namespace namespace, String name) {
        return process.fullName(namespace, name);
    }

    /** Lets {@link #of} work without a public method in {@link Coordination}. */
    public static void setLookup(Function<Coordination, Engine> function) {
        lookup = function;
    }

    public static Engine of(Coordination zab) {
        return Objects.requireNonNull(lookup).apply(zab);
    }

    public Jobs jobs() {
        return jobs;
    }

    public RecipeProcess process() {
        return process;
    }

    public long limitBytes() {
        Answer limit = process.views().recent(new Query.LimitBytes(), Duration.ZERO);
        return limit.isEmpty() ? Limits.TOTAL_BYTES : limit.amount();
    }

    public long usedBytes() {
        return process.views().recent(new Query.UsedBytes(), Duration.ZERO).amount();
    }

    /**
     * Returns the overview on a node or a client. A client that has had no answer yet returns an empty one.
     *
     * @param listed null for all names
     */
    public Overview overviewOf(Namespace namespace, @Nullable Set<String> listed) {
        return process.views().overview(namespace, listed);
    }

    /**
     * Stops all consumers, runners and workers before it waits for any, so that their timeouts run together.
     *
     * @param timeout replaces the timeouts of consumers and runners, unless it is null
     */
    public void finishBackgroundWork(Scope scope, @Nullable Duration timeout) {
        beginAll(scope, work -> work.beginStop(timeout)).forEach(Runnable::run);
    }

    public void finishBackgroundWorkWithDefault(Scope scope, Duration timeout) {
        beginStop(scope, timeout);
        finishBackgroundWork(scope, null);
    }

    /** Stops all consumers, runners and workers without waiting. The timeout applies where their options set none. */
    public void beginStop(Scope scope, Duration timeout) {
        beginAll(scope, work -> work.beginStop(work.hasOwnTimeout() ? null : timeout));
    }

    /** Takes no further work, and waits for the node's running work within its timeouts. It interrupts nothing. */
    public void drainBackgroundWork() {
        beginAll(Scope.NODE, BackgroundWork::beginDrain).forEach(Runnable::run);
    }

    /** Begins a stop or drain of all background work in the scope, and returns the waits. */
    private List<Runnable> beginAll(Scope scope, Function<BackgroundWork, Runnable> begin) {
        return process.callLocked(() -> backgroundWork()
                .filter(work -> scope.covers(work.scope()))
                .map(begin)
                .toList());
    }

    /** The caller holds the monitor. */
    Stream<BackgroundWork> backgroundWork() {
        return Stream.of(consumers.all(), jobs.all(), groups.all()).flatMap(List::stream);
    }

    List<Thread> electionThreads() {
        return candidates.threads();
    }

    public FencedLock lock(String name) {
        return new LockHandle(new LockRequests(process, locks(), Kind.LOCK, name, 1), 1, owners);
    }

    public FencedReadWriteLock readWriteLock(String name) {
        return LockHandle.readWrite(process, locks(), name, owners);
    }

    public FencedSemaphore semaphore(String name, int permits) {
        return new LockRequests(process, locks(), Kind.SEMAPHORE, name, permits);
    }

    public Election election(String name) {
        return new ElectionHandle(new LockRequests(process, locks(), Kind.ELECTION, name, 1), candidates);
    }

    public <T> WorkQueue<T> queue(String name, Codec<T> codec, QueueOptions options) {
        return queue(name, codec, options, Scope.NODE);
    }

    public <T> WorkQueue<T> queue(String name, Codec<T> codec, QueueOptions options, Scope scope) {
        process.host().warmUp(Recipe.QUEUE);
        return new QueueHandle<>(process, consumers, scope, name, codec, options);
    }

    public ConfigStore config() {
        return config;
    }

    public ConfigStore config(Namespace namespace) {
        return namespace.equals(Namespace.NONE) ? config : new NamespacedConfig(config, namespace);
    }

    public WorkGroup workGroup(String name, WorkOptions options) {
        return workGroup(name, options, Scope.NODE);
    }

    public WorkGroup workGroup(String name, WorkOptions options, Scope scope) {
        process.host().warmUp(Recipe.WORK_GROUP);
        return groups.handle(name, options, scope);
    }

    public JobHandle job(String name, Schedule schedule, JobOptions options) {
        return job(Namespace.NONE, name, schedule, options, Scope.NODE);
    }

    public JobHandle job(Namespace namespace, String name, Schedule schedule, JobOptions options, Scope scope) {
        process.host().warmUp(Recipe.JOB);
        return new JobHandle(jobs, scope, namespace, fullName(namespace, name), schedule, options);
    }

    public JobControl jobControl(String name) {
        return jobControl(Namespace.NONE, name);
    }

    public JobControl jobControl(Namespace namespace, String name) {
        return new ControlHandle(jobs, namespace, fullName(namespace, name));
    }

    public Counter counter(String name) {
        return new CounterHandle(process, name);
    }

    public Latch latch(String name, int count) {
        return latches.handle(name, count);
    }

    public Barrier barrier(String name, int parties) {
        return new BarrierHandle(process, name, parties);
    }
}
