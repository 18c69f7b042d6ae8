package io.zab.recipes;

import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Refusal;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The settings of one node's {@link Coordination}. Immutable: each setter returns a changed copy. Nodes may differ. */
public final class CoordinationOptions {
    private static final Duration LEASE_MAX = Duration.ofDays(1);
    private static final long CAPACITY_MIN_BYTES = 1 << 20;

    private final @Nullable Duration lease;
    private final boolean releaseOnDisconnect;
    private final @Nullable Executor executor;
    private final Clock clock;
    private final Application service;
    private final String defaultApplication;
    private final long capacity;

    private CoordinationOptions(
            @Nullable Duration lease,
            boolean releaseOnDisconnect,
            @Nullable Executor executor,
            Clock clock,
            Application service,
            String defaultApplication,
            long capacity) {
        this.lease = lease;
        this.releaseOnDisconnect = releaseOnDisconnect;
        this.executor = executor;
        this.clock = clock;
        this.service = service;
        this.defaultApplication = defaultApplication;
        this.capacity = capacity;
    }

    /** Returns the defaults: a lease of three follower timeouts, no fast release, and callback threads of its own. */
    public static CoordinationOptions defaults() {
        return new CoordinationOptions(null, false, null, Clock.systemUTC(), Application.UNNAMED, "", 0);
    }

    /**
     * Sets how long this node's holds stay valid without contact to a quorum. After a failure, the cluster frees them
     * 1.25 leases after it notices. The node does not start if the lease is shorter than two follower timeouts.
     *
     * <p>The time in which the operating system suspends the machine counts towards the lease, so expired holds are
     * invalid at the first call after it resumes. Without Linux's {@code /proc/uptime}, a step forward of the wall
     * clock counts too.
     *
     * <p>A node keeps its session while commands or reads wait for its state machine, because lease renewals overtake
     * that backlog. The node's local reads, watches and {@code Delivery.isValid()} do not overtake it, so they can be
     * out of date even while a hold is valid. Likewise, if a comparison of replicas finds that the node's state is
     * wrong, the node keeps its holds until it has applied that result.
     *
     * <p>A busy node does lose its session in these cases:
     *
     * <ul>
     *   <li><b>A follower falls about two leases behind the leader</b>, which is 6 s by default. Until then it can
     *       still win locks and job runs, but it learns of them late, and so delays them.
     *   <li><b>The leader falls one or two leases behind the log.</b> It then transfers the leadership if at least half
     *       of the connected voters keep up.
     *   <li><b>One command or read takes longer than the follower timeout.</b> The node then counts as stalled.
     *   <li><b>The node is over a lease behind after a reconnect or a leader change.</b>
     *   <li><b>The node is over a lease behind when any hold or job run is released by force.</b>
     * </ul>
     *
     * @throws IllegalArgumentException unless the lease is positive and at most a day
     */
    public CoordinationOptions lease(Duration lease) {
        if (!lease.isPositive() || lease.compareTo(LEASE_MAX) > 0) {
            throw new IllegalArgumentException("The lease is " + lease + ". Use a positive duration of at most a day");
        }
        return new CoordinationOptions(
                lease, releaseOnDisconnect, executor, clock, service, defaultApplication, capacity);
    }

    /** Returns the lease, if one was set. */
    public Optional<Duration> lease() {
        return Optional.ofNullable(lease);
    }

    /**
     * Enables fast release. The leader then ends this node's session at once when its connection was reset and a new
     * connection is refused. After {@code kill -9}, locks and work move within a failover time instead of a lease.
     *
     * <p><b>This is not proof that the process has ended.</b> A firewall or proxy can reset and refuse connections
     * while the process keeps running, and {@link Hold#isValid()} may then be true on two nodes at once. In this mode
     * only the fencing token protects the resource.
     *
     * <p>The option has no effect on an {@linkplain io.zab.ZabNodeBuilder#observer() observer}. It has no port, so the
     * leader cannot tell its end from a broken connection.
     *
     * <p>A machine that loses power refuses no connection, so its holds still wait for the lease.
     */
    public CoordinationOptions releaseOnDisconnect(boolean enabled) {
        return new CoordinationOptions(lease, enabled, executor, clock, service, defaultApplication, capacity);
    }

