package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Waits;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes in real directories, each with a {@link Tally} on disk and a counter on the heap that receives the same commands. */
final class TallyCluster implements AutoCloseable {
    static final Duration WAIT = Duration.ofSeconds(30);

    record Add(int amount) {}

    /** A plain state machine. */
    static class Sum implements TypedStateMachine<Add, Long> {
        long total;

        @Override
        public Long apply(Add command, Transaction transaction) {
            total += command.amount;
            return total;
        }

        @Override
        public Snapshot snapshot() {
            long value = total;
            return out -> out.writeLong(value);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }

    final InMemoryNetwork network = new InMemoryNetwork();
    final Map<Integer, ZabNode> nodes = new TreeMap<>();
    final Map<Integer, Tally> tallies = new TreeMap<>();
    private final Map<Integer, Mount<Add, Long, Sum>> sums = new TreeMap<>();
    private final List<Tally> all = new ArrayList<>();
    private final Path root;
    private final int size;

    /** The number of acknowledged commands of each state machine. */
    long total;

    TallyCluster(Path root, int size) {
        this.root = root;
        this.size = size;
    }

    static Mount<Add, Long, Sum> sum() {
        return Mount.of(1, "sum", 1, Codec.records(Add.class), new Sum());
    }

    Path directory(int id) {
        return root.resolve("node" + id);
    }

    ZabNodeBuilder builder(int id) {
        return ZabNode.builder()
                .id(id)
                .peers(IntStream.rangeClosed(1, size)
                        .mapToObj(each -> each + "=node" + each + ":1")
                        .collect(Collectors.joining(",")))
                .transport(network.transport(id))
                .dynamicMembership()
                .segmentBytes(64 << 10);
    }

    void startAll(Consumer<Tally> setup) {
        for (int id = 1; id <= size; id++) {
            Tally tally = new Tally();
            setup.accept(tally);
            start(id, tally, _ -> {});
        }
        nodes.keySet().forEach(this::awaitReady);
    }

    Tally start(int id) {
        return start(id, new Tally(), _ -> {});
    }

    Tally start(int id, Tally tally, Consumer<ZabNodeBuilder> change) {
        all.add(tally);
        tallies.put(id, tally);
        start(id, builder(id).dataDir(directory(id)).stateMachine(tally), change);
        return tally;
    }

    void start(int id, ZabNodeBuilder builder, Consumer<ZabNodeBuilder> change) {
        sums.put(id, sum());
        change.accept(builder.mount(sums.get(id)));
        nodes.put(id, builder.start());
    }

    void stop(int id) {
        nodes.remove(id).close();
    }

    /** Stops a node and drops what its database has not synced. */
    void crash(int id) {
        tallies.get(id).onSync = () -> {
            throw new IOException("the power failed");
        };
        stop(id);
    }

    void awaitReady(int id) {
        await("node " + id + " is ready", () -> nodes.get(id).status().ready());
    }

    int leader() {
        await("a leader", () -> nodes.keySet().stream().anyMatch(this::leads));
        return nodes.keySet().stream().filter(this::leads).findFirst().orElseGet(this::leader);
    }

    private boolean leads(int id) {
        return nodes.get(id).status().role() == Role.LEADING
                && nodes.get(id).status().ready();
    }

    int follower() {
        int leader = leader();
        return nodes.keySet().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    void write(int commands) {
        int leader = leader();
        List<CompletableFuture<?>> futures = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            futures.add(nodes.get(leader).propose(new byte[20], WAIT));
            futures.add(sums.get(leader).propose(new Add(1), WAIT));
        }
        futures.forEach(CompletableFuture::join);
        total += commands;
    }

    /** Requests a snapshot through each node. Every node serves every request, so this waits until all have served the last. */
    void checkpoint() {
        Zxid last = Zxid.NONE;
        for (ZabNode node : nodes.values()) {
            last = node.admin().takeSnapshot(WAIT).join();
        }
        if (nodes.size() > 1) {
            for (int id : nodes.keySet()) {
                awaitSnapshot(id, last);
            }
        }
    }

    private void awaitSnapshot(int id, Zxid position) {
        String least = HexFormat.of().toHexDigits(position.value());
        await(
                "node " + id + " has a snapshot at " + position,
                () -> list(directory(id).resolve("snapshots")).stream()
                        .map(file -> file.getFileName().toString())
                        .anyMatch(name -> name.endsWith(".snap") && name.compareTo(least) > 0));
    }

    /** Writes until no running node has the log that a stopped one needs. */
    void purgeLog() {
        for (int round = 0; round < 4; round++) {
            write(50);
            checkpoint();
        }
    }

    /** Checks that one read sees each command once in both state machines. */
    void assertComplete(int id) {
        awaitReady(id);
        Tally tally = tallies.get(id);
        assertThat(sums.get(id)
                        .read(sum -> List.of(sum.total, tally.committedTotal()), WAIT)
                        .join())
                .containsExactly(total, total);
    }

    List<Path> databases(int id) {
        return list(directory(id).resolve("state")).stream()
                .filter(Files::isDirectory)
                .toList();
    }

    static List<Path> list(Path folder) {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void await(String what, BooleanSupplier condition) {
        Waits.until(
                WAIT,
                () -> what + ": " + nodes.values().stream().map(ZabNode::status).toList(),
                condition::getAsBoolean);
    }

    @Override
    public void close() {
        nodes.values().forEach(ZabNode::close);
        nodes.clear();
        assertThat(all).allSatisfy(tally -> {
            assertThat(tally.violations).isEmpty();
            assertThat(tally.open).isFalse();
        });
    }
}
