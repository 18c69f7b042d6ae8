package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;

/** A tree of many small nodes, and what it costs in heap and restart time. */
final class LargeTree {
    private static final String ROOT = "/large";
    private static final int DATA_BYTES = 100;
    private static final int CHILDREN = 1_000;
    private static final int CREATES_PER_MULTI = 100;
    private static final int MULTIS_IN_FLIGHT = 16;

    /** ZooKeeper keeps its last 500 transactions in memory. These writes displace the large ones that built the tree. */
    private static final int DISPLACING_WRITES = 640;

    private static final int DISPLACING_CALLERS = 64;

    private final Ensemble ensemble;
    private final int nodes;
    private final List<Long> heapsBefore;

    private LargeTree(Ensemble ensemble, int nodes) throws Exception {
        this.ensemble = ensemble;
        this.nodes = nodes;
        heapsBefore = settledHeaps();
    }

    static LargeTree create(Ensemble ensemble, int nodes) throws Exception {
        LargeTree tree = new LargeTree(ensemble, nodes);
        tree.fill();
        tree.checkSize();
        return tree;
    }

    /** Returns the path of the node with this index. A directory precedes its children. */
    static String path(int index) {
        String directory = ROOT + "/dir-" + index / (CHILDREN + 1);
        return index % (CHILDREN + 1) == 0 ? directory : directory + "/node-" + index;
    }

    String label() {
        return Figure.count(nodes) + " nodes: ";
    }

    private void fill() throws Exception {
        byte[] data = Arrays.copyOf(Client.payload(), DATA_BYTES);
        try (Client client = new Client(ensemble.followerPorts())) {
            client.zk().create(ROOT, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            List<Future<Integer>> replies = new ArrayList<>();
            for (int first = 0; first < nodes; first += CREATES_PER_MULTI) {
                List<Op> creates = IntStream.range(first, Math.min(nodes, first + CREATES_PER_MULTI))
                        .mapToObj(i -> Op.create(path(i), data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                        .toList();
                CompletableFuture<Integer> reply = new CompletableFuture<>();
                client.zk().multi(creates, (code, _, _, _) -> reply.complete(code), null);
                replies.add(reply);
                if (replies.size() == MULTIS_IN_FLIGHT) {
                    requireSuccess(replies.remove(0));
                }
            }
            for (Future<Integer> reply : replies) {
                requireSuccess(reply);
            }
        }
    }

    private static void requireSuccess(Future<Integer> reply) throws Exception {
        KeeperException.Code code = KeeperException.Code.get(Waits.get(reply));
        if (code != KeeperException.Code.OK) {
            throw KeeperException.create(code);
        }
    }

    private void checkSize() throws Exception {
        for (int server = 0; server < Ensemble.SERVERS; server++) {
            try (Client client = new Client(List.of(ensemble.clientPort(server)))) {
                client.sync();
                int found = client.zk().getAllChildrenNumber(ROOT);
                if (found != nodes) {
                    throw new IllegalStateException(
                            "Server " + server + " has " + found + " nodes instead of " + nodes);
                }
            }
        }
    }

    /** Returns the figures of each server. */
    List<Figure> measureHeap() throws Exception {
        List<Long> heaps = settledHeaps();
        List<Figure> figures = new ArrayList<>();
        for (int server = 0; server < Ensemble.SERVERS; server++) {
            double growth = heaps.get(server) - heapsBefore.get(server);
            figures.add(Figure.cost(label() + "heap after GC, MiB", heaps.get(server) / (double) (1 << 20)));
            figures.add(Figure.cost(label() + "heap per node, bytes", growth / nodes));
        }
        return figures;
    }

    private List<Long> settledHeaps() throws Exception {
        try (Requests requests = new Requests(ensemble, DISPLACING_CALLERS)) {
            for (int written = 0; written < DISPLACING_WRITES; written += DISPLACING_CALLERS) {
                Waits.get(CompletableFuture.allOf(IntStream.range(0, DISPLACING_CALLERS)
                        .mapToObj(requests::write)
                        .toArray(CompletableFuture<?>[]::new)));
            }
            requests.checkAndDelete();
        }
        return ensemble.heaps();
    }

    /** Kills all servers, and times their start until each has opened a session and found the last node. */
    List<Figure> measureRestart() throws Exception {
        for (int server = 0; server < Ensemble.SERVERS; server++) {
            ensemble.kill(server);
        }
        long start = System.nanoTime();
        ensemble.startMissing();
        for (int server = 0; server < Ensemble.SERVERS; server++) {
            int port = ensemble.clientPort(server);
            Waits.until("the server at port " + port + " serves the tree", () -> servesLastNode(port));
        }
        long nanos = System.nanoTime() - start;
        checkSize();
        return List.of(Figure.cost(label() + "restart of all servers, s", nanos / 1e9));
    }

    /** Uses a plain socket, because ZooKeeper's client pauses for up to two seconds between attempts. */
    private boolean servesLastNode(int port) {
        try (RawSession session = new RawSession(port, Client.SESSION_MILLIS)) {
            session.awaitSession();
            session.sendExists(path(nodes - 1), false);
            session.awaitReply();
            session.sendClose();
            session.awaitReply();
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
