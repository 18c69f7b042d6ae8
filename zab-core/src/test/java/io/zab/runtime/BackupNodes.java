package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Waits;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.runtime.backup.BackupRestore;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Starts nodes with a journal and a mount on real directories, for the tests of backups. */
final class BackupNodes implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(40);
    static final String ONE = "1=a:1";
    static final String THREE = "1=a:1,2=b:1,3=c:1";

    /** Just before an interval of the token rule begins, so that a restore hardly waits. */
    static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z").minusMillis(1);

    /** Long enough that a slow fsync does not end a leader's term, which would fail a voter change. */
    private static final Timeouts TIMEOUTS =
            new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(5), Duration.ofSeconds(5));

    final InMemoryNetwork network = new InMemoryNetwork();
    private final Path root;
    private final List<ZabNode> started = new ArrayList<>();
    private int copies;

    static final class Sum implements TypedStateMachine<Long, Long> {
        long total;

        @Override
        public Long apply(Long amount, Transaction transaction) {
            total += amount;
            return total;
        }

        @Override
        public Snapshot snapshot() {
            long view = total;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }

    record State(List<Journal.Line> lines, long sum) {}

    record Running(ZabNode node, Journal journal, Mount<Long, Long, Sum> sum) {
        /** Writes to both state machines, and returns the zxid of the later write. */
        Zxid write(String text) {
            sum.propose((long) text.length()).join();
            return node.propose(bytes(text)).join().zxid();
        }

        State state() {
            return sum.read(machine -> new State(journal.lines(), machine.total))
                    .join();
        }

        /** Waits until this node's own disk holds a write. A commit needs only the disks of a majority. */
        void awaitDurable(Zxid zxid) {
            await(zxid + " to be durable", () -> !node.status().durableZxid().isBefore(zxid));
        }

        Zxid backUp(Path file) {
            return node.admin().backup(file, LONG).join();
        }
    }

    BackupNodes(Path root) {
        this.root = root;
    }

    static Mount<Long, Long, Sum> sum() {
        return Mount.of(1, "sum", 1, Codec.longs(), new Sum());
    }

    static void await(String what, BooleanSupplier condition) {
        Waits.until(LONG, () -> what, condition::getAsBoolean);
    }

    Running start(String directory, int id, String peers) {
        return start(directory, id, peers, new Journal(), _ -> {});
    }

    Running start(String directory, int id, String peers, Journal journal, Consumer<ZabNodeBuilder> change) {
        Mount<Long, Long, Sum> sum = sum();
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(peers)
                .dynamicMembership()
                .dataDir(root.resolve(directory))
                .segmentBytes(64 << 10)
                .diskReserve(0)
                .timeouts(TIMEOUTS)
                .proposeTimeout(LONG)
                .transport(network.transport(id))
                .stateMachine(journal)
                .mount(sum);
        change.accept(builder);
        ZabNode node = builder.start();
        started.add(node);
        return new Running(node, journal, sum);
    }

    long restore(Path file, String directory, Instant now, long epochAbove) {
        return BackupRestore.restore(
                file, root.resolve(directory), "default", PeerId.of(1), Backups.verify(file), epochAbove, now);
    }

    /** Restores a backup on another network, and returns the state that a node then has. */
    State stateOf(Path file) {
        String directory = "copy-" + ++copies;
        restore(file, directory, NOW, 0);
        try (BackupNodes other = new BackupNodes(root)) {
            return other.start(directory, 1, ONE).state();
        }
    }

    /** Returns the name, modification time and content hash of everything in a directory. */
    static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                contents.put(
                        directory.relativize(file).toString(),
                        Files.isDirectory(file)
                                ? "directory"
                                : Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    @Override
    public void close() {
        started.forEach(ZabNode::close);
    }
}
