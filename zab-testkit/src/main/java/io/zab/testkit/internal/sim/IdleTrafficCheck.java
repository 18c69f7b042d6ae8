package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.model.Violation;

/** Checks L7: without requests, the peers of the healthy quorum exchange little more than heartbeats. */
final class IdleTrafficCheck {
    private final SimCluster simulation;
    private final Options options;
    private final HealthyQuorum healthyQuorum;
    private final long begun;
    private final long messages;
    private final long committed;

    /** Starts counting now. */
    IdleTrafficCheck(SimCluster simulation, Options options, HealthyQuorum healthyQuorum) {
        this.simulation = simulation;
        this.options = options;
        this.healthyQuorum = healthyQuorum;
        this.begun = simulation.now();
        this.messages = simulation.messagesAmong(healthyQuorum);
        this.committed = committed();
    }

    private long committed() {
        return simulation.model().committed().last().counter();
    }

    /**
     * Allows several times the minimum, because earlier exchanges may still be finishing. Each record committed for an
     * outside peer adds a proposal, an ack, a commit and one resend after a reconnect.
     */
    void check() {
        long sent = simulation.messagesAmong(healthyQuorum) - messages;
        long heartbeats =
                (simulation.now() - begun) / options.timings.heartbeat().toNanos() + 2;
        long pairs =
                (long) healthyQuorum.peers().size() * (healthyQuorum.peers().size() - 1);
        if (sent > (4 * heartbeats + 20 + 4 * Math.max(0, committed() - committed)) * pairs) {
            throw new Violation(
                    "IdleTrafficCheck",
                    "L7",
                    sent + " messages in " + heartbeats + " heartbeat intervals of an idle cluster, after "
                            + healthyQuorum);
        }
    }
}
