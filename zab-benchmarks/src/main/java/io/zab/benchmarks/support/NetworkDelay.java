package io.zab.benchmarks.support;

import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The {@code --round-trip} option. A TCP relay takes the port at which the other servers reach a server, and delays each
 * direction by half the time. The relay runs in that server's JVM, and ends with it.
 */
public final class NetworkDelay {
    /** How far a server's own port is above that of its relay. */
    public static final int PORT_OFFSET = 10_000;

    /** Holds the one-way delay, which child JVMs inherit. */
    static final String PROPERTY = "benchmark.delayNanos";

    private static final Set<Integer> RELAYED = ConcurrentHashMap.newKeySet();

    /** An empty chunk marks the end of the stream. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Chunk(byte[] bytes, long dueNanos) {}

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Milliseconds added to a round trip between servers.")
    private double millis = 0;

    /** Applies the option to all servers that start from now on. */
    public void apply(CommandLine commandLine) {
        use(roundTrip(commandLine, "--round-trip", millis));
    }

    /** Converts an option's milliseconds to a round trip. */
    public static Duration roundTrip(CommandLine commandLine, String option, double millis) {
        if (!(millis >= 0 && millis <= 200)) {
            throw new ParameterException(commandLine, option + " is " + millis + ". Use 0 to 200");
        }
        return Duration.ofNanos(Math.round(millis * 1e6));
    }

    /** Applies a round trip to all servers that start from now on. */
    public static void use(Duration roundTrip) {
        System.setProperty(PROPERTY, String.valueOf(roundTrip.toNanos() / 2));
    }

    /** Returns the option that gives one child JVM's relays another round trip. */
    public static String jvmOption(Duration roundTrip) {
        return "-D" + PROPERTY + "=" + roundTrip.toNanos() / 2;
    }

    static long oneWayNanos() {
        return Long.getLong(PROPERTY, 0);
    }

    /** Returns the port on which a server must listen to be reached at {@code port}, and starts its relay if needed. */
    public static int bindPort(int port) {
        if (oneWayNanos() == 0) {
            return port;
        }
        if (RELAYED.add(port)) {
            try {
                ServerSocket relay = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
                var _ = Waits.inThread("relay", () -> accept(relay));
            } catch (IOException e) {
                throw new UncheckedIOException("The relay cannot listen on port " + port, e);
            }
        }
        return port + PORT_OFFSET;
    }

    private static boolean accept(ServerSocket relay) throws IOException {
        while (true) {
            Socket caller = relay.accept();
            try {
                Socket server = new Socket(relay.getInetAddress(), relay.getLocalPort() + PORT_OFFSET);
                forward(caller, server);
                forward(server, caller);
            } catch (IOException _) {
                caller.close(); // The server is not listening.
            }
        }
    }

    /** Uses two threads, so that a chunk's delay starts while earlier chunks still wait. */
    private static void forward(Socket from, Socket to) {
        long delay = oneWayNanos();
        BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(1_024);
        var _ = Waits.inThread("relay-reader", () -> {
            byte[] buffer = new byte[64 * 1024];
            try {
                int length;
                while ((length = from.getInputStream().read(buffer)) > 0) {
                    chunks.put(new Chunk(Arrays.copyOf(buffer, length), System.nanoTime() + delay));
                }
                return true;
            } finally {
                chunks.put(new Chunk(new byte[0], System.nanoTime() + delay));
            }
        });
        var _ = Waits.inThread("relay-writer", () -> {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                Chunk chunk;
                do {
                    chunk = chunks.take();
                    while (chunk.dueNanos - System.nanoTime() > 0) {
                        LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
                    }
                    to.getOutputStream().write(chunk.bytes);
                } while (chunk.bytes.length > 0);
                return true;
            } finally {
                chunks.clear(); // Frees a blocked reader.
            }
        });
    }
}
