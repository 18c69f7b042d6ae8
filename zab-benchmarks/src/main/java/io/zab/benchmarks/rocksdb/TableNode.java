package io.zab.benchmarks.rocksdb;

import com.google.gson.Gson;
import io.zab.Codec;
import io.zab.MetricsListener;
import io.zab.Mount;
import io.zab.Reason;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The JVM of one node. It replies with its {@link Start}, and then once to each request of its parent. */
public final class TableNode implements MetricsListener {
    /** An empty node is ready only after a full copy. */
    static final Duration READY_LIMIT = Duration.ofMinutes(10);

    static final Path IO_COUNTERS = Path.of("/proc/self/io");
    private static final int GENERATED_ROWS = 256;
    private static final int GENERATING_IN_FLIGHT = 8;

    /** The cost of a start, from the call of {@code Zab.start} until the node is ready and has applied all writes. */
    record Start(double seconds, long readBytes, long writtenBytes) {}

    /** The table after all acknowledged writes, and what this process has done since its start. */
    record Status(
            long rows,
            long checksum,
            boolean leader,
            long epoch,
            boolean holdsLock,
            long elections,
            long checkpoints,
            long exports,
            long exportedBytes) {}

    /** The state machine: a {@link PlainTable}, an {@link OnDiskTable} or a {@link FileTable}. */
    enum Kind {
        PLAIN,
        ROWS,
        FILES
    }

    /** A query, and the lone writes beside it. */
    record Query(double seconds, int scans, long writes, double slowestWriteSeconds) {}

    private final Table table;
    private final @Nullable Mount<byte[], byte[], FileTable> mount;
    private final Zab zab;
    private final ZabNode node;
    private final AtomicLong elections = new AtomicLong();
    private final AtomicLong checkpoints = new AtomicLong();
    private @Nullable Hold hold;

    private TableNode(Table table, Properties settings) {
        this.table = table;
        mount = table instanceof FileTable files ? Mount.of(1, "table", 1, Codec.bytes(), files) : null;
        zab = Zab.start(settings, builder -> {
            if (mount == null) {
                builder.stateMachine(table);
            } else {
                builder.mount(mount);
            }
            if (table instanceof PlainTable) {
                builder.snapshotEvery(Long.MAX_VALUE, Long.MAX_VALUE);
            }
        });
        node = zab.node();
    }

    /** Takes the node's id, its data directory, the peers, and the {@link Kind}. */
    public static void main(String[] arguments) {
        try {
            run(arguments[0], arguments[1], arguments[2], Kind.valueOf(arguments[3]));
        } catch (Throwable t) {
            t.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(String id, String directory, String peers, Kind kind) throws Exception {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
        ChildJvm.listenToParent(requests::add);
        Properties settings = new Properties();
        settings.setProperty("zab.id", id);
        settings.setProperty("zab.data-dir", directory);
        settings.setProperty("zab.peers", peers);
        settings.setProperty("zab.tls.enabled", "false");
        Table table = switch (kind) {
            case PLAIN -> new PlainTable(Path.of(directory + "-database"));
            case ROWS -> new OnDiskTable();
            case FILES -> new FileTable();
        };

        long read = ioCounter("rchar");
        long written = ioCounter("wchar");
        long began = System.nanoTime();
        TableNode host = new TableNode(table, settings);
        host.node.addMetricsListener(host);
        host.node.awaitReady(READY_LIMIT);
        Waits.get(host.node.readBarrier());
        Start start = new Start(secondsSince(began), ioCounter("rchar") - read, ioCounter("wchar") - written);

        Gson json = new Gson();
        ChildJvm.reply(json.toJson(start));
        while (true) {
            ChildJvm.reply(json.toJson(host.answer(List.of(requests.take().split(" ", -1)))));
        }
    }

    private Object answer(List<String> request) throws Exception {
        return switch (request.get(0)) {
            case "write" -> write(Integer.parseInt(request.get(1)), Integer.parseInt(request.get(2)));
            case "generate" -> generate(Long.parseLong(request.get(1)));
            case "query" -> query(Duration.parse(request.get(1)));
            case "status" -> status();
            case "checkpoint" ->
                Waits.get(node.admin().takeSnapshot(Waits.LIMIT)).toString();
            case "lock" -> {
                if (hold == null || !hold.isValid()) {
                    hold = Waits.get(zab.lock("lock-" + node.status().id()).acquire());
                }
                yield hold.token();
            }
            case "close" -> {
                zab.close();
                yield "closed";
            }
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }

    /** Proposes each row, and returns the seconds until all are applied. */
    private double write(int rows, int inFlight) throws Exception {
        byte[] row = new byte[Table.ROW_BYTES];
        new SplittableRandom().nextBytes(row);
        long began = System.nanoTime();
        propose(row, rows, inFlight);
        return secondsSince(began);
    }

    private Query query(Duration atLeast) throws Exception {
        long began = System.nanoTime();
        Future<Integer> scans = Objects.requireNonNull(mount).query(files -> files.scan(atLeast), READY_LIMIT);
        long writes = 0;
        double slowest = 0;
        for (; !scans.isDone(); writes++) {
            slowest = Math.max(slowest, write(1, 1));
        }
        return new Query(secondsSince(began), Waits.get(scans), writes, slowest);
    }

    private double generate(long rows) throws Exception {
        long began = System.nanoTime();
        propose(Table.generate(GENERATED_ROWS), rows / GENERATED_ROWS, GENERATING_IN_FLIGHT);
        propose(Table.generate((int) (rows % GENERATED_ROWS)), 1, 1);
        return secondsSince(began);
    }

    private void propose(byte[] command, long times, int inFlight) throws Exception {
        Queue<Future<?>> pending = new ArrayDeque<>();
        for (long i = 0; i < times; i++) {
            if (pending.size() == inFlight) {
                Waits.get(pending.remove());
            }
            pending.add(mount == null ? node.propose(command, Waits.LIMIT) : mount.propose(command, Waits.LIMIT));
        }
        for (Future<?> proposal : pending) {
            Waits.get(proposal);
        }
    }

    private Status status() throws Exception {
        node.awaitReady(Waits.LIMIT);
        Waits.get(node.readBarrier(Waits.LIMIT));
        long[] totals = Waits.get(node.readLocal(() -> new long[] {table.rows, table.checksum}));
        return new Status(
                totals[0],
                totals[1],
                node.status().role() == Role.LEADING,
                node.status().epoch(),
                hold != null && hold.isValid(),
                elections.get(),
                checkpoints.get(),
                table.exports.get(),
                table.exportedBytes.get());
    }

    @Override
    public void onElection(Reason reason) {
        if (reason != Reason.STARTUP) {
            elections.incrementAndGet();
        }
    }

    @Override
    public void onSnapshot(long nanos, @Nullable Throwable failure) {
        checkpoints.incrementAndGet();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static long ioCounter(String name) throws IOException {
        Properties counters = new Properties();
        try (var lines = Files.newBufferedReader(IO_COUNTERS)) {
            counters.load(lines);
        }
        return Long.parseLong(counters.getProperty(name));
    }
}
