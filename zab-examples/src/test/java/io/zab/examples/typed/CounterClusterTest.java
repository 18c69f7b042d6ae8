package io.zab.examples.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.examples.counter.Counter;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    @ZabCluster
    void counterIsRestoredFromABackup(TestCluster<Counter> cluster, @TempDir Path temp) throws Exception {
        byte[] addOne = ByteBuffer.allocate(8).putLong(1).array();
        cluster.node(1).propose(addOne).get();
        Path file = temp.resolve("backup");
        Zxid zxid = cluster.node(2).admin().backup(file, Duration.ofSeconds(30)).get();

        Path data = temp.resolve("data");
        Backups.restore(file, data, "restored", 1, zxid, 1L << 27); // a high epoch avoids the wait for the clock
        try (TestCluster<Counter> restored = TestCluster.start(1, builder -> {
            Counter counter = new Counter();
            builder.cluster("restored").storage(Storage.directory(data)).stateMachine(counter);
            return counter;
        })) {
            byte[] sum = restored.node(1).propose(addOne).get().result();
            assertThat(ByteBuffer.wrap(sum).getLong()).isEqualTo(2);
        }
    }
}
