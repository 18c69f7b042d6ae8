package io.zab.examples.docs.tutorial;

import static org.junit.jupiter.api.Assertions.*;

import io.zab.testkit.cluster.TestCluster;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class SeatsTest {
    @Test
    void seatStaysTakenAfterTheLeaderIsKilled() throws Exception {
        try (var cluster = TestCluster.start(3, node -> {
            var seats = Seats.replicated(); // a new one for each start of a node
            node.mount(seats.mount());
            return seats;
        })) {
            int leader = cluster.awaitLeader();
            cluster.get(leader).execute(all -> all.book("A1", "ann")).get();
            cluster.kill(leader);

            var second = cluster.get(cluster.awaitLeader()).execute(all -> all.book("A1", "bob"));
            var failure = assertThrows(ExecutionException.class, second::get);
            assertEquals("A1 belongs to ann", failure.getCause().getMessage());

            cluster.start(leader);
            assertEquals("[A1=ann]", cluster.get(leader).read().get().list());
        }
    }
}
