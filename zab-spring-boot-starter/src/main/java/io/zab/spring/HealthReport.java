package io.zab.spring;

import io.zab.Members;
import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.ZabNode;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.ManagedNode;
import io.zab.recipes.internal.process.Conflicts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The content of a health indicator. The status is an Actuator code. */
record HealthReport(String status, Map<String, Object> details) {
    /** Returns the node's readiness, or OUT_OF_SERVICE if a conflict with another deployment keeps it from working. */
    static HealthReport readiness(Backend backend) {
        if (!(backend instanceof ManagedNode managed)) {
            NodeHealth health = backend.health();
            return new HealthReport(
                    status(health), Map.of("reason", health.ready().reason(), "role", "CLIENT"));
        }
        HealthReport report = readiness(managed.node());
        String conflict = report.status.equals("UP")
                ? Conflicts.find(managed.coordination()).orElse(null)
                : null;
        if (conflict == null) {
            return report;
        }
        report.details.put("reason", conflict);
        return new HealthReport("OUT_OF_SERVICE", report.details);
    }

    /** Returns UP if the node is ready, OUT_OF_SERVICE if it is only live, and otherwise DOWN. */
    static HealthReport readiness(ZabNode node) {
        NodeHealth health = node.health();
        NodeStatus status = node.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("reason", health.ready().reason());
        details.put("id", status.id().value());
        details.put("role", status.role().name());
        details.put("epoch", status.epoch());
        PeerId leader = status.leader();
        if (leader != null) {
            details.put("leader", leader.value());
        }
        List<String> pending = node.admin().pendingUpgrade();
        if (!pending.isEmpty()) {
            details.put("pendingUpgrade", pending);
        }
        String clusterId = node.admin().clusterId();
        if (clusterId != null) {
            details.put("clusterId", clusterId);
        }
        Members members = node.admin().members();
        details.put("observer", members.observers().contains(status.id()));
        details.put("voters", values(members.voters()));
        if (!members.pendingVoters().isEmpty()) {
            details.put("pendingVoters", values(members.pendingVoters()));
        }
        ReplicaComparison replicas = node.admin().lastComparison();
        if (replicas != null) {
            details.put("replicas", replicas.toString());
        }
        details.put("featureLevel", members.level());
        details.put("safeToRestart", health.safeToRestart().ok());
        details.put("safeToRestartReason", health.safeToRestart().reason());
        return new HealthReport(status(health), details);
    }

    /** Returns a node's readiness. A client stays UP during an outage of its servers. */
    static HealthReport startup(Backend backend) {
        if (backend instanceof ManagedNode) {
            return readiness(backend);
        }
        NodeHealth.Check check = backend.startupCheck();
        return new HealthReport(check.ok() ? "UP" : "OUT_OF_SERVICE", Map.of("reason", check.reason()));
    }

    private static String status(NodeHealth health) {
        return health.ready().ok() ? "UP" : health.live().ok() ? "OUT_OF_SERVICE" : "DOWN";
    }

    private static List<Integer> values(Set<PeerId> ids) {
        return ids.stream().map(PeerId::value).toList();
    }

    /** Returns UNKNOWN, which leaves the status of a health group to its other members. */
    static HealthReport disabled() {
        return new HealthReport("UNKNOWN", Map.of("reason", "zab.enabled is false"));
    }

    /** Returns DOWN only if the process needs a restart. */
    static HealthReport liveness(Backend backend) {
        NodeHealth.Check live = backend.health().live();
        return new HealthReport(live.ok() ? "UP" : "DOWN", Map.of("reason", live.reason()));
    }
}
