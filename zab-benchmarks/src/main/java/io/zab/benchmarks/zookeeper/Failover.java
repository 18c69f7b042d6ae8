package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/** Kills the leader while clients of the followers write, each with one request at a time. */
final class Failover {
    private static final int CLIENTS = 16;

    private final byte[] payload = Client.payload();
    private final CountDownLatch writing = new CountDownLatch(CLIENTS);
    private volatile boolean killed;

    private Failover() {}

    /** Measures one kill after this much load. Returns when the killed server has restarted. */
    static List<Figure> measure(Ensemble ensemble, Duration load) throws Exception {
        List<Figure> figures = new Failover().kill(ensemble, load);
        ensemble.startMissing();
        ensemble.awaitLeader();
        return figures;
    }

    private List<Figure> kill(Ensemble ensemble, Duration load) throws Exception {
        int leader = ensemble.awaitLeader();
        // With a single address, the client would wait an extra second before each attempt to reconnect.
        List<Integer> ports = ensemble.followerPorts();
        List<Client> clients = new ArrayList<>();
        List<Future<Long>> writers = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                Client client = new Client(ports);
                clients.add(client);
                Versions node = new Versions(client.createUnique("/failover-"));
                writers.add(Waits.inThread("writer", () -> write(client, node)));
            }
            Waits.until("every client has written", () -> writing.getCount() == 0);
            Thread.sleep(load);
            if (ensemble.awaitLeader() != leader || clients.stream().anyMatch(Client::wasDisconnected)) {
                throw new IllegalStateException("The leader changed or a client was disconnected before the kill");
            }
            killed = true;
            ensemble.kill(leader);
            List<Double> millis = new ArrayList<>();
            for (Future<Long> writer : writers) {
                millis.add(Waits.get(writer) / 1e6);
            }
            return List.of(
                    Figure.cost(
                            "Leader killed: disconnected clients, of " + CLIENTS,
                            clients.stream().filter(Client::wasDisconnected).count()),
                    Figure.cost("Leader killed: write pause of the median client, ms", Figures.median(millis, x -> x)),
                    Figure.cost(
                            "Leader killed: write pause of the slowest client, ms",
                            millis.stream().mapToDouble(x -> x).max().orElseThrow()));
        } finally {
            writers.forEach(writer -> writer.cancel(true));
            clients.forEach(Client::close);
        }
    }

    private long write(Client client, Versions node) throws KeeperException, InterruptedException {
        WritePause pause = new WritePause();
        pause.beforeKill(System.nanoTime(), writeUntilAcknowledged(client, node));
        writing.countDown();
        while (!pause.isOver()) {
            long zxid = writeUntilAcknowledged(client, node);
            if (killed) {
                pause.afterKill(System.nanoTime(), zxid);
            } else {
                pause.beforeKill(System.nanoTime(), zxid);
            }
        }
        return pause.longestNanos();
    }

    private long writeUntilAcknowledged(Client client, Versions node) throws KeeperException, InterruptedException {
        while (true) {
            try {
                Stat stat = client.zk().setData(node.path(), payload, -1);
                node.onWrite(stat.getVersion());
                return stat.getMzxid();
            } catch (KeeperException.ConnectionLossException _) {
                node.onUncertainWrite();
            }
        }
    }
}
