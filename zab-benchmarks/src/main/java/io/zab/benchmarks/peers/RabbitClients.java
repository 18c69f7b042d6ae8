package io.zab.benchmarks.peers;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;
import io.zab.benchmarks.cluster.Broker;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection to each node. Messages are persistent and confirmed, and consumers acknowledge each one. */
final class RabbitClients implements Broker, AutoCloseable {
    private static final String QUEUE = "queue";

    /** The largest prefetch of zab, plus the message that is being handled. */
    private static final int PREFETCH = 129;

    private static final int PERSISTENT = 2;

    private final List<Connection> connections = new ArrayList<>();
    private final List<Channel> consumerChannels = new ArrayList<>();
    private final List<Publisher> publishers = new ArrayList<>();

    RabbitClients(List<Integer> ports) throws Exception {
        try {
            for (int port : ports) {
                Connection connection = connect(port);
                connections.add(connection);
                publishers.add(new Publisher(connection.createChannel()));
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    private static Connection connect(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(Loopback.HOST);
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout((int) Waits.LIMIT.toMillis());
        return factory.newConnection();
    }

    static void declareQueue(int port) throws Exception {
        try (Connection connection = connect(port)) {
            connection.createChannel().queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum"));
        }
    }

    /** A channel with confirms. */
    private static final class Publisher {
        private final Channel channel;
        private final ConcurrentNavigableMap<Long, CompletableFuture<Boolean>> unconfirmed =
                new ConcurrentSkipListMap<>();

        Publisher(Channel channel) throws IOException {
            this.channel = channel;
            channel.confirmSelect();
            channel.addConfirmListener(
                    (tag, multiple) -> settle(tag, multiple, confirm -> confirm.complete(true)),
                    (tag, multiple) -> settle(
                            tag,
                            multiple,
                            confirm -> confirm.completeExceptionally(new IOException("RabbitMQ refused a message"))));
        }

        private void settle(long tag, boolean multiple, Consumer<CompletableFuture<Boolean>> action) {
            var settled = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
            settled.values().forEach(action);
            settled.clear();
        }

        synchronized void publish(@Nullable String id, byte[] message, CompletableFuture<Boolean> confirm)
                throws IOException {
            unconfirmed.put(channel.getNextPublishSeqNo(), confirm);
            channel.basicPublish(
                    "",
                    QUEUE,
                    new AMQP.BasicProperties.Builder()
                            .deliveryMode(PERSISTENT)
                            .messageId(id)
                            .build(),
                    message);
        }
    }

    /** AMQP has no reply to an acknowledgement, so a message counts once it is confirmed and its acknowledgement is sent. */
    @Override
    public Cluster.Producer openQueue(int consumers, int consumerNodes, Cluster.QueueListener listener)
            throws IOException {
        Map<String, CompletableFuture<Boolean>> confirms = new ConcurrentHashMap<>();
        for (Connection connection : connections.subList(0, consumerNodes)) {
            Channel channel = connection.createChannel();
            consumerChannels.add(channel);
            subscribe(channel, PREFETCH, (_, delivery) -> {
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                CompletableFuture<Boolean> confirm =
                        confirms.remove(delivery.getProperties().getMessageId());
                if (confirm == null) {
                    listener.onFailure(new IllegalStateException("A message was delivered more than once"));
                } else {
                    var _ = confirm.thenRun(() -> listener.onAcknowledged(delivery.getBody()));
                }
            });
        }
        AtomicLong ids = new AtomicLong();
        return (node, message) -> {
            String id = Long.toString(ids.incrementAndGet());
            CompletableFuture<Boolean> confirm = new CompletableFuture<>();
            confirms.put(id, confirm);
            var _ = confirm.exceptionally(failure -> {
                listener.onFailure(failure);
                return false;
            });
            publishers.get(node).publish(id, message, confirm);
        };
    }

    private static void subscribe(Channel channel, int unacknowledged, DeliverCallback callback) throws IOException {
        channel.basicQos(unacknowledged);
        channel.basicConsume(QUEUE, false, callback, _ -> {});
    }

    @Override
    public CompletableFuture<?> offer(byte[] message) throws IOException {
        CompletableFuture<Boolean> confirm = new CompletableFuture<>();
        publishers.getFirst().publish(null, message, confirm);
        return confirm;
    }

    @Override
    public AutoCloseable consume(boolean prefetch, Consumer<byte[]> handler) throws IOException {
        Channel channel = connections.getFirst().createChannel();
        Object handling = new Object();
        // RabbitMQ's count includes the message that is being handled.
        subscribe(channel, prefetch ? PREFETCH : 1, (_, delivery) -> {
            synchronized (handling) {
                handler.accept(delivery.getBody());
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            }
        });
        return () -> {
            // Closing before the last acknowledgement would return that message to the queue.
            synchronized (handling) {
                closeConsumer(channel);
            }
        };
    }

    /**
     * A busy channel holds acknowledgements back until its earlier ones are committed, and drops them when it closes.
     * Each get passes through the queue's log: one commits the earlier ones, one lets the channel notice, and one commits the rest.
     */
    private static void closeConsumer(Channel channel) throws IOException, TimeoutException {
        try (channel) {
            for (int get = 0; get < 3; get++) {
                channel.basicGet(QUEUE, false);
            }
        }
    }

    /** Counts only the ready messages. Those of a closed channel that lack an acknowledgement are ready again. */
    @Override
    public int queueLength() throws IOException {
        return publishers.getFirst().channel.queueDeclarePassive(QUEUE).getMessageCount();
    }

    @Override
    public void close() throws IOException, TimeoutException {
        try {
            for (Channel channel : consumerChannels) {
                closeConsumer(channel);
            }
        } finally {
            connections.forEach(connection -> connection.abort((int) Waits.LIMIT.toMillis()));
        }
    }
}
