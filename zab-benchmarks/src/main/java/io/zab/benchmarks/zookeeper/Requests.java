package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.Load;
import io.zab.benchmarks.load.Timing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Asynchronous reads and writes through one session at each follower. Each caller has its own node. */
final class Requests implements AutoCloseable {
    private final byte[] payload = Client.payload();
    private final List<Client> clients = new ArrayList<>();
    private final List<Versions> nodes = new ArrayList<>();
    private final Ensemble ensemble;

    Requests(Ensemble ensemble, int callers) throws Exception {
        this.ensemble = ensemble;
        try {
            for (int port : ensemble.followerPorts()) {
                clients.add(new Client(List.of(port)));
            }
            String parent = clients.getFirst().createUnique("/requests-");
            List<Op> creates = new ArrayList<>();
            for (int caller = 0; caller < callers; caller++) {
                String path = parent + "/" + caller;
                nodes.add(new Versions(path));
                creates.add(Op.create(path, payload, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
            clients.get(0).zk().multi(creates);
            clients.get(1).sync();
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    static Figure measure(String label, Ensemble ensemble, int inFlight, int readPercent, Timing timing)
            throws Exception {
        try (Requests requests = new Requests(ensemble, inFlight)) {
            Load.Async operation = caller -> ThreadLocalRandom.current().nextInt(100) < readPercent
                    ? requests.read(caller)
                    : requests.write(caller);
            Figure rate =
                    Figure.rate(label + ", " + inFlight + " in flight", () -> Load.async(inFlight, timing, operation));
            requests.checkAndDelete();
            return rate;
        }
    }

    CompletableFuture<Boolean> write(int caller) {
        Versions node = nodes.get(caller);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        session(caller)
                .setData(
                        node.path(),
                        payload,
                        -1,
                        (code, _, _, stat) -> complete(done, code, () -> node.onWrite(stat.getVersion())),
                        null);
        return done;
    }

    private CompletableFuture<Boolean> read(int caller) {
        Versions node = nodes.get(caller);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        session(caller)
                .getData(
                        node.path(),
                        false,
                        (code, path, _, data, stat) -> complete(done, code, () -> {
                            node.onRead(stat.getVersion());
                            if (!Arrays.equals(data, payload)) {
                                throw new IllegalStateException(path + " has other data than was written");
                            }
                        }),
                        null);
        return done;
    }

    private ZooKeeper session(int caller) {
        return clients.get(caller % clients.size()).zk();
    }

    private static void complete(CompletableFuture<Boolean> done, int code, Runnable check) {
        try {
            if (code != KeeperException.Code.OK.intValue()) {
                throw KeeperException.create(KeeperException.Code.get(code));
            }
            check.run();
        } catch (KeeperException | RuntimeException e) {
            done.completeExceptionally(e);
            return;
        }
        done.complete(true);
    }

    /** Checks that the leader has exactly the acknowledged writes, and deletes the callers' nodes. */
    void checkAndDelete() throws Exception {
        try (Client client = new Client(List.of(ensemble.clientPort(ensemble.awaitLeader())))) {
            client.sync();
            for (Versions node : nodes) {
                Stat stat = new Stat();
                client.zk().getData(node.path(), false, stat);
                node.onRead(stat.getVersion());
            }
            client.zk()
                    .multi(nodes.stream()
                            .map(node -> Op.delete(node.path(), -1))
                            .toList());
        }
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
    }
}
