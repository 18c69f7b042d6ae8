package io.zab.examples.docs;

import io.zab.testkit.cluster.TestCluster;
import org.junit.jupiter.api.*;

class VisitsTest {
    @Test
    void totalSurvivesTheLossOfTheLeader() throws Exception {
        try (var cluster = TestCluster.start(3, Visits::addTo)) {
            int leader = cluster.awaitLeader();
            cluster.get(leader).propose(40L).get();
            cluster.kill(leader);

            var successor = cluster.get(cluster.awaitLeader());
            Assertions.assertEquals(42, successor.propose(2L).get());
        }
    }
}
