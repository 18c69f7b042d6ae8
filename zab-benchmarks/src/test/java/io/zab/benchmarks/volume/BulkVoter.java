package io.zab.benchmarks.volume;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.voter.PayloadCounter;
import io.zab.benchmarks.voter.SnapshotTimes;
import io.zab.recipes.Coordination;
import io.zab.transport.netty.NettyTransport;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** The JVM of one voter of {@link BulkWorkTest}. It replies once it has caught up, and then after each step. */
public final class BulkVoter {
    /** The factor by which the timeouts exceed their defaults. */
    static final int SLOW_MOTION = 3;

    static final int SNAPSHOT_MIB = 32;
    static final int SCATTERED_PAGES = 2_700;
    static final Duration LIMIT = Duration.ofMinutes(3);

    enum State {
        HEAP,
        SQLITE
    }

    enum Step {
        LEADS,
        BEGIN_WATCH,
        END_WATCH,
        IMPORT,
        PASS_SNAPSHOT_INTERVAL,
        AWAIT_SNAPSHOT,
        FILL,
        CHECKPOINT,
        OPEN_VIEW,
        SCATTER,
        SCAN_VIEW,
        COMPARE,
        BACK_UP
    }

    private final Mount<byte[], Long, PayloadCounter> heap = PayloadCounter.mount();
    private final Mount<Long, Integer, PagedRows> rows = Mount.of(1, "rows", 1, Codec.longs(), new PagedRows());
    private final Coordination recipes = Coordination.create();
    private final SnapshotTimes snapshots = new SnapshotTimes();
    private final State state;
    private final Path data;
    private final Path backup;
    private final ZabNode node;
    private Bystander bystander;
    private Snapshot view;

    private BulkVoter(int id, String peers, State state, Path data, Path backup) {
        this.state = state;
        this.data = data;
        this.backup = backup;
        Timeouts defaults = Timeouts.defaults();
        node = ZabNode.builder()
                .cluster("bulk")
                .id(id)
                .peers(peers)
                .dataDir(data)
                .transport(NettyTransport.plaintext())
                .timeouts(new Timeouts(
                        defaults.heartbeat().multipliedBy(SLOW_MOTION),
                        defaults.followerTimeout().multipliedBy(SLOW_MOTION),
                        defaults.leaderTimeout().multipliedBy(SLOW_MOTION)))
                .proposeTimeout(Duration.ofSeconds(10).multipliedBy(SLOW_MOTION))
                .mount(state == State.HEAP ? heap : rows)
                .mount(recipes.mount())
                .start();
        node.addMetricsListener(snapshots);
    }

    /** Takes the id, the peers, the kind of state, the data directory and the backup's file. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
        ChildJvm.listenToParent(requests::add);
        try {
            BulkVoter voter = new BulkVoter(
                    Integer.parseInt(arguments[0]),
                    arguments[1],
                    State.valueOf(arguments[2]),
                    Path.of(arguments[3]),
                    Path.of(arguments[4]));
            voter.node.awaitReady(LIMIT);
            ChildJvm.reply(voter.node.readBarrier(LIMIT).get().toString());
            while (true) {
                ChildJvm.reply(voter.perform(Step.valueOf(requests.take())).toString());
            }
        } catch (Throwable e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private Object perform(Step step) throws Exception {
        return switch (step) {
            case LEADS -> node.status().role() == Role.LEADING;
            case BEGIN_WATCH -> {
                bystander = new Bystander(node, recipes, this::writeOnce);
                yield true;
            }
            case END_WATCH -> bystander.finish();
            case IMPORT -> writeAll(384, 128, _ -> heap.propose(new byte[256 << 10]));
            case PASS_SNAPSHOT_INTERVAL -> {
                Waits.get(heap.propose(PayloadCounter.resize(SNAPSHOT_MIB)));
                yield writeAll(100_000, 2_000, _ -> heap.propose(new byte[8]));
            }
            case AWAIT_SNAPSHOT ->
                Waits.untilPresent(
                        "a regular snapshot is written",
                        () -> snapshots.finished().stream().findAny());
            // A node estimates its backlog from the first, cold commands, and would reject these with the usual
            // deadline.
            case FILL -> writeAll(PagedRows.ROWS, 64, id -> rows.propose(id, LIMIT));
            case CHECKPOINT -> {
                Waits.get(node.readBarrier(LIMIT));
                yield node.admin().takeSnapshot(LIMIT).get();
            }
            case OPEN_VIEW -> {
                view = Waits.get(rows.read(PagedRows::replicaContents));
                yield true;
            }
            case SCATTER -> writeAll(SCATTERED_PAGES, 32, i -> rows.propose(i * PagedRows.ROWS / SCATTERED_PAGES));
            case SCAN_VIEW -> {
                Path wal = findWal();
                bystander.awaitWrites();
                view.writeTo(new DataOutputStream(OutputStream.nullOutputStream()));
                Waits.until("the pages that the view held back have left the WAL", () -> Files.size(wal) <= 8 << 20);
                yield true;
            }
            case COMPARE -> {
                ReplicaComparison comparison =
                        node.admin().compareReplicas(LIMIT).get();
                yield comparison.differences().isEmpty() ? comparison.checked().size() + " agree" : comparison;
            }
            case BACK_UP -> node.admin().backup(backup, LIMIT).get();
        };
    }

    private Path findWal() throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("state"))) {
            return files.filter(file -> file.toString().endsWith("-wal"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private CompletableFuture<?> writeOnce() {
        return state == State.HEAP
                ? heap.propose(new byte[100])
                : rows.propose(ThreadLocalRandom.current().nextLong(PagedRows.ROWS));
    }

    /** Throws if a write fails. */
    private static int writeAll(int count, int inFlightMax, LongFunction<CompletableFuture<?>> write) throws Exception {
        Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            if (inFlight.size() == inFlightMax) {
                Waits.get(inFlight.remove());
            }
            inFlight.add(write.apply(i));
        }
        for (CompletableFuture<?> last : inFlight) {
            Waits.get(last);
        }
        return count;
    }
}
