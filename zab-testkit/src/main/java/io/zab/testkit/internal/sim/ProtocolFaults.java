package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.testkit.sim.Fault;
import java.util.random.RandomGenerator;

/** Injects leadership transfers, graceful shutdowns, request bursts and wrong election results. */
final class ProtocolFaults {
    private final SimCluster simulation;
    private final Options options;
    private final FaultTargets targets;
    private final RandomGenerator random;

    ProtocolFaults(SimCluster simulation, Options options, FaultTargets targets, RandomGenerator random) {
        this.simulation = simulation;
        this.options = options;
        this.targets = targets;
        this.random = random;
    }

    /** Injects a fault and returns whether it had an effect. */
    boolean inject(Fault fault, int id) {
        SimProcess process = simulation.process(id);
        if (fault == Fault.HAND_OVER) {
            return transfer(id);
        }
        if (process == null || fault == Fault.FOLLOW_ANYBODY && options.peers == 1) {
            return false;
        }
        switch (fault) {
            case COUP -> forceLeader(targets.impairedOr(id));
            case FOLLOW_ANYBODY -> follow(process, targets.otherThan(id));
            case BURST -> simulation.load().burst(process, 1 + random.nextInt(3 * options.outstandingMax), random);
            case CLOSE -> process.leave();
            default -> throw new IllegalArgumentException("not a protocol fault: " + fault);
        }
        return true;
    }

    private static void follow(SimProcess process, int leader) {
        // An observer may have taken the leader's id, and would then be declared a leader.
        if (process.settings().self().value() != leader) {
            process.input(quorumPeers -> quorumPeers.peer().declareFollower(PeerId.of(leader)));
        }
    }

    /** Submits the maximum number of in-flight requests at each leader, using a separate random source. */
    void burstAtTheLeader(long source) {
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            if (process != null && process.status().role() == Role.LEADING) {
                simulation.load().burst(process, options.outstandingMax, Randoms.of(source, "burst"));
            }
        }
    }

    /** Requests a transfer to a random peer or, sometimes, to the best target. */
    private boolean transfer(int id) {
        SimProcess process = simulation.process(targets.leaderOr(id));
        if (process != null) {
            process.clients().transfer(random.nextInt(5) == 0 ? null : PeerId.of(targets.anyPeer()));
        }
        return process != null;
    }

    /** Makes the peer a candidate and all running peers its followers. Consumes no random numbers. */
    void forceLeaderOnAll(int id) {
        SimProcess process = simulation.process(id);
        if (process != null && process.settings().listens()) {
            process.input(quorumPeers -> quorumPeers.peer().declareCandidate());
            for (int other = 1; other <= options.peers; other++) {
                SimProcess follower = simulation.process(other);
                if (other != id && follower != null) {
                    follow(follower, id);
                }
            }
        }
    }

    void forceLeader(int id) {
        SimProcess process = simulation.process(id);
        if (process == null || !process.settings().listens()) {
            return;
        }
        process.input(quorumPeers -> quorumPeers.peer().declareCandidate());
        for (int other = 1; other <= options.peers; other++) {
            SimProcess follower = simulation.process(other);
            if (other != id && follower != null && random.nextInt(4) > 0) {
                follow(follower, id);
            }
        }
    }
}
