package io.zab.zookeeper.internal.session;

import java.util.concurrent.TimeUnit;

/**
 * The intervals that follow from the session timeouts and the node's timeouts, in nanoseconds.
 *
 * @param sessionMin the shortest session timeout
 * @param sessionMax the longest session timeout
 * @param reap the time between two scans for container and TTL nodes
 */
public record Timing(long sessionMin, long sessionMax, long heartbeat, long followerTimeout, long reap) {
    private static final long TICK_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int OUTAGE_TIMEOUTS = 5;

    /** Returns how long an owner may send to a session's client after the start of a successful barrier. */
    static long lease(long sessionTimeout) {
        return sessionTimeout / 4;
    }

    /** Returns the longest time between two renewals of the lease. Most of the lease remains for an election. */
    long renewalGapMax(long sessionTimeout) {
        return Math.min(lease(sessionTimeout) / 6, Math.min(lease(sessionMin), election()) / 2);
    }

    /** Returns the time between two ticks. */
    public long tick() {
        return Math.max(TICK_MIN, Math.min(heartbeat, sessionMin / 8));
    }

    /** Returns the time between two ticks of a server that has nothing to time. */
    public long idleTick() {
        return 10 * tick();
    }

    /** Returns the longest gap between two events that is not a pause of the process. */
    long pause() {
        return tick() * 5 / 2;
    }

    /** Returns the time allowed for an election. Unlike the wait for a silent leader, a long follower timeout leaves it short. */
    public long election() {
        return Math.min(followerTimeout, Math.max(TimeUnit.SECONDS.toNanos(1), 10 * heartbeat));
    }

    /** Returns how long to wait for a silent leader, so that an election still ends before this session's client gives up. */
    public long leaderSilenceMax(long sessionTimeout) {
        return Math.max(election(), sessionTimeout / 3);
    }

    /** Returns the time after which a node without a working leader sends its clients to the other nodes. */
    public long outage() {
        return followerTimeout + (OUTAGE_TIMEOUTS - 1) * election();
    }

    /** Returns how long a session's connection waits for a lease. An election fits, and the client has time to move. */
    long leaseWaitMax(long sessionTimeout) {
        return Math.min(outage(), Math.max(sessionTimeout / 2, Math.min(sessionTimeout, followerTimeout + election())));
    }
}
