package io.zab.examples.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.counter.Counter;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The first example of docs/how-to/test-your-application.md. */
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
}
