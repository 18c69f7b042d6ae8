package io.zab.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;

/**
 * Curator's {@link DistributedQueue} with a lock path. Only in this mode does Curator keep a message until its consumer
 * has returned, and deliver it again if the consumer dies.
 */
final class CuratorQueue implements Cluster.Producer {
    static final String PATH = "/queue";
    private static final String LOCK_PATH = "/queue-locks";

    private static final QueueSerializer<byte[]> BYTES = new QueueSerializer<>() {
        @Override
        public byte[] serialize(byte[] item) {
            return item;
        }

        @Override
        public byte[] deserialize(byte[] bytes) {
            return bytes;
        }
    };

    private final Cluster.QueueListener listener;
    private final List<DistributedQueue<byte[]>> queues = new ArrayList<>();
    private final List<ExecutorService> pools = new ArrayList<>();

    /** The messages that the current task of a consumer thread has received. */
    private final ThreadLocal<List<byte[]>> received = ThreadLocal.withInitial(ArrayList::new);

    CuratorQueue(Cluster.QueueListener listener) {
        this.listener = listener;
    }

    /** Opens the queue on the next node. Without consumer threads, that node only produces. */
    void attach(CuratorFramework client, int consumerThreads) throws Exception {
        QueueBuilder<byte[]> builder = QueueBuilder.builder(
                        client, consumerThreads > 0 ? new Receiver() : null, BYTES, PATH)
                .lockPath(LOCK_PATH)
                .putInBackground(true);
        if (consumerThreads > 0) {
            ExecutorService pool = Executors.newFixedThreadPool(consumerThreads);
            pools.add(pool);
            builder.executor(task -> pool.execute(() -> process(task)));
        }
        DistributedQueue<byte[]> queue = builder.buildQueue();
        queues.add(queue);
        queue.start();
    }

    /** Curator has no callback for an acknowledgement. Its task locks, delivers, deletes and unlocks one message. */
    private void process(Runnable task) {
        task.run();
        received.get().forEach(listener::onAcknowledged);
        received.get().clear();
    }

    @Override
    public void offer(int node, byte[] message) throws Exception {
        queues.get(node).put(message);
    }

    void close() {
        try {
            for (DistributedQueue<byte[]> queue : queues) {
                queue.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            pools.forEach(ExecutorService::shutdownNow);
        }
    }

    private final class Receiver implements QueueConsumer<byte[]> {
        @Override
        public void consumeMessage(byte[] message) {
            received.get().add(message);
        }

        @Override
        public void stateChanged(CuratorFramework client, ConnectionState state) {
            if (!state.isConnected()) {
                listener.onFailure(new IllegalStateException("Curator's connection is " + state));
            }
        }
    }
}
