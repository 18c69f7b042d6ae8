package io.zab.benchmarks.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends datagrams from the first host to the second, which returns them. */
@Tag("long")
class NetworkTest {
    private static final int PORT = 7_000;
    private static final int DATAGRAMS = 100;

    @TempDir
    Path directory;

    private record Echo(int returned, long fastestMillis, long slowestMillis) {}

    @Test
    void linkLosesDelaysAndLimitsPacketsAsConfigured() throws Exception {
        Optional<String> missing = Network.missing();
        assumeTrue(missing.isEmpty(), missing::get);
        try (Network network = new Network(Network.compileSwitch(directory), 2);
                ChildJvm sender = new ChildJvm(network.launcher(0), List.of(), Probe.class, List.of("send"));
                ChildJvm mirror = new ChildJvm(network.launcher(1), List.of(), Probe.class, List.of("return"))) {
            mirror.receive(Waits.LIMIT);

            network.impair(0, 1, Impairment.loss(30));
            assertThat(send(sender, 100).returned())
                    .as("49 of 100 survive both directions")
                    .isBetween(20, 80);

            network.impair(0, 1, Impairment.packetsUpTo(200));
            assertThat(send(sender, 100).returned()).isEqualTo(DATAGRAMS);
            assertThat(send(sender, 200).returned()).isZero();

            network.impair(0, 1, Impairment.delay(150));
            assertThat(send(sender, 100).fastestMillis()).isGreaterThanOrEqualTo(300);

            network.impair(0, 1, Impairment.rate(1_000));
            assertThat(send(sender, 100).slowestMillis())
                    .as("each direction takes 128 ms")
                    .isGreaterThanOrEqualTo(256);
        }
    }

    private static Echo send(ChildJvm sender, int bytes) throws Exception {
        sender.send(String.valueOf(bytes));
        return new Gson().fromJson(sender.receive(Waits.LIMIT), Echo.class);
    }

    /** The process on either host. The sender gets the size of its datagrams, and replies with an {@link Echo}. */
    public static final class Probe {
        private static final int SILENCE_MILLIS = 4_000;

        private Probe() {}

        public static void main(String[] arguments) throws Exception {
            BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
            ChildJvm.listenToParent(requests::add);
            try (DatagramSocket socket = new DatagramSocket(PORT)) {
                while (arguments[0].equals("send")) {
                    ChildJvm.reply(new Gson().toJson(exchange(socket, Integer.parseInt(requests.take()))));
                }
                ChildJvm.reply("listening");
                while (true) {
                    DatagramPacket packet = new DatagramPacket(new byte[1_500], 1_500);
                    socket.receive(packet);
                    socket.send(packet);
                }
            }
        }

        private static Echo exchange(DatagramSocket socket, int bytes) throws IOException {
            var packet = new DatagramPacket(new byte[bytes], bytes, new InetSocketAddress(Network.address(1), PORT));
            long start = System.nanoTime();
            for (int i = 0; i < DATAGRAMS; i++) {
                socket.send(packet);
            }
            socket.setSoTimeout(SILENCE_MILLIS);
            var millis = new LongSummaryStatistics();
            try {
                while (millis.getCount() < DATAGRAMS) {
                    socket.receive(packet);
                    millis.accept((System.nanoTime() - start) / 1_000_000);
                }
            } catch (SocketTimeoutException _) {
                // The others are lost.
            }
            return new Echo((int) millis.getCount(), millis.getMin(), millis.getMax());
        }
    }
}