    /** Returns whether fast release is enabled. */
    public boolean releaseOnDisconnect() {
        return releaseOnDisconnect;
    }

    /**
     * Sets where the stages of futures, watchers and work handlers run. The caller shuts it down, after the node. A
     * task that it rejects, or has not begun half a second after the node has closed, runs on a thread of the recipes.
     *
     * <p>The default is one thread, and more while callbacks block, so a blocked callback does not hold up the others.
     *
     * <p>The default has up to 256 threads, and further ones in reserve for stages. {@link Hold#isValid()} and lease
     * renewal do not depend on any of them.
     */
    public CoordinationOptions executor(Executor executor) {
        return new CoordinationOptions(
                lease,
                releaseOnDisconnect,
                Objects.requireNonNull(executor, "executor"),
                clock,
                service,
                defaultApplication,
                capacity);
    }

    /** Returns the executor, if one was set. */
    public Optional<Executor> executor() {
        return Optional.ofNullable(executor);
    }

    /** Sets this node's wall clock, for example in a test. Only jobs use it. The default is the system's clock. */
    public CoordinationOptions clock(Clock clock) {
        return new CoordinationOptions(
                lease,
                releaseOnDisconnect,
                executor,
                Objects.requireNonNull(clock, "clock"),
                service,
                defaultApplication,
                capacity);
    }

    /** Returns the wall clock. */
    public Clock clock() {
        return clock;
    }

    /**
     * Separates this service's names and configuration keys from those of other services. Each is stored as {@code
     * namespace:name}, which must fit {@link Limits#NAME_BYTES}. A client's token limits it to certain namespaces.
     * A node has all data, and can use it through {@link Coordination#inNamespace}.
     *
     * <p>Changing the namespace moves no data. While an earlier instance of the same {@linkplain #application(String)
     * application} has a session with another namespace, this node's requests for holds and messages are refused.
     *
     * @param namespace empty for none, which is the default
     * @throws IllegalArgumentException unless it has at most 64 ASCII letters, digits, dots, hyphens and underscores
     */
    public CoordinationOptions namespace(String namespace) {
        return with(new Application(service.name(), formerApplication(), new Namespace(namespace).name()));
    }

    /** Returns the namespace, or an empty string. */
    public String namespace() {
        return service.namespace();
    }

    /**
     * Names the application, alike on all its instances. A job belongs to the first named application that runs it, until
     * the job is removed. No other named application can run it, and one without a name cannot give it a new schedule.
     *
     * @param name empty for none, which is the default
     * @throws IllegalArgumentException if the name is longer than {@link Limits#NAME_BYTES}
     */
    public CoordinationOptions application(String name) {
        return with(new Application(checked(name), formerApplication(), namespace()));
    }

    /** Returns the application's name, or an empty string. */
    public String application() {
        return service.isNamed() ? service.name() : defaultApplication;
    }

    /**
     * Sets a name that a framework has derived, for use if {@link #application(String)} sets none. Such a name may change
     * with any deploy, so another application can take its jobs over while no instance with it has a session.
     *
     * <p>After a change of {@code spring.application.name}, new instances stand by until the last old one has stopped,
     * or its session has expired. They are ready meanwhile, unless they also change a job's schedule. They log the
     * error only if the wait exceeds two leases.
     *
     * @throws IllegalArgumentException if the name is longer than {@link Limits#NAME_BYTES}
     */
    public CoordinationOptions defaultApplication(String name) {
        return new CoordinationOptions(lease, releaseOnDisconnect, executor, clock, service, checked(name), capacity);
    }

    /** Returns whether the application's name comes from {@link #defaultApplication(String)}. */
    public boolean usesDefaultApplication() {
        return !service.isNamed() && !defaultApplication.isEmpty();
    }

