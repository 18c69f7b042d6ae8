package io.zab.recipes;

import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The settings of one node's {@link Coordination}. Immutable: each setter returns a changed copy. Nodes may differ. */
public final class CoordinationOptions {
    private static final Duration LEASE_MAX = Duration.ofDays(1);

    private final @Nullable Duration lease;
    private final boolean releaseOnDisconnect;
    private final @Nullable Executor executor;
    private final Clock clock;

    private CoordinationOptions(
            @Nullable Duration lease, boolean releaseOnDisconnect, @Nullable Executor executor, Clock clock) {
        this.lease = lease;
        this.releaseOnDisconnect = releaseOnDisconnect;
        this.executor = executor;
        this.clock = clock;
    }

    /** Returns the defaults: a lease of three follower timeouts, no fast release, and callback threads of its own. */
    public static CoordinationOptions defaults() {
        return new CoordinationOptions(null, false, null, Clock.systemUTC());
    }

    /**
     * Sets how long this node's holds stay valid without contact to a quorum. After a failure, the cluster frees them
     * 1.25 leases after it notices. The node does not start if the lease is shorter than two follower timeouts.
     *
     * @throws IllegalArgumentException unless the lease is positive and at most a day
     */
    public CoordinationOptions lease(Duration lease) {
        if (lease.isNegative() || lease.isZero() || lease.compareTo(LEASE_MAX) > 0) {
            throw new IllegalArgumentException("The lease is " + lease + ". Use a positive duration of at most a day");
        }
        return new CoordinationOptions(lease, releaseOnDisconnect, executor, clock);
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
     */
    public CoordinationOptions releaseOnDisconnect(boolean enabled) {
        return new CoordinationOptions(lease, enabled, executor, clock);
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
     */
    public CoordinationOptions executor(Executor executor) {
        return new CoordinationOptions(lease, releaseOnDisconnect, Objects.requireNonNull(executor, "executor"), clock);
    }

    /** Returns the executor, if one was set. */
    public Optional<Executor> executor() {
        return Optional.ofNullable(executor);
    }

    /** Sets this node's wall clock, for example in a test. Only jobs use it. The default is the system's clock. */
    public CoordinationOptions clock(Clock clock) {
        return new CoordinationOptions(lease, releaseOnDisconnect, executor, Objects.requireNonNull(clock, "clock"));
    }

    /** Returns the wall clock. */
    public Clock clock() {
        return clock;
    }
}
