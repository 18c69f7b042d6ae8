package io.zab.recipes;

import io.zab.Codec;
import io.zab.recipes.barrier.Barrier;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.election.Election;
import io.zab.recipes.job.Job;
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
import java.util.Set;

/**
 * The recipes, as both {@code Zab} and {@link Coordination} offer them. Let a service take this type: production passes a
 * {@code Zab}, and a test cluster a {@code Coordination}, whose Javadoc has the rules that all recipes share.
 */
public interface Recipes {
    /**
     * Returns a view of the recipes of another {@linkplain CoordinationOptions#namespace(String) namespace}, for example to
     * send to another service's queue. Namespaces do not nest.
     *
     * @param namespace empty for the view that takes full names, as a service without a namespace does
     * @throws IllegalArgumentException if the namespace is invalid
     */
    Coordination inNamespace(String namespace);

    /** Returns the name under which the cluster stores a recipe of this namespace, such as {@code shop:orders}. */
    String fullName(String name);

    /** Returns the exclusive lock with this name. */
    FencedLock lock(String name);

    /** Returns the read-write lock with this name. */
    FencedReadWriteLock readWriteLock(String name);

    /** Returns the semaphore with this name. All its users must name the same number of permits, at least 1. */
    FencedSemaphore semaphore(String name, int permits);

    /** Returns the election with this name. It is independent of which node leads the cluster. */
    Election election(String name);

    /** Returns the queue with this name and the default options. */
    <T> WorkQueue<T> queue(String name, Codec<T> codec);

    /** Returns the queue with this name. The options apply to the requests of this handle. */
    <T> WorkQueue<T> queue(String name, Codec<T> codec, QueueOptions options);

    /** Returns the configuration store. In a namespace, it has only that namespace's keys. */
    ConfigStore config();

    /** Returns the work group with this name and the default options. */
    WorkGroup workGroup(String name);

    /** Returns the work group with this name. All its users must name the same leader reserve and rest time. */
    WorkGroup workGroup(String name, WorkOptions options);

    /** Returns the job with this name and the default options. */
    Job job(String name, Schedule schedule);

    /** Returns the job with this name. If nodes run it with different schedules, the newest one applies. */
    Job job(String name, Schedule schedule, JobOptions options);

    /** Returns a handle that reads, triggers and pauses the job with this name, whichever nodes run it. */
    JobControl jobControl(String name);

    /** Returns the counter with this name. */
    Counter counter(String name);

    /** Returns the latch with this name, which opens after {@code count} distinct participants have counted down. */
    Latch latch(String name, int count);

    /** Returns the barrier with this name, which trips each time that {@code parties} callers have arrived. */
    Barrier barrier(String name, int parties);

    /**
     * Returns the locks, queues, work groups and jobs as this node has applied them. The call uses only local state, so it
     * also works without a quorum, before the node has started and after it has stopped. Its cost grows with the number
     * of lock requests, queues, workers and jobs, but not with the number of messages. In a namespace, it lists only that
     * namespace's recipes, but the totals cover the cluster.
     */
    Overview overview();

    /** Like {@link #overview()}, but lists only the recipes with these names. The totals still cover all recipes. */
    Overview overview(Set<String> names);

    /** Returns the lowest of the cluster's memory budget, what the voters' heaps hold, and what this node's heap holds. */
    long limitBytes();

    /** Returns how much of {@link #limitBytes} is in use, as far as this node knows. It can exceed that limit. */
    long usedBytes();
}
