package io.zab.examples.docs;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Forwards connections between local ports, and delays each direction by half of a round trip. */
final class DelayedPorts implements Closeable {
    private static final String HOST = "127.0.0.1";

    /** A piece without bytes ends the stream. */
    private static final class Piece {
        final long readNanos = System.nanoTime();
        final byte[] bytes;

        Piece(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<ServerSocket> servers = new ConcurrentLinkedQueue<>();
    private final long delayNanos;

    DelayedPorts(Duration roundTrip) {
        delayNanos = roundTrip.toNanos() / 2;
    }

    void forward(int port, int targetPort) throws IOException {
        ServerSocket server = new ServerSocket(port, 50, InetAddress.getByName(HOST));
        servers.add(server);
        run(() -> {
            while (true) {
                Socket caller = server.accept();
                try {
                    Socket target = new Socket(HOST, targetPort);
                    run(() -> copy(caller, target));
                    run(() -> copy(target, caller));
                } catch (IOException _) {
                    caller.close();
                }
            }
        });
    }

    private void copy(Socket from, Socket to) throws IOException, InterruptedException {
        BlockingQueue<Piece> pieces = new ArrayBlockingQueue<>(256);
        Future<?> reader = threads.submit(() -> {
            read(from, pieces);
            return null;
        });
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (Piece piece = pieces.take(); piece.bytes.length > 0; piece = pieces.take()) {
                TimeUnit.NANOSECONDS.sleep(piece.readNanos + delayNanos - System.nanoTime());
                to.getOutputStream().write(piece.bytes);
            }
        } finally {
            reader.cancel(true);
        }
    }

    private static void read(Socket from, BlockingQueue<Piece> pieces) throws InterruptedException {
        byte[] buffer = new byte[64 << 10];
        try {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                pieces.put(new Piece(Arrays.copyOf(buffer, count)));
            }
        } catch (IOException _) {
            // The other side sees the end of the stream.
        }
        pieces.put(new Piece(new byte[0]));
    }

    private void run(Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException _) {
                // A node has stopped, or the test has ended.
            }
        });
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
        threads.shutdownNow();
    }
}
