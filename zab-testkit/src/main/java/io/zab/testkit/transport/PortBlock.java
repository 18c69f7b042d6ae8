package io.zab.testkit.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A range of loopback ports that no other instance uses, in any process. A port that a test has chosen stays unbound
 * until its peer starts, and while its peer is down, so a check that it is free does not keep two tests apart. An
 * instance therefore claims a whole block, by keeping the block's first port bound. Thread-safe.
 */
final class PortBlock implements AutoCloseable {
    private static final int LOWEST = 15_000;
    private static final int BLOCKS = 17;
    private static final int SIZE = 1_000;

    /** Bound but not listening. It stays unbound if all blocks are claimed, and this instance then shares one. */
    private final Socket claim;

    private final int first;
    private int offset = ThreadLocalRandom.current().nextInt(SIZE - 1);

    private PortBlock(Socket claim, int first) {
        this.claim = claim;
        this.first = first;
    }

    static PortBlock claim() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        Socket socket = new Socket();
        for (int i = 0; i < BLOCKS; i++) {
            int first = LOWEST + (start + i) % BLOCKS * SIZE;
            try {
                socket.bind(loopback(first));
                return new PortBlock(socket, first);
            } catch (IOException _) {
                // Try the next block.
            }
        }
        return new PortBlock(socket, LOWEST + start * SIZE);
    }

    /** Returns distinct free ports. A port is returned again only after all others of the block. */
    synchronized List<Integer> take(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int attempt = 0; ports.size() < count && attempt < SIZE - 1; attempt++) {
            offset = offset % (SIZE - 1) + 1;
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(loopback(first + offset));
                ports.add(first + offset);
            } catch (IOException _) {
                // Try the next port.
            }
        }
        if (ports.size() < count) {
            throw new IllegalStateException("Only " + ports.size() + " of " + count + " ports were free");
        }
        return ports;
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void close() throws IOException {
        claim.close();
    }
}
