package io.zab.benchmarks.sqlite;

import io.zab.Codec;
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
import java.util.concurrent.atomic.AtomicLong;

/** The JVM of one node. It replies with the seconds of its start, and then with a number to each request of its parent. */
public final class SqliteNode {
    static final Duration LIMIT = Duration.ofMinutes(10);

    private final Mount<Transfers.Insert, Boolean, ?> mount;
    private final ZabNode node;
    private final AtomicLong acknowledgedRows = new AtomicLong();

    private SqliteNode(Properties settings, TypedOnDiskStateMachine<Transfers.Insert, Boolean> machine) {
        mount = Mount.of(1, "transfers", 1, Codec.records(Transfers.Insert.class), machine);
        node = Zab.start(settings, builder -> builder.mount(mount)).node();
    }

    /** Takes the node's id, its data directory, the peers, and whether it copies rows. */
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
            SqliteNode host =
                    new SqliteNode(settings, Boolean.parseBoolean(arguments[3]) ? new RowCopies() : new Transfers());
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
            case "write" -> Writers.measure(Integer.parseInt(request[1]), Duration.parse(request[2]), () -> insert(1));
            case "insert" -> insert(Integer.parseInt(request[1]));
            case "acknowledged" -> acknowledgedRows.get();
            case "count" -> Waits.get(mount.read(SqliteNode::count, LIMIT));
            case "applied" -> Transfers.APPLIED.get();
            case "leads" -> node.status().role() == Role.LEADING ? 1 : 0;
            case "checkpoint" -> Waits.get(node.admin().takeSnapshot(LIMIT)).value();
            default -> throw new IllegalArgumentException("Unknown request: " + request[0]);
        };
    }

    private static Long count(Object state) {
        return state instanceof Transfers module ? Sqlite.read(module, Transfers::count) : ((RowCopies) state).count();
    }

    private long insert(int rows) throws Exception {
        Waits.get(mount.propose(new Transfers.Insert(rows, Transfers.MEMO), Waits.LIMIT));
        return acknowledgedRows.addAndGet(rows);
    }
}
