package io.zab.embedded.internal;

import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.embedded.internal.backup.BackupPlan;
import io.zab.embedded.internal.backup.ScheduledBackups;
import io.zab.recipes.Coordination;
import io.zab.transport.Transport;
import org.jspecify.annotations.Nullable;

/** A running node, its recipes and its transport, which a standalone node lacks. */
public record ManagedNode(
        ZabNode node,
        Coordination coordination,
        @Nullable Transport transport,
        @Nullable ScheduledBackups backups) implements Backend {
    public ManagedNode(ZabNode node, Coordination coordination, @Nullable Transport transport) {
        this(node, coordination, transport, null);
    }

    ManagedNode withBackups(BackupPlan plan) {
        return new ManagedNode(node, coordination, transport, ScheduledBackups.start(node, plan));
    }

    @Override
    public NodeHealth health() {
        return node.health();
    }

    @Override
    public @Nullable String outage() {
        NodeStatus status = node.status();
        return status.ready() ? null : String.valueOf(status.notReadyReason());
    }

    @Override
    public boolean hasStopped() {
        return node.status().role() == Role.STOPPED;
    }

    @Override
    public void close() {
        try {
            if (backups != null) {
                backups.close();
            }
            node.close();
        } finally {
            if (transport != null) {
                transport.close();
            }
        }
    }
}
