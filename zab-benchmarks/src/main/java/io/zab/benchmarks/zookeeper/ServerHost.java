package io.zab.benchmarks.zookeeper;

import com.google.gson.Gson;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.support.ChildJvm;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** The main class of a server's JVM. It answers the requests of {@link Ensemble}. */
public final class ServerHost {
    static final Gson JSON = new Gson();

    enum Request {
        STATUS,
        HEAP,
        WATCH_SNAPSHOTS,
        SNAPSHOTS,
        EXIT
    }

    private final List<Span> snapshots = new CopyOnWriteArrayList<>();
    private final Server server;

    private ServerHost(int index, Server.Layout layout) throws Exception {
        server = switch (layout.system()) {
            case ZAB -> new ZabServer(index, layout);
            case ZOOKEEPER, ZOOKEEPER_TUNED -> new ApacheServer(index, layout);
        };
    }

    /** Starts the server with the given index and layout. A request that fails ends this JVM. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(2);
        ChildJvm.listenToParent(requests::add);
        try {
            ServerHost host =
                    new ServerHost(Integer.parseInt(arguments[0]), JSON.fromJson(arguments[1], Server.Layout.class));
            while (true) {
                ChildJvm.reply(JSON.toJson(host.answer(Request.valueOf(requests.take()))));
            }
        } catch (Throwable e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private Object answer(Request request) throws Exception {
        return switch (request) {
            case STATUS -> server.status();
            case HEAP -> {
                System.gc();
                yield Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            }
            case WATCH_SNAPSHOTS -> {
                server.watchSnapshots(nanos -> {
                    long end = Span.now();
                    snapshots.add(new Span(end - nanos / 1_000, end));
                });
                yield true;
            }
            case SNAPSHOTS -> snapshots;
            case EXIT -> {
                System.exit(0);
                yield true;
            }
        };
    }
}
