package io.zab.testkit.internal.sim;

/**
 * The recovery times of one run after healing.
 *
 * @param timeoutNanos the follower timeout
 * @param fits whether the timeouts are long enough for the run's network and disk latencies, as
 *     docs/internals/protocol.md requires
 * @param all whether all peers were healed, rather than only a quorum
 * @param wasLed whether the cluster already had a leader
 * @param ledNanos the time until an established leader had a quorum of up-to-date followers
 * @param restedNanos the time until all records were applied and all requests answered
 */
public record HealTime(long timeoutNanos, boolean fits, boolean all, boolean wasLed, long ledNanos, long restedNanos) {
    HealTime(Options options, boolean all, boolean wasLed, long ledNanos, long restedNanos) {
        this(options.timings.followerTimeout().toNanos(), options.fits(), all, wasLed, ledNanos, restedNanos);
    }

    /** Returns the time until there was a leader, in follower timeouts. */
    double led() {
        return (double) ledNanos / timeoutNanos;
    }

    /** Returns the time until the cluster was idle, in follower timeouts. */
    double rested() {
        return (double) restedNanos / timeoutNanos;
    }
}
