package io.zab.recipes;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.barrier.Barrier;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.election.Election;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.node.RecipeMount;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.internal.remote.RemoteRecipes;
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
import io.zab.release.Releases;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to the recipes of one node or client.
 *
 * <pre>{@code
 * Coordination zab = Coordination.create();
 * ZabNode node = builder.mount(zab.mount()).start();
 * try (Hold hold = zab.lock("billing").acquireBlocking()) {
 *     ledger.write(entry, hold.token());
 * }
 * }</pre>
 *
 * <p>Every node of the cluster must have this mount. An instance serves one node and ends when that node is closed. All
 * methods may be called by any thread.
 *
 * <p>The factory methods return light handles and contact no other node. They throw {@link IllegalArgumentException}
 * for an empty name or an invalid number, and {@link LimitExceededException} for a name that is too long. All recipes
 * except jobs and the configuration store share their names; using a name for two kinds at once gives a
 * {@link NameConflictException}.
 *
 * <p>A method that returns a future reports every failure through it, except that a null argument throws
 * {@link NullPointerException} and a call before the node has started throws {@link IllegalStateException}. Writes such
 * as offer, put and add fail like {@link ZabNode#propose}. Waits such as acquire and take never have an unknown
 * outcome. Futures complete on the {@linkplain CoordinationOptions#executor(Executor) callback executor}, in no
 * guaranteed order.
 *
 * <p>A future's {@code get} and {@code join} never run other tasks and do not depend on that executor, so any thread
 * and any callback may wait. An interrupt in {@code get} withdraws an acquire, take or arrival. A {@code get(timeout)}
 * that expires leaves it pending; if the future is not used again soon after the grant, the hold or message is given
 * back and the future is cancelled.
 *
 * <p>The time to use the future again is 5 s. It is 250 ms if the node has requested the same name again, and at most
 * half of a message's lease. If a grant precedes an interrupt, the call returns it and the thread stays interrupted. On
 * other futures, an interrupt or an expired {@code get(timeout)} ends only that call.
 *
 * <p>The same rule applies if every stage that would receive the result has timed out or was cancelled before the grant,
 * as in {@code acquire().thenAccept(...).orTimeout(...)}. A future of another library or of the JDK, as with {@code anyOf}
 * or {@code supplyAsync(...).thenCompose(...)}, counts as a receiver. The slower input of a stage such as
 * {@code applyToEither} stays requested, unless the faster one has failed. Close its hold, because no warning names it.
 *
 * <p>During the time to use the future again, {@code orTimeout} and {@code completeOnTimeout} on the request's future
 * count as a use, and so does the expiry of its earlier {@code orTimeout}. Withdraw the request with {@code cancel}
 * instead. A call of {@code toCompletableFuture} in that time collects the grant without a warning.
 *
 * <p>A future that has completed with a hold or message is final: zab does not give that back, even if a stage is then
 * skipped because of a timeout, a cancellation or the failure of its other input. A stage can time out after the grant
 * while it waits for a pool's thread or for a second lock. The process logs a warning if such a hold stays unused for 5
 * s, and a message returns when its lease ends.
 * {@link io.zab.recipes.lock.FencedLock#withHold} releases its hold in all these cases.
 *
 * <p>An interrupt also withdraws the requests behind a derived future. Each call of {@code lost()}, {@code release()},
 * {@code joined()}, {@code drain()} and {@code registered()} returns a future of its own, so one caller's
 * {@code cancel} or {@code orTimeout} does not affect another.
 *
 * <p>A fork-join pool replaces a worker that waits, also for a derived future. But {@code CompletableFuture.allOf} and
 * {@code anyOf} return futures of the JDK, which run a pool's queued tasks. Do not wait for those on a fork-join worker
 * that owns a thread's lock.
 *
 * <p>A future's stages may run on a spare thread if a callback waits for that future, or if another thread waits for it
 * while the executor is blocked. A callback that waits in {@code allOf} or on a latch needs a free thread in your
 * executor.
 *
 * <p>Polling {@code isDone()}, {@code state()}, {@code getNow} or {@code resultNow()} counts as a use of a future. An
 * invalid argument gives an {@code IllegalArgumentException} and changes nothing.
 *
 * <p>A node reserves capacity for the requests of sessions and jobs, and for acquires, takes and acknowledgements, so
 * it accepts them even during a flood of writes. They do not overtake the writes that the node has already accepted, so
 * a flood can still delay them.
 *
 * <p>With {@code waitForRoom(true)}, a write or read blocks its caller while the node is at its request limit. An
 * acquire, take or arrival does not block there. It waits in a queue in the node, and fails with
 * {@code OverloadedException} if the node can send none of the queued requests within {@code proposeTimeout}.
 */
public final class Coordination implements Recipes {
    static {
        Engine.setLookup(zab -> zab.engine);
    }

    private final Engine engine;
    private final @Nullable Mount<?, ?, ?> mount;
    private final Scope scope;
    private final Namespace namespace;

    private Coordination(Engine engine, @Nullable Mount<?, ?, ?> mount, Scope scope, Namespace namespace) {
        this.engine = engine;
        this.mount = mount;
        this.scope = scope;
        this.namespace = namespace;
    }

    /** Creates the recipes for one node, with the default options. */
    public static Coordination create() {
        return create(CoordinationOptions.defaults());
    }

    /** Creates the recipes for one node. */
    public static Coordination create(CoordinationOptions options) {
        Releases.requireOne();
        RecipeMount recipes = new RecipeMount(Objects.requireNonNull(options, "options"));
        return new Coordination(recipes.engine(), recipes.mount(), Scope.NODE, new Namespace(options.namespace()));
    }

    /**
     * Wraps the recipes of a client. Internal.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public static Coordination wrap(RemoteRecipes recipes) {
        Releases.requireOne();
        Engine engine = recipes.engine();
        return new Coordination(
                engine,
                null,
                Scope.NODE,
                new Namespace(engine.process().application().namespace()));
    }

    /**
     * Returns the mount to pass to {@link ZabNodeBuilder#mount}.
     *
     * @throws IllegalStateException in a client
     */
    public Mount<?, ?, ?> mount() {
        if (mount == null) {
            throw new IllegalStateException(
                    "These recipes belong to a client, which has no mount. For a node, call Coordination.create()");
        }
        return mount;
    }

    @Override
    public Coordination inNamespace(String namespace) {
        return new Coordination(engine, mount, scope, new Namespace(namespace));
    }

    @Override
    public String fullName(String name) {
        return namespace.full(name);
    }

    @Override
    public FencedLock lock(String name) {
        return engine.lock(full(name));
    }

    @Override
    public FencedReadWriteLock readWriteLock(String name) {
        return engine.readWriteLock(full(name));
    }

    @Override
    public FencedSemaphore semaphore(String name, int permits) {
        return engine.semaphore(full(name), permits);
    }

    @Override
    public Election election(String name) {
        return engine.election(full(name));
    }

    @Override
    public <T> WorkQueue<T> queue(String name, Codec<T> codec) {
        return queue(name, codec, QueueOptions.defaults());
    }

    @Override
    public <T> WorkQueue<T> queue(String name, Codec<T> codec, QueueOptions options) {
        return engine.queue(full(name), codec, options, scope);
    }

    @Override
    public ConfigStore config() {
        return engine.config(namespace);
    }

    @Override
    public WorkGroup workGroup(String name) {
        return workGroup(name, WorkOptions.defaults());
    }

    @Override
    public WorkGroup workGroup(String name, WorkOptions options) {
        return engine.workGroup(full(name), options, scope);
    }

    @Override
    public Job job(String name, Schedule schedule) {
        return job(name, schedule, JobOptions.defaults());
    }

    @Override
    public Job job(String name, Schedule schedule, JobOptions options) {
        return engine.job(namespace, name, schedule, options, scope);
    }

    @Override
    public JobControl jobControl(String name) {
        return engine.jobControl(namespace, name);
    }

    @Override
    public Counter counter(String name) {
        return engine.counter(full(name));
    }

    @Override
    public Latch latch(String name, int count) {
        return engine.latch(full(name), count);
    }

    @Override
    public Barrier barrier(String name, int parties) {
        return engine.barrier(full(name), parties);
    }

    @Override
    public Overview overview() {
        return engine.overviewOf(namespace, null);
    }

    @Override
    public Overview overview(Set<String> names) {
        return engine.overviewOf(namespace, new HashSet<>(List.copyOf(names)));
    }

    @Override
    public long limitBytes() {
        return engine.limitBytes();
    }

    @Override
    public long usedBytes() {
        return engine.usedBytes();
    }

    /**
     * Closes this node's consumers and job runners, drains its workers, and waits for each within its own timeout. The
     * timeouts run together. The node keeps running, and new ones may be started. Call it before you close the node, or
     * anything else that the handlers use. A handler or task that calls it does not wait for itself.
     */
    public void finishBackgroundWork() {
        engine.finishBackgroundWork(scope, null);
    }

    /**
     * Like {@link #finishBackgroundWork()}, with this timeout instead of those of the consumers and job runners. What still
     * runs then is interrupted, and gets a second to return. The timeout also limits the wait for workers.
     *
     * @throws IllegalArgumentException if the timeout is negative
     */
    public void finishBackgroundWork(Duration timeout) {
        engine.finishBackgroundWork(scope, checked(timeout));
    }

    /**
     * Like {@link #finishBackgroundWork()}, with this timeout for the consumers and job runners whose options set
     * none. It lets a framework apply its shutdown timeout without cutting a job that has asked for longer.
     *
     * @throws IllegalArgumentException if the timeout is negative
     */
    public void finishBackgroundWorkWithDefault(Duration timeout) {
        engine.finishBackgroundWorkWithDefault(scope, checked(timeout));
    }

    private static Duration checked(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("The timeout is " + timeout + ". Use zero or more");
        }
        return timeout.compareTo(Limits.DELAY) < 0 ? timeout : Limits.DELAY;
    }

    /** Returns a view of the same recipes, whose {@link #finishBackgroundWork()} ends only what was started through it. */
    public Coordination newScope() {
        return new Coordination(engine, mount, new Scope(), namespace);
    }

    private String full(String name) {
        return engine.fullName(namespace, name);
    }
}
