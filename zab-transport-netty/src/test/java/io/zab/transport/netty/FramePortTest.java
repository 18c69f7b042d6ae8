package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.transport.netty.frames.Dialer;
import io.zab.transport.netty.frames.FramePort;
import io.zab.transport.netty.frames.FrameSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
@Timeout(120)
class FramePortTest {
    private static final int FRAME_BYTES_MAX = 1 << 20;
    private static final int PENDING_MAX = 4;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final TestAuthority authority = new TestAuthority("clients");

    private final class Client implements FrameSocket.Listener {
        final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        final FrameSocket socket;

        Client(int port, SSLContext tls, byte[] first) {
            var address = InetSocketAddress.createUnresolved(LOOPBACK.getHostAddress(), port);
            Dialer dialer = new Dialer(List.of(address), tls == null ? null : () -> tls);
            opened.push(dialer);
            socket = dialer.dial(FRAME_BYTES_MAX, this).socket();
            socket.send(first);
        }

        Client(FramePort port, SSLContext tls) {
            this(port.address().getPort(), tls, new byte[1]);
        }

        @Override
        public void onFrame(byte[] frame) {
            events.add(frame);
        }

        @Override
        public void onClosed(String reason) {
            events.add(reason);
        }

        Client assertEchoes() throws InterruptedException {
            socket.send(new byte[] {7});
            assertThat(events.take()).isEqualTo(new byte[] {7});
            return this;
        }

        void assertClosed(String reason) throws InterruptedException {
            assertThat(events.take()).asString().contains(reason);
        }
    }

    /** Opens a port that accepts a first frame of zeros, and echoes the later frames. */
    private FramePort port(Supplier<SSLContext> tls) throws IOException {
        FramePort port = new FramePort(new InetSocketAddress(LOOPBACK, 0), tls, PENDING_MAX, (socket, first) -> {
            socket.limitFrames(FRAME_BYTES_MAX);
            if (first[0] != 0) {
                return null;
            }
            return new FrameSocket.Listener() {
                @Override
                public void onFrame(byte[] frame) {
                    socket.send(frame);
                }

                @Override
                public void onClosed(String reason) {}
            };
        });
        opened.push(port);
        return port;
    }

    private static SSLContext keysFrom(TestAuthority issuer) {
        return issuer.request("CN=server").address(LOOPBACK).issue().context(issuer);
    }

    private Socket rawSocket(FramePort port) throws IOException {
        Socket socket = new Socket(LOOPBACK, port.address().getPort());
        socket.setSoTimeout(60_000);
        opened.push(socket);
        return socket;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void framesOfAnySizeArriveWholeAndInOrder(boolean encrypted) throws Exception {
        SSLContext keys = encrypted ? keysFrom(authority) : null;
        Client client = new Client(port(encrypted ? () -> keys : null), keys);
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> frames = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            frames.add(new byte[i == 100 ? FRAME_BYTES_MAX : 1 + random.nextInt(1 << random.nextInt(16))]);
            random.nextBytes(frames.get(i));
            client.socket.send(frames.get(i));
        }
        for (byte[] frame : frames) {
            assertThat(client.events.take()).isEqualTo(frame);
        }
        assertThat(client.socket.bufferedBytes()).isZero();
    }

    @Test
    void greetingAndLengthKeepTheirBytes() throws Exception {
        Socket socket = rawSocket(port(null));
        socket.getOutputStream().write(HexFormat.of().parseHex("7a616201" + "0000000100" + "00000002abcd"));

        assertThat(HexFormat.of().formatHex(socket.getInputStream().readNBytes(10)))
                .isEqualTo("7a616202" + "00000002abcd");
    }

    @Test
    void oversizedFrameClosesOnlyItsConnection() throws Exception {
        FramePort port = port(null);
        Client neighbour = new Client(port, null).assertEchoes();
        Client sender = new Client(port, null).assertEchoes();

        sender.socket.send(new byte[FRAME_BYTES_MAX + 1]);

        assertThat(sender.events.take()).isInstanceOf(String.class);
        assertThat(new Client(port.address().getPort(), null, new byte[8193]).events.take())
                .isInstanceOf(String.class);
        neighbour.assertEchoes();
    }

    @Test
    void socketsWithoutATokenEvictOnlyEachOther() throws Exception {
        FramePort port = port(null);
        Client client = new Client(port, null).assertEchoes();
        Socket oldest = rawSocket(port);
        for (int i = 0; i < 3 * PENDING_MAX; i++) {
            rawSocket(port);
        }

        new Client(port, null).assertEchoes();

        client.assertEchoes();
        oldest.setSoTimeout(1);
        assertThat(oldest.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void newCertificateAppliesOnlyToNewConnections() throws Exception {
        AtomicReference<SSLContext> keys = new AtomicReference<>(keysFrom(authority));
        FramePort port = port(keys::get);
        Client early = new Client(port, keys.get()).assertEchoes();

        keys.set(keysFrom(new TestAuthority("next")));

        new Client(port, keys.get()).assertEchoes();
        new Client(port, keysFrom(authority)).assertClosed("rejects its certificate");
        early.assertEchoes();
    }

    @Test
    void eachFailureToConnectNamesItsCause() throws Exception {
        SSLContext keys = keysFrom(authority);
        SSLContext otherHost =
                authority.request("CN=server").dnsName("other").issue().context(authority);
        FramePort plain = port(null);

        new Client(port(() -> otherHost), keys).assertClosed("No subject alternative names matching");
        new Client(port(() -> keys), null).assertClosed("it requires TLS");
        new Client(plain, keys).assertClosed("it does not use TLS");
        new Client(plain.address().getPort(), null, new byte[] {1}).assertClosed("closed the connection");
        plain.close();
        new Client(plain, null).assertClosed("cannot be reached");
    }
}
