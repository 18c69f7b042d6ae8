package io.zab.spring;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes a local server's bytes on in delayed batches, and counts each as a round trip. */
final class SlowLink implements AutoCloseable {
    volatile int delayMillis = 120;
    final AtomicInteger roundTrips = new AtomicInteger();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(16);
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    SlowLink(int serverPort) throws IOException {
        var _ = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                var _ = threads.submit(() -> forward(client, serverPort));
            }
        });
    }

    private Void forward(Socket client, int serverPort) throws Exception {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            var _ = threads.submit(() -> client.getInputStream().transferTo(server.getOutputStream()));
            var replies = server.getInputStream();
            for (int first = replies.read(); first >= 0; first = replies.read()) {
                int more = threads.schedule(replies::available, delayMillis, TimeUnit.MILLISECONDS)
                        .get();
                byte[] batch = new byte[1 + more];
                batch[0] = (byte) first;
                roundTrips.incrementAndGet();
                client.getOutputStream().write(batch, 0, 1 + replies.readNBytes(batch, 1, more));
            }
            return null;
        }
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
