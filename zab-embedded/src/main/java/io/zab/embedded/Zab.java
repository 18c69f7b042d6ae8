package io.zab.embedded;

import io.zab.Codec;
import io.zab.NodeHealth;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.ClientProperties;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.NodeSettings;
import io.zab.embedded.internal.OneRelease;
import io.zab.embedded.internal.TransportSettings;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.backup.ScheduledBackups;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.recipes.Recipes;
import io.zab.recipes.barrier.Barrier;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.election.Election;
import io.zab.recipes.internal.process.Engine;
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
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A running node with your records and the recipes, or a client of servers with only the recipes. Thread-safe.
 *
 * <p>This starts one node with a {@link io.zab.Replicated} record. {@link #fromEnvironment(Consumer)} starts a node of a cluster in
 * the same way.
 *
 * {@snippet :
 * var seats = Replicated.of(1, "seats", Seats.class); // id, name
 * try (var _ = Zab.standalone(directory, node -> node.mount(seats.mount()))) {
 *     seats.execute(all -> all.book("A1", "ann")).get();
 *     IO.println(seats.read().get());
 * }
 * }
 *
 * <p>Locks, queues and jobs need no mount:
 *
 * <pre>{@code
 * try (Zab zab = Zab.fromEnvironment();
 *         Hold hold = zab.lock("billing").acquireBlocking()) {
 *     ledger.write(entry, hold.token());
 * }
 * }</pre>
 *
 * <p>The recipes' methods are those of {@link Recipes}. Each way to start has a variant that passes the node's
 * builder to a function just before the start, to add mounts, a state machine or a listener. A client has no builder,
 * so those variants refuse {@code zab.servers}. A start that fails throws
 * {@link StartException} and leaves nothing running.
 *
 * <p>When the JVM shuts down, as on SIGTERM, a node that this class has started {@linkplain #onShutdown waits for
 * its background work}. It stays open, because the application's own shutdown hooks may use it. Call {@link #close()} in
 * such a hook to also free its holds at once and transfer its leadership. {@link System#exit} does not wait for background
 * work, so call {@code close()} before it.
 *
 * <h2>What differs in a client</h2>
 *
 * <ul>
 *   <li><b>{@code overview}, {@code usedBytes}, {@code limitBytes} and {@code localStatus}.</b> They ask the server,
 *       and return the last answer if it takes more than a second. Without one, {@code localStatus} waits like
 *       {@code status}.
 *   <li><b>{@code zab.recipes.quota.usage}, {@code zab.recipes.memory.evictable} and
 *       {@code RecipeMetrics.discoverNames()}.</b> The gauges are NaN, and no queues are discovered. Scrape the servers
 *       instead.
 *   <li><b>Warnings about dead letters, and about a name that is also in use without a namespace.</b> The leading
 *       server logs each dead letter. Nothing warns of a client's names.
 *   <li><b>{@code Setting.get()}.</b> It throws if the access token does not permit the key, or if no server has sent
 *       the key yet. So create settings at the start, and keep them in fields.
 * </ul>
 *
 * <p>A client keeps a standby connection to a second server:
 *
 * <ul>
 *   <li><b>Its server freezes while it has no standby.</b> It must connect to another server within its lease less 2 s,
 *       or it loses its holds.
 *   <li><b>It cannot open a standby for about a minute, as with a wrong access token in its file.</b> It logs "This
 *       client cannot open a standby connection" and the cause.
 *   <li><b>Its access token is at its limit of {@code connections}.</b> Standby connections give way.
 *   <li><b>It reaches only one server.</b> It works without a standby, and tries again every minute.
 * </ul>
 *
 * <p>If the clients of an access token exceed their account on a server, these results follow:
 *
 * <ul>
 *   <li><b>A write.</b> It fails with {@code OverloadedException}. Lock requests and releases pass.
 *   <li><b>A read, or a watch's first state.</b> It takes longer. A read fails at its deadline.
 *   <li><b>A watch of keys or of a leader.</b> It is suspended, and resumes when the server has room. A watch of keys
 *       skips no change, unless it needs a reset.
 *   <li><b>A setting.</b> It is suspended, and keeps its last value. If it has none, {@code get()} throws
 *       {@code LimitExceededException}.
 *   <li><b>A registration.</b> It watches its key, and that watch is suspended. A deleted key returns when the watch
 *       resumes.
 *   <li><b>Awaiting a latch.</b> It fails with {@code LimitExceededException}.
 * </ul>
 *
 * <p>While anything is suspended, the client is not ready, and new settings and watches fail with
 * {@code LimitExceededException}. A growing state can also suspend the newest watches of the token that has most.
 *
 * <p>A watch outside the token's namespaces gets no changes. The client is not ready until the watch is closed, or the
 * token permits it.
 */
public final class Zab implements Recipes, AutoCloseable {
    private static final Consumer<ZabNodeBuilder> NO_SETUP = _ -> {};

    /** Starts the work that {@link #finishBackgroundWork()} ends. */
    private final Coordination own;

    private final Backend backend;
    private final Coordination recipes;
    private final Thread shutdownHook;
    private volatile ShutdownAction shutdownAction = ShutdownAction.OFF;
    private boolean closed;

    private Zab(Backend backend) {
        this.backend = backend;
        this.recipes = backend.coordination();
        this.own = recipes.newScope();
        this.shutdownHook = new ShutdownHook(() -> {
            if (shutdownAction == ShutdownAction.INTERRUPT) {
                recipes.finishBackgroundWork();
            } else {
                Engine.of(recipes).drainBackgroundWork();
            }
        });
    }

    /** Sets what happens when the JVM shuts down, as {@code zab.shutdown-hook} does, and returns this object. */
    public synchronized Zab onShutdown(ShutdownAction action) {
        shutdownAction = Objects.requireNonNull(action, "action");
        changeHooks(runtime -> runtime.removeShutdownHook(shutdownHook));
        if (action != ShutdownAction.OFF && !closed) {
            changeHooks(runtime -> runtime.addShutdownHook(shutdownHook));
        }
        return this;
    }

    private static void changeHooks(Consumer<Runtime> change) {
        try {
            change.accept(Runtime.getRuntime());
        } catch (IllegalStateException _) {
            // The JVM is already shutting down, so its hooks are fixed.
        }
    }

    /**
     * Starts one durable node without a network, and returns when it is ready. It coordinates only the threads of this
     * process. Its data can later grow into a cluster.
     *
     * @param directory created if it is missing. The directory of a cluster with several voters is refused
     */
    public static Zab standalone(Path directory) {
        return standalone(directory, _ -> {});
    }

    /** Like {@link #standalone(Path)}, and lets {@code setup} add to the node. */
    public static Zab standalone(Path directory, Consumer<ZabNodeBuilder> setup) {
        OneRelease.require();
        return standalone(ZabNode.builder().dataDir(directory), setup);
    }

    /** Starts a standalone node for a test. It needs no directory, and loses its data when it is closed. */
    public static Zab inMemory() {
        return inMemory(_ -> {});
    }

    /** Like {@link #inMemory()}, and lets {@code setup} add to the node. */
    public static Zab inMemory(Consumer<ZabNodeBuilder> setup) {
        OneRelease.require();
        return standalone(ZabNode.builder().storage(Storage.inMemory()), setup);
    }

    private static Zab standalone(ZabNodeBuilder builder, Consumer<ZabNodeBuilder> setup) {
        Coordination recipes = Coordination.create();
        setup.accept(builder.mount(recipes.mount()));
        return of(Standalone.start(builder), recipes).onShutdown(ShutdownAction.WAIT);
    }

    /**
     * Starts a node from the {@code zab.*} keys of the Spring Boot starter, and ignores all others. It needs
     * {@code zab.peers}, {@code zab.data-dir}, and {@code zab.tls.shared-key} or {@code zab.tls.enabled=false}. Without
     * {@code zab.id}, the node takes the one entry with this machine's name or one of its addresses. Only
     * {@code zab.standalone=true} gives a standalone node. With {@code zab.observer=true}, the node needs neither an id
     * nor a directory.
     *
     * <p>With {@code zab.servers} and {@code zab.token} or {@code zab.token-file}, it starts a client instead of a node.
     *
     * <p>The call waits for the cluster only if {@code zab.startup-timeout} is set.
     *
     * <p>Settings are read as follows:
     *
     * <ul>
     *   <li><b>A duration or size without a unit.</b> Refused, except 0 and a queue's {@code max-bytes}. The flags
     *       {@code --lease} and {@code --bootstrap-wait} take milliseconds.
     *   <li><b>Quotes around a value.</b> Dropped.
     *   <li><b>A trailing comment.</b> Dropped, but refused in a path or in {@code zab.peers}. A SASL password keeps
     *       quotes and comments, with a warning.
     *   <li><b>A path with {@code ~}, a variable, a comment, an unmatched quote, or a final backslash that joins the
     *       next setting.</b> Refused. If the literal path already holds data, it stays in use, with a warning.
     *   <li><b>A key with two values.</b> Refused.
     *   <li><b>A key that only Spring Boot or the server can honour, such as {@code zab.zookeeper.*}.</b> {@code Zab}
     *       refuses it.
     *   <li><b>A placeholder.</b> {@code Zab} does not expand it.
     *   <li><b>A variable that is nearly a key, such as {@code ZAB_CLUSTR}, {@code ZAB_BACKUP_DIRECTORY} or
     *       {@code ZAB_LEASE}.</b> Refused, but Spring Boot only warns of one that extends a key. {@code Zab} and Spring Boot
     *       log and ignore other unknown variables, such as
     *       {@code ZAB_LOG_LEVEL}; the server refuses them.
     *   <li><b>A key file or bundle beside {@code zab.tls.enabled=false}.</b> Ignored, with a warning. The links are
     *       plaintext.
     *   <li><b>Variables that Kubernetes or Docker sets for a service, such as {@code ZAB_SERVICE_HOST}, and those of
     *       zab's commands, such as {@code ZAB_API_TOKEN}.</b> Ignored.
     * </ul>
     *
     * <p>An empty node looks for scheduled backups with its cluster's name in {@code zab.backup.dir}:
     *
     * <ul>
     *   <li>If they have one of its addresses, a voter only joins a running cluster. If they have only other addresses,
     *       it may create a cluster.
     *   <li>If they record no addresses, because a standalone node or a release before 0.17.0 wrote them, a voter
     *       warns, and may create a cluster.
     *   <li>A standalone node does not start beside any of them, so give each service its own {@code zab.cluster}.
     *   <li>If there are none, or the path is missing or no directory, the node starts as usual.
     *   <li>After any other error, or without an answer, a voter only joins, and looks again until it gets an answer. A
     *       standalone node looks again for a minute, and then does not start.
     * </ul>
     *
     * @throws StartException if a key is missing, unknown or invalid; the message names it
     */
    public static Zab start(Properties properties) {
        return start(properties, NO_SETUP);
    }

    /** Like {@link #start(Properties)}, and lets {@code setup} add to the node. */
    public static Zab start(Properties properties, Consumer<ZabNodeBuilder> setup) {
        Map<String, String> values = new HashMap<>();
        properties.stringPropertyNames().forEach(name -> values.put(name, properties.getProperty(name)));
        // The names above include the defaults, but leave out values that are not strings, such as a number or a path.
        properties.forEach((name, value) -> values.put(name.toString(), value.toString()));
        return launch(values, setup);
    }

    /**
     * Like {@link #start(Properties)}, with environment variables such as {@code ZAB_PEERS} and {@code ZAB_DATA_DIR}.
     * It ignores the variables of zab's commands and those that Kubernetes sets for services.
     */
    public static Zab fromEnvironment() {
        return fromEnvironment(NO_SETUP);
    }

    /** Like {@link #fromEnvironment()}, and lets {@code setup} add to the node. */
    public static Zab fromEnvironment(Consumer<ZabNodeBuilder> setup) {
        return launch(System.getenv(), setup);
    }

    static Zab launch(Map<String, String> source, Consumer<ZabNodeBuilder> setup) {
        OneRelease.require();
        Values values = new Values(Launcher.ZAB).read(source);
        ShutdownAction action = values.parse(
                        Key.SHUTDOWN_HOOK,
                        "wait, interrupt or off",
                        text -> ShutdownAction.valueOf(text.toUpperCase(Locale.ROOT)))
                .orElse(ShutdownAction.WAIT);
        if (ClientProperties.areGiven(values)) {
            if (!NO_SETUP.equals(setup)) {
                values.report(Key.SERVERS
                        + " starts no node, so there is no builder to set up. Omit that argument. A record or state"
                        + " machine needs voters that run your application");
            }
            return new Zab(new ClientProperties(values).start()).onShutdown(action);
        }
        return new Zab(new NodeSettings(values, ZabNode.builder(), new TransportSettings(NettyTransport.builder()))
                        .start(setup))
                .onShutdown(action);
    }

    /**
     * Wraps a node that is already running, such as one of a test cluster. {@link #close()} closes the node, but not its
     * transport.
     *
     * @param recipes the recipes that are mounted on this node
     */
    public static Zab of(ZabNode node, Coordination recipes) {
        return new Zab(new ManagedNode(
                Objects.requireNonNull(node, "node"), Objects.requireNonNull(recipes, "recipes"), null));
    }

    /**
     * Wraps what the Spring Boot starter has started. Internal.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public static Zab wrap(Backend backend) {
        return new Zab(backend);
    }

    /** Returns the answers for liveness and readiness probes. */
    public NodeHealth health() {
        return backend.health();
    }

    /**
     * Returns the readiness check for a service that can answer requests without zab. A client passes it once it has
     * connected, unless it has stopped or the servers refuse its namespace, a job or a consumer. Unlike {@link
     * NodeHealth#ready}, it keeps passing during an outage of the servers. On a node the two are the same.
     */
    public NodeHealth.Check startupCheck() {
        return backend.startupCheck();
    }

    /**
     * Returns the node, for its status and administration.
     *
     * @throws IllegalStateException in a client
     */
    public ZabNode node() {
        return managed().node();
    }

    /**
     * Returns the node's TCP transport, for its {@linkplain NettyTransport#security() TLS status} and metrics. Do not close
     * it. It is absent in a standalone node, in a client, and after {@link #of}.
     */
    public Optional<NettyTransport> transport() {
        return backend instanceof ManagedNode managed && managed.transport() instanceof NettyTransport netty
                ? Optional.of(netty)
                : Optional.empty();
    }

    private ManagedNode managed() {
        if (backend instanceof ManagedNode managed) {
            return managed;
        }
        throw new IllegalStateException("This is a client of zab.servers, so it has no node and no backups."
                + " Use health() for probes, and administer the cluster through a server");
    }

    /**
     * Returns the age of the newest scheduled backup, or the time since the start if there is none.
     *
     * @throws IllegalStateException unless the node was started with {@code zab.backup.dir}
     */
    public Duration backupAge() {
        return backups().age();
    }

    /** Returns how long a scheduled backup has been due, or zero. It throws like {@link #backupAge}. */
    public Duration backupOverdue() {
        return backups().overdue();
    }

    /**
     * Returns the age of the oldest committed record that {@code zab.backup.continuous} has not copied yet. It is zero if there is
     * none, and without that setting. It throws like {@link #backupAge}.
     */
    public Duration backupLag() {
        return backups().lag();
    }

    private ScheduledBackups backups() {
        ScheduledBackups backups = managed().backups();
        if (backups == null) {
            throw new IllegalStateException("This node schedules no backups. Start it with zab.backup.dir");
        }
        return backups;
    }

    /** Returns the recipes, for code that takes a {@link Coordination}. */
    public Coordination coordination() {
        return recipes;
    }

    @Override
    public Coordination inNamespace(String namespace) {
        return own.inNamespace(namespace);
    }

    @Override
    public String fullName(String name) {
        return own.fullName(name);
    }

    @Override
    public FencedLock lock(String name) {
        return recipes.lock(name);
    }

    @Override
    public FencedReadWriteLock readWriteLock(String name) {
        return recipes.readWriteLock(name);
    }

    @Override
    public FencedSemaphore semaphore(String name, int permits) {
        return recipes.semaphore(name, permits);
    }

    @Override
    public Election election(String name) {
        return recipes.election(name);
    }

    @Override
    public <T> WorkQueue<T> queue(String name, Codec<T> codec) {
        return queue(name, codec, QueueOptions.defaults());
    }

    @Override
    public <T> WorkQueue<T> queue(String name, Codec<T> codec, QueueOptions options) {
        return own.queue(name, codec, options);
    }

    @Override
    public ConfigStore config() {
        return recipes.config();
    }

    @Override
    public WorkGroup workGroup(String name) {
        return own.workGroup(name);
    }

    @Override
    public WorkGroup workGroup(String name, WorkOptions options) {
        return own.workGroup(name, options);
    }

    @Override
    public Job job(String name, Schedule schedule) {
        return job(name, schedule, JobOptions.defaults());
    }

    @Override
    public Job job(String name, Schedule schedule, JobOptions options) {
        return own.job(name, schedule, options);
    }

    @Override
    public JobControl jobControl(String name) {
        return recipes.jobControl(name);
    }

    @Override
    public Counter counter(String name) {
        return recipes.counter(name);
    }

    @Override
    public Latch latch(String name, int count) {
        return recipes.latch(name, count);
    }

    @Override
    public Barrier barrier(String name, int parties) {
        return recipes.barrier(name, parties);
    }

    @Override
    public Overview overview() {
        return recipes.overview();
    }

    @Override
    public Overview overview(Set<String> names) {
        return recipes.overview(names);
    }

    @Override
    public long limitBytes() {
        return recipes.limitBytes();
    }

    @Override
    public long usedBytes() {
        return recipes.usedBytes();
    }

    /** Like {@link Coordination#finishBackgroundWork()}, but only for what was started through this object. */
    public void finishBackgroundWork() {
        own.finishBackgroundWork();
    }

    /** Like {@link #finishBackgroundWork()}, with {@linkplain Coordination#finishBackgroundWork(Duration) one timeout}. */
    public void finishBackgroundWork(Duration timeout) {
        own.finishBackgroundWork(timeout);
    }

    /** Like {@link Coordination#finishBackgroundWorkWithDefault}, but only for what was started through this object. */
    public void finishBackgroundWorkWithDefault(Duration timeout) {
        own.finishBackgroundWorkWithDefault(timeout);
    }

    /**
     * Lets the node's consumers, job runners and workers finish, each within its own timeout. It
     * then gives up the node's holds, closes the node {@linkplain ZabNode#close() gracefully}, and closes the transport.
     * Idempotent.
     */
    @Override
    public void close() {
        try {
            recipes.finishBackgroundWork();
        } finally {
            synchronized (this) {
                closed = true;
                changeHooks(runtime -> runtime.removeShutdownHook(shutdownHook));
            }
            backend.close();
        }
    }
}
