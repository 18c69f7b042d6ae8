package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.recipes.ServedCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class QueueTrafficTest {
    @Test
    void reportsAnAcceptedMessageThatHasVanishedFromTheQueue() throws Exception {
        try (ServedCluster cluster = new ServedCluster(1)) {
            NodeProcess node = new NodeProcess(1, "", Path.of("unused"), cluster.url(1), List.of());
            QueueTraffic traffic = new QueueTraffic(List.of(node), new RecipeRequests(cluster.client()));
            while (traffic.accepted() < 3) {
                traffic.step();
            }
            var stolen = cluster.send(1, "POST /queues/demo-messages/take?wait=50000")
                    .json();
            cluster.send(1, "POST /queues/demo-messages/ack/" + stolen.get("receipt"));

            assertThat(traffic.drain(ServedCluster.DEADLINE)).containsExactly((String) stolen.get("value"));
        }
    }
}
