package io.zab.benchmarks.cluster;

import io.zab.Codec;
import io.zab.benchmarks.load.Waits;
import io.zab.embedded.Zab;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Three zab nodes. The recipes are called inside each node, unless it has a client. */
public final class ZabCluster implements Cluster, Broker {
    private static final String QUEUE = "queue";

    private final List<ZabMember> members = new ArrayList<>();
    private final List<ClientPort> ports = new ArrayList<>();
    private final List<Zab> clients = new ArrayList<>();
    private volatile boolean closed;

    private ZabCluster() {}

    /** Starts the nodes and waits until each has a session. */
    public static ZabCluster start(Path directory) throws Exception {
        String peers = ZabMember.freePeers();
        ZabCluster cluster = new ZabCluster();
        try {
            for (int id = 1; id <= NODES; id++) {
                cluster.members.add(new ZabMember(id, peers, directory, CoordinationOptions.defaults()));
            }
            for (ZabMember member : cluster.members) {
                member.awaitSession();
            }
            Waits.until("a zab node leads", () -> {
                Collections.rotate(cluster.members, 1);
                return cluster.members.getFirst().isLeader();
            });
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Like {@link #start}, and calls the recipes through one client of each node. */
    public static ZabCluster startWithClients(Path directory) throws Exception {
        ZabCluster cluster = start(directory);
        try {
            for (int node = 0; node < NODES; node++) {
                cluster.ports.add(ClientAccess.open(cluster.members.get(node), null));
                cluster.addClient(cluster.ports.get(node).address().getPort());
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts only a client for each port of servers that run elsewhere. */
    public static ZabCluster connect(List<Integer> clientPorts) throws Exception {
        ZabCluster cluster = new ZabCluster();
        try {
            for (int node = 0; node < NODES; node++) {
                cluster.addClient(clientPorts.get(node));
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    private void addClient(int port) throws Exception {
        Zab client = ClientAccess.connect(port, "service", "");
        clients.add(client);
        Waits.get(client.coordination().lock("ready").acquire()).close();
    }

    private Coordination recipes(int node) {
        return clients.isEmpty()
                ? members.get(node).recipes()
                : clients.get(node).coordination();
    }

    @Override
    public Mutex mutex(int node, String name) {
        return ZabMember.mutex(recipes(node), name);
    }

    @Override
    public Producer openQueue(int consumers, int consumerNodes, QueueListener listener) {
        List<WorkQueue<byte[]>> queues =
                IntStream.range(0, NODES).mapToObj(this::queue).toList();
        for (int consumer = 0; consumer < consumers; consumer++) {
            consume(queues.get(consumer % consumerNodes), listener);
        }
        return (node, message) -> reportFailure(queues.get(node).offer(message), listener);
    }

    @Override
    public CompletableFuture<?> offer(byte[] message) {
        return queue(0).offer(message);
    }

    @Override
    public AutoCloseable consume(boolean prefetch, Consumer<byte[]> handler) {
        ConsumerOptions options = ConsumerOptions.defaults().prefetch(prefetch ? 128 : 0);
        return queue(0).consume(1, options, delivery -> handler.accept(delivery.value()));
    }

    private WorkQueue<byte[]> queue(int node) {
        return recipes(node).queue(QUEUE, Codec.bytes());
    }

    private void consume(WorkQueue<byte[]> queue, QueueListener listener) {
        CompletableFuture<?> processed = queue.take(Waits.LIMIT, Waits.LIMIT)
                .thenCompose(taken -> taken.map(delivery -> acknowledge(delivery, listener))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
        reportFailure(processed.thenRun(() -> consume(queue, listener)), listener);
    }

    private static CompletableFuture<Void> acknowledge(Delivery<byte[]> delivery, QueueListener listener) {
        return delivery.ack().thenAccept(accepted -> {
            if (!accepted || delivery.attempt() != 1) {
                throw new IllegalStateException("Message " + delivery.id() + " was delivered more than once");
            }
            listener.onAcknowledged(delivery.value());
        });
    }

    private void reportFailure(CompletableFuture<?> future, QueueListener listener) {
        var _ = future.whenComplete((_, failure) -> {
            if (failure != null && !closed) {
                listener.onFailure(failure);
            }
        });
    }

    @Override
    public int queueLength() throws Exception {
        QueueStats stats = Waits.get(queue(0).stats());
        return stats.delayed() + stats.ready() + stats.leased() + stats.dead();
    }

    @Override
    public void create(String key) throws Exception {
        Waits.get(put(0, key, new byte[0]));
    }

    @Override
    public CompletableFuture<?> put(int node, String key, byte[] value) {
        return recipes(node).config().put(key, value);
    }

    @Override
    public byte[] get(int node, String key) throws Exception {
        return Waits.get(recipes(node).config().get(key))
                .orElseThrow(() -> new IllegalStateException("Key " + key + " is missing"))
                .value();
    }

    @Override
    public void close() {
        closed = true;
        clients.forEach(Zab::close);
        ports.forEach(ClientPort::close);
        members.forEach(ZabMember::close);
    }
}
