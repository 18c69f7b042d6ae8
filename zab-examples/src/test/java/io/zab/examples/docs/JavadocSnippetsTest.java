package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Replicated;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Zab;
import io.zab.testkit.cluster.TestCluster;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snippets with which the Javadoc introduces a record. {@code PagesTest} keeps them equal to these. */
@Timeout(120)
class JavadocSnippetsTest {
    record Seats(Map<String, String> guests) {
        void book(String seat, String guest) {
            if (guests.putIfAbsent(seat, guest) != null) {
                throw new IllegalStateException(seat + " is taken");
            }
        }
    }

    @Test
    void standaloneNodeBooksASeatAndReadsIt(@TempDir Path directory) throws Exception {
        var seats = Replicated.of(1, "seats", Seats.class); // id, name
        try (var _ = Zab.standalone(directory, node -> node.mount(seats.mount()))) {
            seats.execute(all -> all.book("A1", "ann")).get();
            IO.println(seats.read().get());
        }

        var restarted = Replicated.of(1, "seats", Seats.class);
        try (var _ = Zab.standalone(directory, node -> node.mount(restarted.mount()))) {
            assertThat(restarted.read().get().guests()).isEqualTo(Map.of("A1", "ann"));
        }
    }

    @Test
    void nodeFromTheBuilderBooksASeat() throws Exception {
        ZabNodeBuilder builder = ZabNode.builder()
                .id(1)
                .peers("1=localhost:7401")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1));

        var seats = Replicated.of(1, "seats", Seats.class); // id, name
        ZabNode node = builder.mount(seats.mount()).start();
        seats.execute(all -> all.book("A1", "ann")).get();

        try (node) {
            assertThat(seats.read().get().guests()).isEqualTo(Map.of("A1", "ann"));
        }
    }

    @Test
    void testClusterBooksASeatAfterTheLeaderIsKilled() throws Exception {
        try (var cluster = TestCluster.start(3, node -> {
            var seats = Replicated.of(1, "seats", Seats.class);
            node.mount(seats.mount());
            return seats;
        })) {
            cluster.kill(cluster.awaitLeader());
            Replicated<Seats> survivor = cluster.get(cluster.awaitLeader());
            survivor.execute(all -> all.book("A1", "ann")).get();
            assertThat(survivor.read().get().guests()).containsKey("A1");
        }
    }
}
