package io.zab.http.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.micrometer.RecipeMetrics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class MetricsRouteTest {
    @Test
    void publishesNodeRecipeAndServerMetricsInPrometheusFormat() throws Exception {
        try (ServedCluster cluster = new ServedCluster(1);
                HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            ZabNode node = cluster.nodes().node(1);
            server.serve(new MetricsRoute(
                    node,
                    server,
                    () -> {},
                    new RecipeMetrics(node, cluster.nodes().get(1).zab())));
            try (RawClient client = new RawClient(server.address().getPort())) {
                RawClient.Reply reply = client.ask("GET /metrics");

                assertThat(reply.headers().get("Content-Type")).startsWith("text/plain; version=0.0.4");
                assertThat(reply.body())
                        .contains("# TYPE zab_epoch gauge", "# TYPE zab_lock", "# TYPE jvm_gc_live_data_size_bytes")
                        .containsPattern("(?m)^jvm_memory_used_bytes\\{area=\"heap\",.*zab_node=\"1\"} [1-9]")
                        .containsPattern("(?m)^zab_http_connections\\{zab_cluster=\"\\w+\",zab_node=\"1\"} 1.0$");
                assertThat(client.ask("POST /metrics").status()).isEqualTo(405);
                assertThat(client.ask("GET /other").status()).isEqualTo(404);
            }
        }
    }
}
