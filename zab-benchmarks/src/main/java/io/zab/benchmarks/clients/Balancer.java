package io.zab.benchmarks.clients;

import io.zab.benchmarks.cluster.Loopback;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/** A TCP balancer without health checks. It keeps sending a random share of connections to a dead or frozen server. */
final class Balancer implements AutoCloseable {
    private final AsynchronousServerSocketChannel listener = AsynchronousServerSocketChannel.open();
    private final List<Integer> servers;
    private final LongAdder bytesToClients = new LongAdder();
    private final LongAdder connections = new LongAdder();
    private volatile boolean readsFromServers = true;

    Balancer(List<Integer> servers) throws IOException {
        this.servers = servers;
        listener.bind(new InetSocketAddress(Loopback.HOST, 0), 4_096);
        accept();
    }

    int port() throws IOException {
        return ((InetSocketAddress) listener.getLocalAddress()).getPort();
    }

    long bytesToClients() {
        return bytesToClients.sum();
    }

    long connections() {
        return connections.sum();
    }

    /** From now on, the servers still hear their clients, but their own bytes pile up. */
    void stopReadingFromServers() {
        readsFromServers = false;
    }

    private void accept() {
        listener.accept(List.of(listener), then(client -> {
            accept();
            connections.increment();
            AsynchronousSocketChannel server = AsynchronousSocketChannel.open();
            int port = servers.get(ThreadLocalRandom.current().nextInt(servers.size()));
            server.connect(new InetSocketAddress(Loopback.HOST, port), List.of(client, server), then(_ -> {
                client.setOption(StandardSocketOptions.TCP_NODELAY, true);
                server.setOption(StandardSocketOptions.TCP_NODELAY, true);
                copy(client, server, ByteBuffer.allocate(16 << 10).flip(), false);
                copy(server, client, ByteBuffer.allocate(16 << 10).flip(), true);
            }));
        }));
    }

    private void copy(
            AsynchronousSocketChannel from, AsynchronousSocketChannel to, ByteBuffer buffer, boolean toClient) {
        if (toClient && !readsFromServers) {
            return;
        }
        if (buffer.hasRemaining()) {
            to.write(buffer, List.of(from, to), then(_ -> copy(from, to, buffer, toClient)));
            return;
        }
        from.read(buffer.clear(), List.of(from, to), then((Integer count) -> {
            if (count < 0) {
                throw new EOFException();
            }
            bytesToClients.add(toClient ? count : 0);
            copy(from, to, buffer.flip(), toClient);
        }));
    }

    private interface Step<T> {
        void run(T result) throws IOException;
    }

    /** Returns a handler that runs the next step, and closes the attached channels after any failure. */
    private static <T> CompletionHandler<T, List<Closeable>> then(Step<T> step) {
        return new CompletionHandler<>() {
            @Override
            public void completed(T result, List<Closeable> channels) {
                try {
                    step.run(result);
                } catch (IOException e) {
                    failed(e, channels);
                }
            }

            @Override
            public void failed(Throwable failure, List<Closeable> channels) {
                try {
                    for (Closeable channel : channels) {
                        channel.close();
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
