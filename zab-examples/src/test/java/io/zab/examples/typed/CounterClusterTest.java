package io.zab.examples.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.examples.counter.Counter;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Examples of docs/how-to/test-your-application.md. */
class CounterClusterTest {
    @Test
    @ZabCluster
    void counterSurvivesTheLeadersDeath(TestCluster<Counter> cluster) throws Exception {
        byte[] addOne = ByteBuffer.allocate(8).putLong(1).array();
        int leader = cluster.awaitLeader();
        cluster.node(leader).propose(addOne).get();

        cluster.kill(leader);

        byte[] sum = cluster.node(cluster.awaitLeader()).propose(addOne).get().result();
        assertThat(ByteBuffer.wrap(sum).getLong()).isEqualTo(2);
    }

    @Test
    @ZabCluster(observers = 1)
    void counterSurvivesTheReplacementOfItsLeader(TestCluster<Counter> cluster) throws Exception {
        byte[] addOne = ByteBuffer.allocate(8).putLong(1).array();
        ZabNode observer = cluster.node(4);
        observer.propose(addOne).get();

        int leader = cluster.awaitLeader();
        int spare = cluster.addSpares(1).get(0);
        cluster.changeVoters(VoterChange.create().add(spare).remove(leader));
        cluster.remove(leader);

        byte[] sum = observer.propose(addOne).get().result();
        assertThat(ByteBuffer.wrap(sum).getLong()).isEqualTo(2);
    }
}
