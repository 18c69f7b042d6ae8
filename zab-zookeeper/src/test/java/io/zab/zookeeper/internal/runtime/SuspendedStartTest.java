package io.zab.zookeeper.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.testkit.cluster.TestCluster;
import io.zab.zookeeper.ZkServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SuspendedStartTest {
    private int stepOfRelease = 1;

    private final class Counter implements StateMachine {
        private final int step = stepOfRelease;
        private int total;

        @Override
        public byte[] apply(Transaction transaction) {
            total += step;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            int view = total;
            return out -> out.writeInt(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readInt();
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }
    }

    @Test
    void waitEndsWhenTheComparisonSuspendsTheNode() throws Exception {
        try (TestCluster<ZkServer> cluster = TestCluster.start(3, (_, builder) -> {
            ZkServer server = ZkServer.builder().build();
            builder.snapshotEvery(1000, 1 << 20).stateMachine(new Counter()).mount(server.mount());
            return server;
        })) {
            cluster.node(3).propose(new byte[1], SingleNode.WAIT).get();
            stepOfRelease = 2;
            cluster.restart(3);

            cluster.get(3).awaitReady(SingleNode.WAIT);
            assertThat(cluster.node(3).admin().suspendedReason()).isNotNull();

            cluster.ids().forEach(cluster::kill);
            cluster.start(1);
            assertThatThrownBy(() -> cluster.get(1).awaitReady(Duration.ofMillis(150)))
                    .hasMessageContaining("not ready after 150 ms");
        }
    }
}
