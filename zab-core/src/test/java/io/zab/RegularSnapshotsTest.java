package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the positions of whole nodes' regular snapshots from their data directories. */
@Tag("long")
@Timeout(600)
class RegularSnapshotsTest {
    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final Pattern POSITION = Pattern.compile("[0-9a-f]{16}");

    private record Taken(int node, long counter) {}

    @TempDir
    Path root;

    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<Mount<Long, Long, Sum>> sums = new ArrayList<>();
    private final Set<Taken> taken = new HashSet<>();

    @AfterEach
    void closeNodes() {
        nodes.forEach(ZabNode::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10 20 30", "1 2 3 4 5"})
    void votersTakeTurnsAndStillCompareAndSalvageToOneState(String ids) throws Exception {
        start(ids, builder -> builder);
        write(430_000);
        Zxid requested = nodes.get(0).admin().takeSnapshot(DEADLINE).get();
        write(430_000);

        List<Long> regular = taken.stream()
                .map(Taken::counter)
                .filter(counter -> Math.abs(counter - requested.counter()) > 1000)
                .sorted()
                .toList();
        System.out.println("Voters " + ids + " took their regular snapshots at " + regular);
        assertThat(regular).hasSizeGreaterThan(20);
        int spare = nodes.size() / 2;
        int together = 0;
        for (int i = spare; i < regular.size(); i++) {
            together += regular.get(i) - regular.get(i - spare) < 4000 ? 1 : 0;
        }
        // An automatic comparison can postpone a snapshot until the next voter's turn.
        assertThat(together).as("%s", regular).isLessThan(regular.size() / 5);

        ReplicaComparison comparison =
                nodes.get(0).admin().compareReplicas(DEADLINE).get();
        assertThat(comparison.checked()).hasSameSizeAs(nodes);
        assertThat(comparison.differences()).isEmpty();
        closeNodes();
        for (int node = 0; node < nodes.size(); node++) {
            Sum sum = new Sum();
            Backups.salvage(directory(node), null, List.of(mount(sum)), root.resolve(node + ".backup"));
            assertThat(sum.total).isEqualTo(860_000);
        }
    }

    @Test
    void explicitIntervalIsNotShortened() throws Exception {
        start("1 2 3", builder -> builder.snapshotEvery(100_000, 256 << 20));
        while (taken.size() < 3) {
            write(1);
        }

        // The epoch and each start count as 1,000 transactions.
        assertThat(taken).allMatch(snapshot -> snapshot.counter >= 95_000);
    }

    private void start(String ids, UnaryOperator<ZabNodeBuilder> settings) throws Exception {
        var network = new InMemoryNetwork();
        List<Integer> voters =
                Stream.of(ids.split(" ", -1)).map(Integer::valueOf).toList();
        String peers = voters.stream().map(id -> id + "=node" + id + ":1").collect(Collectors.joining(","));
        for (int id : voters) {
            sums.add(mount(new Sum()));
            nodes.add(settings.apply(ZabNode.builder())
                    .id(id)
                    .peers(peers)
                    .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofSeconds(9)))
                    .dataDir(directory(nodes.size()))
                    .transport(network.transport(id))
                    .mount(sums.get(nodes.size()))
                    .start());
        }
        for (ZabNode node : nodes) {
            node.awaitReady(DEADLINE);
        }
    }

    private void write(int atLeast) throws Exception {
        for (int written = 0; written < atLeast; written += 500) {
            CompletableFuture.allOf(Stream.generate(() -> sums.get(0).propose(1L))
                            .limit(500)
                            .toArray(CompletableFuture<?>[]::new))
                    .get();
            for (int node = 0; node < nodes.size(); node++) {
                findSnapshots(node);
            }
        }
    }

    private void findSnapshots(int node) throws IOException {
        try (var files = Files.newDirectoryStream(directory(node).resolve("snapshots"))) {
            for (Path file : files) {
                Matcher name = POSITION.matcher(file.getFileName().toString());
                if (name.find()) {
                    taken.add(new Taken(node, new Zxid(Long.parseLong(name.group(), 16)).counter()));
                }
            }
        }
    }

    private Path directory(int node) {
        return root.resolve("node-" + node);
    }

    private static Mount<Long, Long, Sum> mount(Sum sum) {
        return Mount.of(1, "sum", 1, Codec.longs(), sum);
    }

    private static final class Sum implements TypedStateMachine<Long, Long> {
        private long total;

        @Override
        public Long apply(Long added, Transaction transaction) {
            total += added;
            return total;
        }

        @Override
        public Snapshot snapshot() {
            long copy = total;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }
}
