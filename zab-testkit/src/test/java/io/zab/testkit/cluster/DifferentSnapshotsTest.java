package io.zab.testkit.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which differences of the default digest suspend a node (rule C17). Node 4 is an observer. */
@Tag("integration")
@Timeout(300)
class DifferentSnapshotsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    /** How node 3 writes an equal state differently. */
    enum Form {
        ORDER,
        GZIP,
        ZLIB,
        SERIALIZED,
        CAPACITY_AFTER_RESTORE,
        NEW_RELEASE
    }

    private volatile Form form = Form.ORDER;
    private volatile boolean upgraded;
    private volatile int wrongNode;

    private final class Deposits implements TypedStateMachine<Long, Long> {
        private final int node;
        private final boolean newFormat = upgraded;
        private final List<Long> amounts = new ArrayList<>();
        private boolean restored;

        Deposits(int node) {
            this.node = node;
        }

        @Override
        public Long apply(Long amount, Transaction transaction) {
            amounts.add(node == wrongNode ? amount - 100 : amount);
            return amount;
        }

        @Override
        public Snapshot snapshot() {
            List<Long> copy = new ArrayList<>(amounts);
            if (node == 3) {
                Collections.reverse(copy);
            }
            boolean padded = newFormat || (restored && form == Form.CAPACITY_AFTER_RESTORE);
            return out -> {
                Codec.bytes().write(padded ? new byte[1] : encode(copy), out);
                out.writeInt(copy.size());
                for (long amount : copy) {
                    out.writeLong(amount);
                }
            };
        }

        private byte[] encode(List<Long> copy) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream out = switch (form) {
                case GZIP -> new GZIPOutputStream(bytes);
                case ZLIB -> new DeflaterOutputStream(bytes);
                case SERIALIZED -> new ObjectOutputStream(bytes);
                default -> bytes;
            }) {
                if (out instanceof ObjectOutputStream objects) {
                    // Equal strings are written once only if they are one object.
                    objects.writeObject(new String[] {"open", node == 3 ? new String("open".toCharArray()) : "open"});
                }
                for (long amount : copy) {
                    out.write(Long.toString(amount).getBytes(UTF_8));
                }
            }
            return bytes.toByteArray();
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            restored = true;
            Codec.bytes().read(in);
            amounts.clear();
            for (int left = in.readInt(); left > 0; left--) {
                amounts.add(in.readLong());
            }
        }
    }

    private final TestCluster<Mount<Long, Long, Deposits>> cluster = TestCluster.start(3, (id, builder) -> {
        var mount = Mount.of(1, "deposits", 1, Codec.longs(), new Deposits(id));
        builder.dynamicMembership().mount(mount);
        return mount;
    });

    @AfterEach
    void close() {
        cluster.close();
    }

    private void deposit(long... amounts) {
        for (long amount : amounts) {
            cluster.get(1).propose(amount, WAIT).join();
        }
        cluster.awaitConverged();
    }

    private ReplicaComparison compare() {
        ReplicaComparison result = cluster.node(1).admin().compareReplicas(WAIT).join();
        cluster.awaitConverged();
        return result;
    }

    private List<Integer> suspended() {
        return cluster.ids().stream()
                .filter(id -> cluster.get(id).isSuspended())
                .toList();
    }

    private void restartFromSnapshot(int node) {
        cluster.node(node).admin().takeSnapshot(WAIT).join();
        cluster.restart(node);
    }

    @ParameterizedTest
    @EnumSource
    void equalStateThatIsWrittenDifferentlyKeepsServing(Form chosen) {
        form = chosen;
        deposit(1_234, 567_890, 31_415_926);
        upgraded = form == Form.NEW_RELEASE;
        if (upgraded) {
            cluster.restart(3);
        } else if (form == Form.CAPACITY_AFTER_RESTORE) {
            restartFromSnapshot(3);
        }
        cluster.awaitReady(3);

        for (int i = 0; i < 3; i++) {
            assertThat(compare().differingFrom(PeerId.of(1))).containsExactly(PeerId.of(3));
            assertThat(suspended()).isEmpty();
        }
    }

    @Test
    void wrongVoterIsSuspendedThroughARestartUntilItsRepair() {
        wrongNode = 2;
        deposit(10_000, 20_000);

        compare();

        cluster.await("a suspension", WAIT, () -> suspended().equals(List.of(2)));
        assertThatThrownBy(cluster.get(2).read(deposits -> deposits.amounts.get(0))::join)
                .hasCauseInstanceOf(NotAppliedException.class);
        restartFromSnapshot(2);
        cluster.await(() -> compare().checked().size() == 3);
        assertThat(suspended()).containsExactly(2);

        cluster.node(1).admin().repair(PeerId.of(2), PeerId.of(1), WAIT).join();
        assertThat(cluster.get(2).read(deposits -> deposits.amounts.get(0)).join())
                .isEqualTo(10_000);
    }

    @Test
    void suspendedVoterServesAgainOnceACorrectReleaseHasReplayedItsLog() {
        wrongNode = 2;
        deposit(10_000);
        compare();
        cluster.await("a suspension", WAIT, () -> suspended().equals(List.of(2)));

        wrongNode = 0;
        cluster.restart(2);

        cluster.awaitReady(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void restoredNodeIsSuspendedIfItGoesWrongAfterAMatch(int node) {
        cluster.awaitReady(cluster.addObserver());
        deposit(10_000);
        restartFromSnapshot(node);
        cluster.awaitReady(node);
        compare();

        wrongNode = node;
        deposit(20_000);
        compare();

        cluster.await("a suspension", WAIT, () -> suspended().equals(List.of(node)));
    }
}