    /**
     * Sets the name that the {@linkplain #application(String) application} had before. It takes over those jobs of that
     * name that it runs. Instances with either name share them until an instance with the new name omits this option.
     *
     * @throws IllegalArgumentException if the name is longer than {@link Limits#NAME_BYTES}
     */
    public CoordinationOptions formerApplication(String name) {
        return with(new Application(service.name(), checked(name), namespace()));
    }

    /** Returns the application's former name, or an empty string. */
    public String formerApplication() {
        return service.formerName();
    }

    /**
     * Sets how much state this node's heap holds, instead of the estimate from its maximum heap. The cluster refuses data
     * beyond the smallest capacity of its voters. If the value is too high, the node can run out of memory. The state
     * includes the {@linkplain io.zab.Replicated records}, but a low value leaves them a third of the heap.
     *
     * <p>Without this setting, the estimate can rise, because the data often takes less heap than zab counts for it. A
     * server measures its heap, and raises the estimate if more data fits safely. An embedded node leaves that spare
     * heap to your application. It raises the estimate only if you have set the budget, or if it started with more
     * state than the estimate.
     *
     * <p><b>A node may call {@code System.gc()}</b> for this measurement, because garbage hides free heap:
     *
     * <ul>
     *   <li>A server does so from time to time while its data is near the estimate. If its heap is larger than 512 MiB,
     *       the pause could end its session, so it does so only before it is first ready, and never as the leader.
     *   <li>An embedded node does so only if it started with more state than the estimate and is about to refuse data.
     *       Otherwise it relies on the collections that your application causes.
     *   <li>A node with {@code zab.recipes.heap-capacity} never does so.
     * </ul>
     *
     * <p>If the voters' capacities differ, these rules apply:
     *
     * <ul>
     *   <li><b>A voter has less heap than most voters, and the state takes at most 15/16 of what that heap holds.</b>
     *       The cluster's limit falls to what that heap holds. The limit stays there when the voter restarts, even if
     *       the state has filled its heap by then.
     *   <li><b>Such a voter starts when the state is already larger than that.</b> The limit does not fall. The voter
     *       fails its readiness check, which names the heap that it needs, until the state has shrunk. It keeps voting,
     *       can lead, and may run out of memory.
     *   <li><b>Half of the voters or more are too small for the state.</b> The quorum would not survive their loss, so
     *       the limit falls and the cluster refuses new data. These voters pass their readiness checks. The limit stays
     *       low until you have repaired or stopped every one of them, and {@code zab budget} names the next one.
     *   <li><b>A voter that lowers the limit, and has less heap than most, is down.</b> The lower limit stays for five
     *       minutes, so that the state still fits after a restart. Then the cluster stops counting that voter's heap.
     *       It does so at once if the state already exceeds that heap.
     *   <li><b>A small voter restarts with a larger heap.</b> The limit rises just after it is ready, so a script
     *       should wait until {@code zab budget} shows that.
     *   <li><b>An observer is too small for the state.</b> It logs a warning and stays ready. An observer never lowers
     *       the limit.
     * </ul>
     *
     * @throws IllegalArgumentException if it is less than 1 MiB
     */
    public CoordinationOptions heapCapacity(long bytes) {
        if (bytes < CAPACITY_MIN_BYTES) {
            throw new IllegalArgumentException("The capacity is " + bytes + " bytes. Use at least 1 MiB");
        }
        return new CoordinationOptions(lease, releaseOnDisconnect, executor, clock, service, defaultApplication, bytes);
    }

    /** Returns the capacity in bytes, if one was set. */
    public OptionalLong heapCapacity() {
        return capacity == 0 ? OptionalLong.empty() : OptionalLong.of(capacity);
    }

    private CoordinationOptions with(Application changed) {
        return new CoordinationOptions(
                lease, releaseOnDisconnect, executor, clock, changed, defaultApplication, capacity);
    }

    private static String checked(String name) {
        Refusal refusal = name.isEmpty() ? null : Checks.name("application's name", name);
        if (refusal != null) {
            throw new IllegalArgumentException(refusal.message());
        }
        return name;
    }
}
