package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.concurrent.LogQueue;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.netty.frames.FramePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("integration")
@Timeout(120)
class ClosingTest {
    private static final int ROUNDS = 200;

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void capture() {
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void stopCapturing() {
        root.detachAppender(log);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionsThatArriveWhileTheTransportClosesLogNoStackTrace(boolean epoll) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var addresses = FreePorts.addresses(3);
            PeerAddress own = addresses.get(PeerId.of(1));
            NettyTransport transport = NettyTransport.builder().epoll(epoll).build();
            var _ = new TestPeer(transport, HandshakeTest.hello(1), addresses);
            closeUnderConnections(transport, new InetSocketAddress(own.host(), own.port()));
        }
    }

    @Test
    void connectionsThatArriveWhileTheClientPortClosesLogNoStackTrace() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            FramePort port = new FramePort(any, null, 100, (_, _) -> null);
            closeUnderConnections(port, port.address());
        }
    }

    private void closeUnderConnections(AutoCloseable server, InetSocketAddress address) throws Exception {
        CountDownLatch connected = new CountDownLatch(5);
        var caller = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 500 && connect(address, i % 2 == 0); i++) {
                connected.countDown();
            }
        });
        try (server) {
            connected.await();
        }
        caller.get();

        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        assertThat(log.list)
                .filteredOn(event ->
                        event.getThrowableProxy() != null && event.getLevel().isGreaterOrEqual(Level.INFO))
                .isEmpty();
    }

    private static boolean connect(InetSocketAddress address, boolean reset) {
        try (Socket socket = new Socket()) {
            socket.setSoLinger(reset, 0);
            socket.connect(address, 5_000);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
