package io.zab.micrometer;

import static io.zab.micrometer.ZabMetrics.bit;
import static io.zab.micrometer.ZabMetrics.recordsBetween;

import io.zab.ClusterAdmin;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.util.List;
import java.util.function.Function;

/** The gauges of voters and observers. Their number does not depend on the size of the cluster. */
final class MemberMeters {
    private MemberMeters() {}

    static void bind(Meters meters, ZabNode node) {
        ClusterAdmin admin = node.admin();
        PeerId self = node.status().id();
        meters.gauge(
                "zab.replicas.differences",
                "State machines whose replicas differed in the last comparison",
                () -> count(admin, ReplicaComparison::differences));
        meters.gauge(
                "zab.replicas.unchecked",
                "Nodes that the last comparison did not cover",
                () -> count(admin, ReplicaComparison::unchecked));
        meters.gauge(
                "zab.upgrade.held",
                "1 while a step of an upgrade waits for an operator, otherwise 0",
                () -> bit(admin.isUpgradeHeld()));
        meters.gauge(
                "zab.voters",
                "Voters after the last completed change",
                () -> admin.members().voters().size());
        meters.gauge(
                "zab.voters.changing",
                "1 while a voter change is in progress, otherwise 0",
                () -> bit(!admin.members().pendingVoters().isEmpty()));
        meters.gauge(
                "zab.observer",
                "1 if the node is an observer, otherwise 0",
                () -> bit(admin.members().observers().contains(self)));
        meters.gauge(
                "zab.observers.connected",
                "Observers that are connected to the node",
                () -> node.status().role() == Role.STOPPED
                        ? 0
                        : admin.members().observers().stream()
                                .filter(id -> !id.equals(self))
                                .count());
        meters.gauge(
                "zab.observers.lag",
                "On the leader, committed records that the slowest observer has not stored",
                () -> largestLag(node.status(), admin));
        meters.gauge(
                "zab.feature.level",
                "The lowest feature level of the node and its connected voters",
                () -> admin.members().level());
    }

    private static double largestLag(NodeStatus status, ClusterAdmin admin) {
        if (status.role() != Role.LEADING) {
            return Double.NaN;
        }
        long largest = 0;
        for (NodeStatus.Peer observer : admin.observerProgress()) {
            Zxid acknowledged = observer.acknowledged();
            if (acknowledged != null) {
                largest = Math.max(largest, recordsBetween(acknowledged, status.committedZxid()));
            }
        }
        return largest;
    }

    private static int count(ClusterAdmin admin, Function<ReplicaComparison, List<?>> items) {
        ReplicaComparison last = admin.lastComparison();
        return last == null ? 0 : items.apply(last).size();
    }
}
