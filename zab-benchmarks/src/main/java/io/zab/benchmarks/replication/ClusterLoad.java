package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Throughput;
import io.zab.benchmarks.voter.VoterJvm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The load of one row on one cluster. It is warmed up once, and can then be measured repeatedly. */
final class ClusterLoad {
    private final Workload row;
    private final JvmCluster cluster;
    private final JvmCluster.Leader leader;
    private final int voter;

    /** The turns since the last measurement, whose errors the next one includes. */
    private final List<Throughput> turns = new ArrayList<>();

    private boolean steady;

    ClusterLoad(Workload row, JvmCluster cluster) throws Exception {
        this.row = row;
        this.cluster = cluster;
        leader = cluster.awaitLeader();
        int follower = (leader.voter() + 1) % row.voters();
        voter = row.isAtFollower() ? follower : leader.voter();
        if (row == Workload.READ_BESIDE_WRITES) {
            cluster.jvm(follower).keepWriting(follower, Workload.W1.payloadBytes());
        }
    }

    void warmUp(WarmUp warmUp, String subject) throws Exception {
        steady = warmUp.run(subject, this::runTurn);
    }

    Throughput measure(Duration time) throws Exception {
        runTurn(Timing.afterRamp(time));
        Throughput result = turns.stream().reduce(Throughput::followedBy).orElseThrow();
        turns.clear();
        return result;
    }

    boolean isSteady() {
        return steady;
    }

    boolean hasLeaderChanged() throws Exception {
        return !cluster.awaitLeader().equals(leader);
    }

    private double runTurn(Timing timing) throws Exception {
        VoterJvm.Load load = new VoterJvm.Load(
                row.inFlight(),
                row.payloadBytes(),
                row.isLinearizable(),
                row.isBlocking(),
                timing.warmUp().toMillis(),
                timing.measured().toMillis(),
                cluster.pids());
        Throughput turn = cluster.jvm(voter).measure(voter, load);
        turns.add(turn);
        return turn.perSecond();
    }
}
