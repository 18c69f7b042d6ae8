package io.zab.examples.processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Forwards connections to a node's port, and delays both directions. It outlives the node's processes. */
final class DistantPort implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName(RecipeNode.HOST));
    private final Duration delay;

    DistantPort(int nodePort, Duration delay) throws IOException {
        this.delay = delay;
        Thread.ofVirtual().start(() -> {
            while (!server.isClosed()) {
                try {
                    Socket peer = server.accept();
                    Thread.ofVirtual().start(() -> forward(peer, nodePort));
                } catch (IOException _) {
                    // The port has been closed.
                }
            }
        });
    }

    int port() {
        return server.getLocalPort();
    }

    private void forward(Socket peer, int nodePort) {
        try (peer;
                Socket node = new Socket(RecipeNode.HOST, nodePort)) {
            Thread.ofVirtual().start(() -> pump(node, peer));
            pump(peer, node);
        } catch (IOException _) {
            // The node is down, and its peer sees the connection end.
        }
    }

    /** One thread writes the chunks in their order, and the stream ends after the last. */
    private void pump(Socket from, Socket to) {
        try (to;
                ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().factory())) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                byte[] chunk = Arrays.copyOf(buffer, count);
                var _ = writer.schedule(
                        () -> {
                            to.getOutputStream().write(chunk);
                            return null;
                        },
                        delay.toNanos(),
                        TimeUnit.NANOSECONDS);
            }
        } catch (IOException _) {
            // A reset is passed on like the end of the stream.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
