package io.zab.benchmarks.sqlite;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Role;
import io.zab.TypedOnDiskStateMachine;
import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.embedded.Zab;
import io.zab.sqlite.Sqlite;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** The JVM of one node. It replies with the seconds of its start, and then with a number to each request of its parent. */
public final class SqliteNode {
    static final Duration LIMIT = Duration.ofMinutes(10);

    enum Machine {
        KEY_VALUES,
        FILE_COPIES,
        ROW_COPIES
    }

    private final Mount<KeyValues.Change, Integer, KeyValues> values =
            Mount.of(1, "values", 1, Codec.records(KeyValues.Change.class), new KeyValues());
    private final Mount<Transfers.Insert, Boolean, ?> transfers;

    /** The one of those two that the node runs. */
    private final Mount<?, ?, ?> mount;

    private final ZabNode node;
    private final AtomicLong acknowledgedRows = new AtomicLong();

    private SqliteNode(Properties settings, Machine machine) {
        TypedOnDiskStateMachine<Transfers.Insert, Boolean> copied =
                machine == Machine.ROW_COPIES ? new RowCopies() : new Transfers();
        transfers = Mount.of(1, "transfers", 1, Codec.records(Transfers.Insert.class), copied);
        mount = machine == Machine.KEY_VALUES ? values : transfers;
        node = Zab.start(settings, builder -> builder.mount(mount)).node();
    }

    /** Takes the node's id, its data directory, the peers, and its state machine. */
    public static void main(String[] arguments) {
        try {
            BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
            ChildJvm.listenToParent(requests::add);
            Properties settings = new Properties();
            settings.putAll(Map.of(
                    "zab.id",
                    arguments[0],
                    "zab.data-dir",
                    arguments[1],
                    "zab.peers",
                    arguments[2],
                    "zab.tls.enabled",
                    "false"));
            long began = System.nanoTime();
            SqliteNode host = new SqliteNode(settings, Machine.valueOf(arguments[3]));
            host.node.awaitReady(LIMIT);
            Waits.get(host.node.readBarrier(LIMIT));
            ChildJvm.reply(String.valueOf((System.nanoTime() - began) / 1e9));
            while (true) {
                ChildJvm.reply(String.valueOf(host.answer(requests.take().split(" ", -1))));
            }
        } catch (Throwable t) {
            t.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private Number answer(String[] request) throws Exception {
        return switch (request[0]) {
            case "write", "failing", "linearizable", "local" ->
                measure(request[0], Integer.parseInt(request[1]), Duration.parse(request[2]));
            case "reset" -> acknowledgedRows.getAndSet(Waits.get(values.propose(new KeyValues.Reset(), Waits.LIMIT)));
            case "insert" -> insert(Integer.parseInt(request[1]));
            case "acknowledged" -> acknowledgedRows.get();
            case "count" -> Waits.get(mount.read(SqliteNode::count, LIMIT));
            case "applied" -> Transfers.APPLIED.get();
            case "leads" -> node.status().role() == Role.LEADING ? 1 : 0;
            case "checkpoint" -> Waits.get(node.admin().takeSnapshot(LIMIT)).value();
            default -> throw new IllegalArgumentException("Unknown request: " + request[0]);
        };
    }

    private double measure(String load, int callers, Duration duration) throws Exception {
        return switch (load) {
            case "linearizable" -> KeyValues.lookUp(Sqlite.dataSource(values), callers, duration);
            case "local" -> KeyValues.lookUp(Sqlite.localDataSource(values), callers, duration);
            case "failing" ->
                Callers.measure(callers, duration, _ -> {
                    if (ThreadLocalRandom.current().nextInt(10) == 0) {
                        fail();
                    } else {
                        put();
                    }
                });
            default -> Callers.measure(callers, duration, _ -> put());
        };
    }

    /** Counts the row in advance, because a failure ends the run. */
    private void put() throws Exception {
        Waits.get(values.propose(KeyValues.Put.row(acknowledgedRows.getAndIncrement()), Waits.LIMIT));
    }

    private void fail() throws Exception {
        Throwable failure =
                Waits.get(values.propose(new KeyValues.Fail(), Waits.LIMIT).handle((_, thrown) -> thrown));
        if (!(failure instanceof CommandRejectedException)) {
            throw new IllegalStateException("A command that throws on all nodes was not rejected", failure);
        }
    }

    private static Long count(Object state) {
        if (state instanceof KeyValues table) {
            return Sqlite.read(table, KeyValues::count);
        }
        return state instanceof Transfers module ? Sqlite.read(module, Transfers::count) : ((RowCopies) state).count();
    }

    private long insert(int rows) throws Exception {
        Waits.get(transfers.propose(new Transfers.Insert(rows, Transfers.MEMO), Waits.LIMIT));
        return acknowledgedRows.addAndGet(rows);
    }
}
