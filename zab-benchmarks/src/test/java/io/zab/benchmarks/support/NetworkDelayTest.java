package io.zab.benchmarks.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.benchmarks.cluster.Loopback;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class NetworkDelayTest {
    @AfterEach
    void removeDelay() {
        apply("0");
    }

    @Test
    void delaysBothDirectionsAndPassesOnTheEndOfTheStream() throws Exception {
        apply("100");
        int port = Loopback.freePorts(1).get(0);
        try (ServerSocket listener =
                        new ServerSocket(NetworkDelay.bindPort(port), 1, InetAddress.getLoopbackAddress());
                Socket caller = new Socket(listener.getInetAddress(), port)) {
            listener.setSoTimeout(30_000);
            caller.setSoTimeout(30_000);
            long start;
            try (Socket server = listener.accept()) {
                server.setSoTimeout(30_000);
                start = System.nanoTime();
                caller.getOutputStream().write(new byte[] {1, 2});
                server.getOutputStream().write(server.getInputStream().readNBytes(2));
            }

            assertThat(caller.getInputStream().readAllBytes()).containsExactly(1, 2);
            assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(100_000_000);
        }
    }

    @Test
    void rejectsANegativeTime() {
        assertThatThrownBy(() -> apply("-1")).hasMessage("--round-trip is -1.0. Use 0 to 200");
    }

    private static void apply(String millis) {
        NetworkDelay delay = new NetworkDelay();
        CommandLine commandLine = new CommandLine(delay);
        commandLine.parseArgs("--round-trip=" + millis);
        delay.apply(commandLine);
    }
}
