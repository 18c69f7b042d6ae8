package io.zab.testkit.cluster;

import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the leader and the common state of a test cluster's running nodes. */
final class Convergence {
    private Convergence() {}

    /** Returns the status of a ready leader that is a voter and reaches a quorum of ready nodes, or null. */
    static @Nullable NodeStatus findLeader(List<ZabNode> running, ClusterNetwork network) {
        for (ZabNode node : running) {
            NodeStatus leader = node.status();
            if (leader.ready() && leader.role() == Role.LEADING) {
                List<PeerId> supporters = running.stream()
                        .map(ZabNode::status)
                        .filter(other -> supports(other, leader, network))
                        .map(NodeStatus::id)
                        .toList();
                Members members = node.admin().members();
                if (members.voters().contains(leader.id())
                        && isMajority(supporters, members.voters())
                        && (members.pendingVoters().isEmpty() || isMajority(supporters, members.pendingVoters()))) {
                    return leader;
                }
            }
        }
        return null;
    }

    private static boolean supports(NodeStatus node, NodeStatus leader, ClusterNetwork network) {
        return node.ready()
                && leader.id().equals(node.leader())
                && node.epoch() == leader.epoch()
                && network.connects(node.id().value(), leader.id().value());
    }

    private static boolean isMajority(List<PeerId> supporters, Set<PeerId> voters) {
        return supporters.stream().filter(voters::contains).count() > voters.size() / 2;
    }

    /** Returns the leader's last zxid if it is at least {@code floor} and all running nodes have applied it, or null. */
    static @Nullable Zxid findCommonZxid(List<ZabNode> running, ClusterNetwork network, Zxid floor) {
        NodeStatus leader = findLeader(running, network);
        if (leader == null || leader.lastZxid().isBefore(floor)) {
            return null;
        }
        Zxid last = leader.lastZxid();
        return running.stream().allMatch(node -> node.status().appliedZxid().equals(last)) ? last : null;
    }
}
