package io.zab.benchmarks.cluster;

import io.zab.benchmarks.support.NetworkDelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Finds free ports on the loopback interface. */
public final class Loopback {
    public static final String HOST = "127.0.0.1";

    // Below the ephemeral range, so that no outgoing connection takes the port of a server that is about to restart.
    private static final int PORT_MIN = 10_000;
    private static final int PORT_MAX = 20_000;

    private static final int ATTEMPTS_MAX = 100;

    private Loopback() {}

    /** Returns consecutive ports that are free now. */
    public static List<Integer> freePorts(int count) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX - count);
            List<Integer> ports = IntStream.range(first, first + count).boxed().toList();
            if (ports.stream().allMatch(port -> isFree(port) && isFree(port + NetworkDelay.PORT_OFFSET))) {
                return ports;
            }
        }
        throw new IOException("Found no " + count + " consecutive free ports from " + PORT_MIN + " to " + PORT_MAX);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(HOST))) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }
}
