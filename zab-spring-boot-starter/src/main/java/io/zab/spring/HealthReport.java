package io.zab.spring;

import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.ZabNode;
import java.util.LinkedHashMap;
import java.util.Map;

/** The content of a health indicator, independent of the Spring Boot version. The status is an Actuator code. */
record HealthReport(String status, Map<String, Object> details) {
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
        details.put("safeToRestart", health.safeToRestart().ok());
        details.put("safeToRestartReason", health.safeToRestart().reason());
        return new HealthReport(health.ready().ok() ? "UP" : health.live().ok() ? "OUT_OF_SERVICE" : "DOWN", details);
    }

    /** Returns DOWN only if the process needs a restart. */
    static HealthReport liveness(ZabNode node) {
        NodeHealth.Check live = node.health().live();
        return new HealthReport(live.ok() ? "UP" : "DOWN", Map.of("reason", live.reason()));
    }
}
