package io.zab.benchmarks.rocksdb;

import com.google.gson.Gson;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.rocksdb.TableNode.Start;
import io.zab.benchmarks.rocksdb.TableNode.Status;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.ToLongFunction;

/** Three {@link TableNode} processes. It counts the acknowledged rows, and checks them against every node. */
final class TableCluster implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Gson JSON = new Gson();

    private final Path root;
    private final TableNode.Kind kind;
    private final String peers = ZabMember.freePeers();
    private final Map<Integer, ChildJvm> nodes = new HashMap<>();
    /** The last status of each process that has ended. */
    private final List<Status> ended = new ArrayList<>();

    private long rows;

    TableCluster(Path root, TableNode.Kind kind) throws IOException {
        this.root = Files.createDirectory(root);
        this.kind = kind;
    }

    void startAll() throws Exception {
        List<Future<Start>> starts = new ArrayList<>();
        for (int id : IDS) {
            starts.add(start(id));
        }
        for (Future<Start> start : starts) {
            start.get();
        }
    }

    /** Starts a node. The future ends within {@link TableNode#READY_LIMIT}. */
    Future<Start> start(int id) throws IOException {
        // A killed JVM leaves RocksDB's native library in its temporary directory.
        ChildJvm node = new ChildJvm(
                List.of("-Xmx256m", "-Djava.io.tmpdir=" + root),
                TableNode.class,
                List.of(String.valueOf(id), directory(id).toString(), peers, kind.name()));
        nodes.put(id, node);
        return Waits.inThread("start", () -> JSON.fromJson(node.receive(TableNode.READY_LIMIT), Start.class));
    }

    /** Ends a node with SIGKILL, after {@code close} if the stop is clean. */
    void stop(int id, boolean clean) throws Exception {
        ended.add(status(id));
        if (clean) {
            ask(id, "close", String.class);
        }
        Objects.requireNonNull(nodes.remove(id)).close();
    }

    Path directory(int id) {
        return root.resolve("zab-" + id);
    }

    /** Returns the seconds that these writes took. */
    double write(int id, int count, int inFlight) throws Exception {
        rows += count;
        return ask(id, "write " + count + " " + inFlight, Double.class);
    }

    TableNode.Query query(int id, Duration atLeast) throws Exception {
        TableNode.Query query = ask(id, "query " + atLeast, TableNode.Query.class);
        rows += query.writes();
        return query;
    }

    void growTo(long target) throws Exception {
        ask(leader(), "generate " + (target - rows), Double.class);
        rows = target;
        check();
    }

    void checkpoint() throws Exception {
        write(leader(), 1, 1);
        for (int id : IDS) {
            ask(id, "checkpoint", String.class);
        }
    }

    void lock(int id) throws Exception {
        ask(id, "lock", Long.class);
    }

    Status status(int id) throws Exception {
        return ask(id, "status", Status.class);
    }

    int leader() throws Exception {
        for (int id : IDS) {
            if (status(id).leader()) {
                return id;
            }
        }
        throw new IllegalStateException("No node is the leader");
    }

    int follower() throws Exception {
        return leader() % IDS.size() + 1;
    }

    /** Returns the sum of a counter over all processes, also those that have ended. */
    long total(ToLongFunction<Status> counter) throws Exception {
        long sum = ended.stream().mapToLong(counter).sum();
        for (int id : nodes.keySet()) {
            sum += counter.applyAsLong(status(id));
        }
        return sum;
    }

    /** Waits until all nodes have applied every write, and fails unless each did so exactly once. */
    void check() throws Exception {
        long checksum = status(1).checksum();
        for (int id : IDS) {
            Status status = status(id);
            if (status.rows() != rows || status.checksum() != checksum) {
                throw new IllegalStateException("Node " + id + " should have " + rows + " rows with checksum "
                        + checksum + ", but has " + status);
            }
        }
    }

    private <T> T ask(int id, String request, Class<T> type) throws Exception {
        ChildJvm node = Objects.requireNonNull(nodes.get(id));
        node.send(request);
        return JSON.fromJson(node.receive(TableNode.READY_LIMIT), type);
    }

    @Override
    public void close() {
        nodes.values().forEach(ChildJvm::close);
    }
}
