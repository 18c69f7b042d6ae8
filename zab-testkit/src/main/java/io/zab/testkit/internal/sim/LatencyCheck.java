package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.model.Violation;

/**
 * Checks L2: in a healthy cluster, a request waits only for messages and disks, never for a timer. The other
 * peers may apply it 2 ms later (rule R3), which is before a heartbeat could have announced the commit. Checked only if
 * latencies are much shorter than the heartbeat interval.
 */
final class LatencyCheck {
    /** The maximum extra delay of a message, in quarters of the jitter. */
    private static final int QUARTERS_MAX = 7;

    private static final long BYSTANDER_NANOS = 2_000_000;

    private final SimCluster simulation;
    private final Options options;
    private final QuorumView state;

    LatencyCheck(SimCluster simulation, Options options, QuorumView state) {
        this.simulation = simulation;
        this.options = options;
        this.state = state;
    }

    /** Whether the check applies. It does not if epochs can fill up, because starting a new one takes time. */
    boolean isMeasurable() {
        return nanos() < options.timings.heartbeat().toNanos() / 2 && options.limits.epochRecordsMax() >= 1_000_000;
    }

    /**
     * Returns the time limit: four messages (forward, proposal, ack, commit), the rounds they trigger, two disks that
     * may be busy, and the apply.
     */
    long nanos() {
        long message = options.netNanos + QUARTERS_MAX * options.netJitterNanos / 4;
        long disk = 2 * (options.writeNanos + options.syncNanos);
        return 4 * message + 10 * 2 * options.hopNanos + 4 * disk + 2 * 2 * options.applyNanos;
    }

    /** Checks one request and one read at an arbitrary peer. Does nothing if the run ends first. */
    void check(Load load, long until) {
        int id = 1 + (int) Math.floorMod(options.seed, (long) options.peers);
        SimProcess process = simulation.process(id);
        if (process == null) {
            return;
        }
        SimRequest request = load.submit(process, 1L << 50);
        SimRead read = load.read(process, 1L << 50);
        long begun = simulation.now();
        while (!request.isApplied() || !read.hasRun() || state.unmet(LivenessGoal.APPLIED) != null) {
            long passed = simulation.now() - begun;
            long limit = request.isApplied() && read.hasRun() ? nanos() + BYSTANDER_NANOS : nanos();
            if (passed > limit) {
                throw new Violation(
                        "LatencyCheck",
                        "L2",
                        request + " is not applied everywhere, or " + read + " has not run, after " + passed / 1000
                                + " us; only waiting for a timer can exceed " + limit / 1000
                                + " us: " + state.describeAll());
            }
            if (!simulation.stepLiveness(until)) {
                return;
            }
        }
    }
}
