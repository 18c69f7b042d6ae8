package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests that different snapshots are only reported, unless the state machine declares them as its digest. */
@Tag("integration")
@Timeout(300)
class DifferentSnapshotsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final class Account implements TypedStateMachine<Long, Long> {
        private final int node;
        private final boolean hasDigest = withDigest;
        private long balance;

        Account(int node) {
            this.node = node;
        }

        @Override
        public Long apply(Long amount, Transaction transaction) {
            balance += amount;
            return balance;
        }

        @Override
        public Snapshot snapshot() {
            long view = balance;
            boolean padded = node == paddingNode && view != 0;
            return out -> {
                out.writeLong(view);
                out.writeUTF(padded ? "padding" : "");
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = in.readLong();
            in.readUTF();
        }

        @Override
        public StateDigest replicaDigest() {
            return hasDigest ? StateDigest.ofSnapshot(1) : StateDigest.ofSnapshot();
        }
    }

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @TempDir
    private Path data;

    private volatile boolean withDigest;
    private volatile int paddingNode = 3;
    private TestCluster<Mount<Long, Long, Account>> cluster;

    private void startAndDeposit() {
        appender.start();
        logger.addAppender(appender);
        cluster = TestCluster.start(3, (id, builder) -> {
            var mount = Mount.of(1, "account", 1, Codec.longs(), new Account(id));
            builder.storage(Storage.directory(data.resolve(String.valueOf(id)))).mount(mount);
            return mount;
        });
        cluster.get(1).propose(100L, WAIT).join();
        cluster.awaitConverged();
    }

    @AfterEach
    void close() {
        logger.detachAppender(appender);
        cluster.close();
    }

    private ReplicaComparison compare() {
        ReplicaComparison result = cluster.node(1).admin().compareReplicas(WAIT).join();
        cluster.awaitConverged();
        return result;
    }

    private long balanceOn(int node) {
        return cluster.get(node).read(account -> account.balance).join();
    }

    @Test
    void equalStateThatIsWrittenDifferentlyIsReportedAndKeepsServing() {
        startAndDeposit();

        for (int i = 0; i < 3; i++) {
            assertThat(compare().differingFrom(PeerId.of(1))).containsExactly(PeerId.of(3));
            assertThat(cluster.ids()).noneMatch(id -> cluster.get(id).isSuspended());
        }
        assertThat(balanceOn(3)).isEqualTo(100);
    }

    @Test
    void snapshotThatIsDeclaredAsTheDigestSuspendsTheNodeThatDiffers() {
        withDigest = true;
        startAndDeposit();

        compare();

        cluster.await("a suspension", WAIT, () -> cluster.get(3).isSuspended());
        assertThat(balanceOn(1)).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warningAfterARestoreNamesASnapshotThatDoesNotCopyItsState(boolean digest) {
        withDigest = digest;
        paddingNode = 0;
        startAndDeposit();
        cluster.node(3).admin().takeSnapshot(WAIT).join();
        cluster.restart(3);
        cluster.awaitReady(3);

        paddingNode = 3;
        compare();

        cluster.await(() -> lines.stream().anyMatch(line -> line.contains("replicas differ")));
        assertThat(lines)
                .filteredOn(line -> line.contains("replicas differ"))
                .allMatch(line -> line.contains("snapshot() copies its state"));
    }

    /** No majority could confirm a digest that only the upgraded node has. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatAnEarlierVersionSuspendedForItsSnapshotServesAfterItsStart(boolean addsDigest) throws IOException {
        startAndDeposit();
        cluster.stop(3);
        Path marker = Files.writeString(data.resolve("3/diverged"), "snapshot at 1:7, the nodes differ");

        withDigest = addsDigest;
        cluster.start(3);

        assertThat(cluster.get(3).isSuspended()).isFalse();
        cluster.awaitReady(3);
        assertThat(balanceOn(3)).isEqualTo(100);
        assertThat(marker).doesNotExist();
    }
}
