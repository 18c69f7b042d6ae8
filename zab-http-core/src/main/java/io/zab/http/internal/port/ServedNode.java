package io.zab.http.internal.port;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.ZabNode;
import io.zab.embedded.internal.backup.ScheduledBackups;
import io.zab.micrometer.BackupMetrics;
import io.zab.micrometer.TlsMetrics;
import io.zab.transport.netty.NettyTransport;
import org.jspecify.annotations.Nullable;

/**
 * A started node, with what its port reports about.
 *
 * @param links null if the node is standalone, or has the application's own transport
 * @param backups null if the node schedules none
 */
public record ServedNode(
        ZabNode node,
        @Nullable NettyTransport links,
        @Nullable ScheduledBackups backups) {
    /** Returns the meters of the links and the scheduled backups. */
    public MeterBinder meters() {
        return registry -> {
            if (links != null) {
                new TlsMetrics(node, links).bindTo(registry);
            }
            if (backups != null) {
                new BackupMetrics(node, backups::age, backups::overdue, backups.lagIfContinuous()).bindTo(registry);
            }
        };
    }
}
