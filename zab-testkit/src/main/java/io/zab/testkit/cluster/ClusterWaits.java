package io.zab.testkit.cluster;

import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The operations of a {@link TestCluster} that wait for its nodes. They take no lock. Thread-safe. */
final class ClusterWaits {
    static final Duration WAIT = Duration.ofSeconds(30);

    private final ClusterNodes<?> nodes;
    private final Roster roster;
    private final ClusterNetwork network;

    ClusterWaits(ClusterNodes<?> nodes, Roster roster, ClusterNetwork network) {
        this.nodes = nodes;
        this.roster = roster;
        this.network = network;
    }

    Members changeVoters(VoterChange change) {
        return poll("the voters to change", WAIT, () -> {
            NodeStatus before = Convergence.findLeader(nodes.running(), network);
            if (before == null) {
                return null;
            }
            ZabNode leader = nodes.incarnation(before.id().value()).node();
            try {
                // The extra time lets the leader report why it missed the deadline.
                Members members = leader.admin()
                        .change(change.settingsUpdated(), WAIT)
                        .get(2 * WAIT.toSeconds(), TimeUnit.SECONDS);
                roster.learnVoters(members, leader.status().committedZxid());
                return members;
            } catch (ExecutionException e) {
                NodeStatus after = leader.status();
                if (after.role() == Role.LEADING
                        && after.epoch() == before.epoch()
                        && e.getCause() instanceof NotAppliedException refusal) {
                    throw refusal;
                }
                return null;
            }
        });
    }

    int awaitLeader() {
        return poll("a leader", WAIT, () -> Convergence.findLeader(nodes.running(), network))
                .id()
                .value();
    }

    void awaitReady(int id) {
        try {
            nodes.incarnation(id).node().awaitMountsActive(WAIT);
        } catch (TimeoutException e) {
            throw new AssertionError(e.getMessage() + "\n" + nodes, e);
        } catch (InterruptedException e) {
            throw Polling.interrupted("node " + id, e);
        }
    }

    Zxid awaitConverged() {
        return poll("all running nodes to apply the same zxid", WAIT, () -> {
            nodes.requireNoFailure();
            return Convergence.findCommonZxid(nodes.running(), network, nodes.appliedByEnded());
        });
    }

    <V> V poll(String description, Duration timeout, Callable<@Nullable V> probe) {
        nodes.requireOpen();
        return Polling.until(description, timeout, probe, nodes::toString);
    }
}
