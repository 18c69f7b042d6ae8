package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.CommandRejectedException;
import io.zab.NotAppliedException;
import io.zab.examples.counter.Counter;
import io.zab.testkit.cluster.TestCluster;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RaftAdapterTest {
    @Test
    void onlyTheLeaderWritesAndOnlyInItsOwnTerm() throws Exception {
        byte[] five = ByteBuffer.allocate(Long.BYTES).putLong(5).array();
        try (var cluster = TestCluster.start(3, builder -> new RaftAdapter(new Counter(), builder))) {
            int leader = cluster.awaitLeader();
            long term = cluster.node(leader).status().epoch();
            cluster.await(() -> cluster.get(cluster.awaitLeader())
                    .replicate(five)
                    .handle((_, failure) -> failure == null)
                    .get());

            cluster.kill(leader);
            int follower = 6 - leader - cluster.awaitLeader();

            assertThatThrownBy(cluster.get(follower).replicate(five)::join)
                    .hasCauseInstanceOf(NotAppliedException.class);
            assertThat(cluster.get(follower)
                            .mount
                            .propose(new RaftAdapter.Entry(term, five))
                            .handle((_, failure) -> failure)
                            .get())
                    .isInstanceOf(CommandRejectedException.class);
        }
    }
}
