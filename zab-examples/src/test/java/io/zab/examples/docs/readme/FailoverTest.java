package io.zab.examples.docs.readme;

import io.zab.Replicated;
import io.zab.testkit.cluster.TestCluster;
import org.junit.jupiter.api.*;

class FailoverTest {
    @Test
    void bookingSurvivesTheLossOfTheLeader() throws Exception {
        try (var cluster = TestCluster.start(3, node -> {
            var seats = Replicated.of(1, "seats", Seats.class);
            node.mount(seats.mount());
            return seats;
        })) {
            int leader = cluster.awaitLeader();
            cluster.get(leader).execute(all -> all.book("A1", "ann")).get();
            cluster.kill(leader);

            Seats survivor = cluster.get(cluster.awaitLeader()).read().get();
            Assertions.assertEquals("ann", survivor.guests().get("A1"));
        }
    }
}
