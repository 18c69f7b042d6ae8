package io.zab.examples.docs;

import static org.junit.jupiter.api.Assertions.*;

import io.zab.CommandRejectedException;
import io.zab.testkit.cluster.TestCluster;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class SeatsTest {
    @Test
    void seatStaysTakenAfterTheLeaderIsKilled() throws Exception {
        try (var cluster = TestCluster.start(3, Seats::addTo)) {
            int leader = cluster.awaitLeader();
            cluster.get(leader).propose(new Seats.Book("A1", "ann")).get();
            cluster.kill(leader);

            var second = cluster.get(cluster.awaitLeader()).propose(new Seats.Book("A1", "bob"));
            var failure = assertThrows(ExecutionException.class, second::get);
            assertInstanceOf(CommandRejectedException.class, failure.getCause());

            cluster.start(leader);
            assertEquals("{A1=ann}", cluster.get(leader).read(Seats::list).get());
            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
        }
    }
}
