package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.LinkLoss;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which failures to connect are reported to {@link LinkListener#connectionRefused}. */
@ExtendWith(NoLeaks.class)
@Tag("integration")
class ConnectionRefusedTest {
    private static final PeerId CLOSED = PeerId.of(2);
    private static final PeerId SILENT = PeerId.of(3);

    @ParameterizedTest(name = "epoll={0}")
    @ValueSource(booleans = {true, false})
    void closedPortRefusesAndSilentPortDoesNot(boolean epoll) throws Exception {
        SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);
        PeerAddress silent = addresses.get(SILENT);
        Refusals refusals = new Refusals();
        try (ServerSocket server = new ServerSocket(silent.port(), 50, InetAddress.getByName(silent.host()));
                NettyTransport transport = NettyTransport.builder().epoll(epoll).build();
                Endpoint _ = transport.open(() -> hello(1), addresses, refusals)) {
            server.setSoTimeout(60_000);
            server.accept().close();

            assertThat(refusals.closedRefused.await(60, SECONDS)).isTrue();
            assertThat(refusals.silentUnreachable.await(60, SECONDS)).isTrue();
        }
        assertThat(refusals.refused).containsExactly(CLOSED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Connection refused: /127.0.0.1:7401                                            |   0 | true
            Connection refused: no further information                                     |  30 | true
            Verbindungsaufbau abgelehnt: /127.0.0.1:7401                                   |   0 | true
            Connection timed out: /127.0.0.1:7401                                          |   3 | false
            Die Wartezeit ist abgelaufen: /127.0.0.1:7401                                  | 127 | false
            finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:7401 |   0 | true
            finishConnect(..) failed with error(-111): Verbindungsaufbau abgelehnt         |  30 | true
            finishConnect(..) failed with error(-110): Connection timed out                |   3 | false
            connect(..) failed with error(-99): Cannot assign requested address            |   0 | false
            """)
    void recognisesRefusalInAnyLanguage(String message, long elapsedSeconds, boolean refusal) {
        assertThat(ConnectFailures.isRefusal(new ConnectException(message), SECONDS.toNanos(elapsedSeconds)))
                .isEqualTo(refusal);
    }

    @Test
    void nettyTimeoutAndMissingRouteAreNoRefusals() {
        assertThat(ConnectFailures.isRefusal(new ConnectTimeoutException("connection timed out after 50 ms"), 0))
                .isFalse();
        assertThat(ConnectFailures.isRefusal(new NoRouteToHostException("No route to host"), 0))
                .isFalse();
    }

    static class Refusals implements LinkListener {
        final Set<PeerId> refused = ConcurrentHashMap.newKeySet();
        final CountDownLatch closedRefused = new CountDownLatch(1);
        final CountDownLatch silentUnreachable = new CountDownLatch(1);

        @Override
        public void connectionRefused(PeerId peer) {
            refused.add(peer);
            if (CLOSED.equals(peer)) {
                closedRefused.countDown();
            }
        }

        @Override
        public void unreachable(PeerId peer, String why) {
            if (SILENT.equals(peer)) {
                silentUnreachable.countDown();
            }
        }

        @Override
        public void linkUp(long link, Hello hello) {}

        @Override
        public void message(PeerId from, long link, Message message) {}

        @Override
        public void heard(PeerId from, long link) {}

        @Override
        public void linkDown(PeerId peer, long link, LinkLoss loss, String detail) {}
    }
}
