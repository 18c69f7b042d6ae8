package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Feeds one log to the policies of several nodes, and compares the positions of their snapshots. */
class SnapshotTurnsTest {
    private static final int EVERY = 100_000;

    private final Random random = new Random(1);
    private final TreeSet<PeerId> voters = new TreeSet<>();
    private final List<Node> nodes = new ArrayList<>();
    private long stateBytes;
    private int payloadBytes;
    private Zxid last = Zxid.of(1, 0);
    private long records;

    private final class Node {
        final SnapshotPolicy policy;
        final SnapshotPolicy withoutTurns = policy(null);
        final List<Long> positions = new ArrayList<>();

        Node(PeerId id) {
            policy = policy(new SnapshotTurns(id, () -> voters));
            snapshot();
        }

        void snapshot() {
            for (SnapshotPolicy each : List.of(policy, withoutTurns)) {
                each.onSnapshot(0);
                each.onStored(stateBytes, 0, 0);
            }
        }

        void apply(Batch batch) {
            policy.onApplied(batch, 0, 0);
            withoutTurns.onApplied(batch, 0, 0);
            if (policy.hasIntervalPassed()) {
                positions.add(records);
                snapshot();
            } else if (withoutTurns.hasIntervalPassed()) {
                throw new AssertionError("The turns have lengthened an interval at " + last);
            }
        }
    }

    private static SnapshotPolicy policy(SnapshotTurns turns) {
        return new SnapshotPolicy(EVERY, 256 << 20, () -> Long.MAX_VALUE, () -> false, turns);
    }

    private void start(String ids) {
        Stream.of(ids.split(" ", -1)).forEach(id -> voters.add(PeerId.of(Integer.parseInt(id))));
        voters.forEach(id -> nodes.add(new Node(id)));
    }

    private Batch nextBatch() {
        var builder = new BatchBuilder(last, last.plus(1), 0, 0);
        for (int i = random.nextInt(100); i >= 0; i--) {
            builder.add(RecordKind.TRANSACTION, ByteBuffer.allocate(payloadBytes));
        }
        Batch batch = builder.build();
        last = batch.last();
        records += batch.count();
        return batch;
    }

    private void write(long count) {
        for (long end = records + count; records < end; ) {
            Batch batch = nextBatch();
            nodes.forEach(node -> node.apply(batch));
        }
    }

    /** Returns the fewest records within which so many voters begin a snapshot that every quorum has one of them. */
    private long leastGap(long after) {
        int spare = (voters.size() - 1) / 2;
        List<Long> all = nodes.stream()
                .flatMap(node -> node.positions.stream())
                .filter(position -> position > after)
                .sorted()
                .toList();
        assertThat(all).hasSizeGreaterThan(voters.size());
        long gap = Long.MAX_VALUE;
        for (int i = spare; i < all.size(); i++) {
            gap = Math.min(gap, all.get(i) - all.get(i - spare));
        }
        return gap;
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 2 3", "10 20 30", "1 2 3 4 5", "3 6 9 12 15 18 21"})
    void votersBeginApartAndThenSpreadOverTheInterval(String ids) {
        start(ids);
        write(6 * EVERY);

        assertThat(leastGap(0)).isGreaterThan(8_000);
        assertThat(leastGap(3 * EVERY)).isGreaterThan(24_000);
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.positions).hasSizeBetween(6, 7);
            assertThat(node.positions.get(0)).isGreaterThan(2 * EVERY / 3);
        });
    }

    @Test
    void votersTakeTheTurnsOfTheJavadocsExample() {
        start("1 2 3");
        write(330_000);

        // A snapshot follows the batch that holds its turn.
        assertThat(nodes)
                .map(node -> node.positions.stream().map(at -> at - at % 8_192).toList())
                .startsWith(List.of(98_304L, 196_608L, 294_912L), List.of(81_920L, 155_648L, 229_376L, 327_680L));
        assertThat(nodes.get(2).positions.get(0)).isBetween(90_112L, 90_212L);
    }

    @Test
    void twoOfFourVotersShareTheirTurnsButStillSeparate() {
        start("1 2 3 4");
        write(8 * EVERY);

        assertThat(leastGap(3 * EVERY)).isGreaterThan(8_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 2 3", "1 2 3 4 5"})
    void votersStayApartAfterRequestedSnapshotsAndRestarts(String ids) {
        start(ids);
        for (int i = 0; i < 10; i++) {
            write(random.nextInt(2 * EVERY));
            (i % 2 == 0 ? nodes : List.of(nodes.get(i % nodes.size()))).forEach(Node::snapshot);
        }

        assertThat(leastGap(0)).isGreaterThan(8_000);
    }

    @Test
    void votersSeparateAgainInANewEpoch() {
        start("1 2 3");
        for (int epoch = 2; epoch < 10; epoch++) {
            last = Zxid.of(epoch, 0);
            long began = records;
            write(2 * EVERY + random.nextInt(EVERY));

            assertThat(leastGap(began + EVERY / 4)).isGreaterThan(8_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"17, 40", "20, 40", "23, 40", "25, 40", "40, 100"})
    void votersStayApartIfTheLogsSizeEndsTheInterval(long stateMebibytes, int payload) {
        stateBytes = stateMebibytes << 20;
        payloadBytes = payload;
        start("1 2 3");
        while (nodes.get(0).positions.size() < 5) {
            write(1);
        }

        assertThat(leastGap(0)).isGreaterThan(records / 5 / 24);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1 2, 2", "1 2 3, 4"})
    void observersAndFewerThanThreeVotersKeepTheWholeInterval(String ids, int id) {
        start(ids);
        Node node = new Node(PeerId.of(id));
        nodes.add(node);
        write(EVERY);

        assertThat(node.positions).containsExactly(records);
    }

    @Test
    void snapshotStaysDueIfItCannotStartAtItsTurn() {
        start("1 2 3");
        SnapshotPolicy policy = nodes.get(1).policy;
        while (!policy.hasIntervalPassed()) {
            policy.onApplied(nextBatch(), 0, 0);
        }
        policy.onApplied(nextBatch(), 0, 0);

        assertThat(records).isLessThan(EVERY);
        assertThat(policy.hasIntervalPassed()).isTrue();
    }
}
