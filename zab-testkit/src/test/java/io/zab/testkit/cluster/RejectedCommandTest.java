package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RejectedCommandTest {
    private static final class Balance implements TypedStateMachine<Long, Long>, StateMachine {
        long total;

        @Override
        public Long apply(Long amount, Transaction transaction) {
            if (total + amount < 0) {
                throw new CommandRejectedException("The balance is only " + total);
            }
            return total += amount;
        }

        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[] {
                apply((long) transaction.payload().get(0), transaction).byteValue()
            };
        }

        @Override
        public Snapshot snapshot() {
            long fixed = total;
            return out -> out.writeLong(fixed);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }

    private static Mount<Long, Long, Balance> newMount() {
        return Mount.of(1, "balance", 1, Codec.longs(), new Balance());
    }

    @Test
    void rejectionFailsOnlyItsFutureAlsoInAReplayAndASalvage(@TempDir Path root) {
        try (var cluster = TestCluster.start(2, (id, builder) -> {
            var mount = newMount();
            builder.storage(Storage.directory(root.resolve("node" + id)))
                    .segmentBytes(1 << 20)
                    .stateMachine(new Balance())
                    .mount(mount);
            return mount;
        })) {
            for (int id : cluster.ids()) {
                assertThatThrownBy(cluster.get(id).propose(-9L)::get)
                        .cause()
                        .isExactlyInstanceOf(CommandRejectedException.class)
                        .hasMessage("The balance is only " + (id - 1));
                assertThatThrownBy(cluster.node(id).propose(new byte[] {-1})::get)
                        .hasCauseInstanceOf(CommandRejectedException.class);
                assertThat(cluster.get(id).propose(1L).join()).isEqualTo(id);
            }
            cluster.restart(1);
            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
            cluster.stop(1);
        }
        Balance salvaged = new Balance();
        Backups.salvage(
                root.resolve("node1"),
                new Balance(),
                List.of(Mount.of(1, "balance", 1, Codec.longs(), salvaged)),
                root.resolve("backup"));
        assertThat(salvaged.total).isEqualTo(2);
    }
}
