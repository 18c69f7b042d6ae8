package io.zab.examples.machine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Finds free TCP ports on the loopback interface. */
public final class FreePorts {
    // Stay below the ephemeral range of Linux, macOS and Windows. Otherwise a peer that connects to a stopped node
    // could be given that node's port as its source port and block the restart.
    private static final int FROM = 20_000;
    private static final int TO = 32_000;

    private FreePorts() {}

    /**
     * Returns {@code count} distinct ports that are currently free.
     *
     * @throws IOException if not enough free ports are found
     */
    public static List<Integer> find(int count) throws IOException {
        Random random = new Random();
        List<Integer> ports = new ArrayList<>();
        for (int attempt = 0; attempt < 1_000 && ports.size() < count; attempt++) {
            int port = FROM + random.nextInt(TO - FROM);
            if (!ports.contains(port) && isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException(
                    "Found only " + ports.size() + " free ports of " + count + " between " + FROM + " and " + TO);
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
