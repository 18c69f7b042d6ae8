package io.zab.http.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.page.NodePage;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An overloaded server asks its routes which requests it must still answer. */
@Tag("integration")
class OverloadExemptionTest {
    @Test
    void onlyTheRoutesForMonitoringNeedNoQuorum() throws Exception {
        try (ServedCluster cluster = new ServedCluster(1);
                HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                NodePage page = new NodePage(
                        cluster.nodes().node(1), cluster.nodes().get(1).zab())) {
            ZabNode node = cluster.nodes().node(1);
            Routes routes = new MembersRoute(node, false)
                    .or(page.routes())
                    .or(new MetricsRoute(node, server, () -> {}))
                    .or(StoreRoutes.of(node, new KvStore()));

            assertThat(new String[] {"/status", "/health/ready", "/members", "/metrics", "/", "/live/state"})
                    .noneMatch(routes::needsQuorum);
            assertThat(new String[] {"/kv/status", "/dump", "/locks/a", "/backup"})
                    .allMatch(routes::needsQuorum);
        }
    }
}
