package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ProposalOrderTest {
    record Command(int number) {}

    private static final class Position<C> implements TypedStateMachine<C, Zxid> {
        @Override
        public Zxid apply(C command, Transaction transaction) {
            return transaction.zxid();
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private record Mounts(
            Mount<Command, Zxid, Position<Command>> records, Mount<String, Zxid, Position<String>> texts) {
        static Mounts install(ZabNodeBuilder builder) {
            var mounts = new Mounts(
                    Mount.of(1, "records", 1, Codec.records(Command.class), new Position<>()),
                    Mount.of(2, "texts", 1, Codec.strings(), new Position<>()));
            builder.mount(mounts.records()).mount(mounts.texts());
            return mounts;
        }
    }

    @Test
    void commandThatWaitsForLayoutsIsNotOvertakenByOneOfAnotherMount() {
        try (TestCluster<Mounts> cluster = TestCluster.start(3, Mounts::install)) {
            cluster.get(1).records().propose(new Command(0)).join();
            cluster.get(1).texts().propose("").join();
            cluster.node(1).admin().takeSnapshot(Duration.ofSeconds(30)).join();
            cluster.stop(1);
            cluster.isolate(1);
            cluster.start(1);
            Mounts mounts = cluster.get(1);
            cluster.await(() ->
                    mounts.records().activeVersion() == 1 && mounts.texts().activeVersion() == 1);
            assertThat(mounts.records().propose(new Command(1), Duration.ofMillis(100)))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(DeadlinePassedException.class);

            CompletableFuture<Zxid> first = mounts.records().propose(new Command(2));
            CompletableFuture<Zxid> second = mounts.texts().propose("");
            cluster.heal();

            assertThat(first.join()).isLessThan(second.join());
        }
    }
}
