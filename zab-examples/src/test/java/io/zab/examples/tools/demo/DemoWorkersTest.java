package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.recipes.ServedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("integration")
class DemoWorkersTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void addsTheItemsIfANodeIsDownFromTheStart(int down) throws Exception {
        try (ServedCluster cluster = new ServedCluster(3)) {
            List<NodeProcess> nodes = IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> new NodeProcess(id, "", Path.of("unused"), cluster.url(id), List.of()))
                    .toList();
            cluster.nodes().node(down).close();
            DemoWorkers workers =
                    new DemoWorkers(nodes, new RecipeRequests(cluster.client()), node -> node.id() != down);

            List<?> items = List.of();
            // A step may fail while the other nodes elect a leader.
            for (int step = 0; step < 20 && items.size() < workers.items(); step++) {
                workers.step();
                items = cluster.send(2, "GET /work/" + DemoWorkers.GROUP).objects("items");
            }

            assertThat(items).hasSize(6);
        }
    }
}
