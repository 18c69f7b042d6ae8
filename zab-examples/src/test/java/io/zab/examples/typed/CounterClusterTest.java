package io.zab.examples.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.examples.counter.Counter;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Examples of docs/reference/testkit.md. */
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
        cluster.assertReplicasAgree();
        cluster.assertStateSurvivesRestore();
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

    @Test
    @ZabCluster
    void counterIsRestoredFromABackup(TestCluster<Counter> cluster, @TempDir Path temp) throws Exception {
        byte[] addOne = ByteBuffer.allocate(8).putLong(1).array();
        cluster.node(1).propose(addOne).get();
        Path file = temp.resolve("backup");
        cluster.node(2).admin().backup(file, Duration.ofSeconds(30)).get();
        cluster.node(1).propose(addOne).get(); // this write is lost

        cluster.restore(file);

        byte[] sum = cluster.node(3).propose(addOne).get().result();
        assertThat(ByteBuffer.wrap(sum).getLong()).isEqualTo(2);
    }
}
