package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A restarted follower needs long to rebuild its state. */
@Timeout(90)
class SlowStartTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private final RuntimeCluster cluster = RuntimeCluster.ready("slow-start");
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private final class SlowJournal extends Journal {
        @Override
        public byte[] apply(Transaction transaction) {
            if (!released.isDone()) {
                LockSupport.parkNanos(100_000_000);
            }
            return super.apply(transaction);
        }
    }

    /** Its snapshot has 4.5 MiB, and its restore pauses after 2 MiB. */
    private final class LargeJournal extends Journal {
        @Override
        public synchronized Snapshot snapshot() {
            Snapshot lines = super.snapshot();
            return out -> {
                out.write(new byte[9 << 19]);
                lines.writeTo(out);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.skipNBytes(4 << 19);
            released.join();
            in.readFully(new byte[5 << 19]);
            super.restore(in);
        }
    }

    @AfterEach
    void close() {
        released.complete(null);
        cluster.close();
    }

    private ZabNode restart(int id, Journal journal) {
        cluster.close(id);
        return cluster.start(id, journal, _ -> {});
    }

    private void awaitReason(ZabNode node, String text) {
        cluster.await(text, () -> String.valueOf(node.status().notReadyReason()).contains(text));
    }

    @Test
    @Tag("integration")
    void replayingLeaderPassesLeadershipToAReadyNode() {
        ZabNode leader = cluster.node(cluster.leader());
        int slow = cluster.follower();
        IntStream.range(0, 1000)
                .mapToObj(_ -> leader.propose(Journal.bytes("line")))
                .toList()
                .forEach(CompletableFuture::join);
        awaitReason(restart(slow, new SlowJournal()), "replaying the log: ");
        long epoch = leader.status().epoch();

        cluster.await(
                "a transfer to the replaying node",
                () -> leader.transferLeadership(PeerId.of(slow))
                        .handle((_, failure) -> failure == null)
                        .join());

        assertThat(cluster.node(cluster.leader()).status().epoch()).isGreaterThan(epoch + 1);
        assertThat(cluster.node(slow).status().ready()).isFalse();
    }

    @Test
    void reasonShowsHowMuchOfTheSnapshotIsRestored() {
        int id = cluster.follower();
        ZabNode first = restart(id, new LargeJournal());
        first.propose(Journal.bytes("line")).join();
        Zxid snapshot = first.admin().takeSnapshot(WAIT).join();

        ZabNode node = restart(id, new LargeJournal());

        awaitReason(node, "restoring snapshot " + snapshot + ": 2 of 5 MiB");
        assertThat(node.health().ready().reason()).contains("2 of 5 MiB");
        released.complete(null);
        cluster.awaitAllReady();
    }
}
