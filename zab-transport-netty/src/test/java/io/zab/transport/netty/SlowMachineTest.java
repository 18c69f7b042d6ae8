package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.concurrent.Waiting;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.TestPeer;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the startup and handshake deadlines when this process or a peer gets little CPU time. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class SlowMachineTest {
    private final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);
    private final CountDownLatch released = new CountDownLatch(1);

    @Test
    void reportsABlockedEventLoopWithItsStack() {
        try (NettyTransport transport =
                NettyTransport.builder().threads(1).bindMillis(100).build()) {
            occupy(transport.loops().retain());
            try {
                assertThatThrownBy(() -> new TestPeer(transport, hello(2), addresses))
                        .isInstanceOf(StartException.class)
                        .hasMessageContaining("did not respond within 100 ms")
                        .hasMessageContaining("zab-network-1");
            } finally {
                released.countDown();
                transport.loops().release(System.nanoTime());
            }
        }
    }

    @Test
    void waitsForASlowHelloIfTheFollowerTimeoutIsLong() throws Exception {
        try (NettyTransport transport =
                        NettyTransport.builder().threads(1).handshakeMillis(100).build();
                TestPeer two =
                        new TestPeer(transport, hello(2, Duration.ofSeconds(1), Duration.ofSeconds(30)), addresses);
                RawPeer slow = new RawPeer(addresses.get(PeerId.of(2)))) {
            // Timers of one loop fire in order, so a handshake timer of 100 ms would have fired before this one.
            transport
                    .loops()
                    .retain()
                    .schedule(() -> {}, 200, TimeUnit.MILLISECONDS)
                    .get();
            transport.loops().release(System.nanoTime());

            slow.hello(hello(1), 1).readPreface();
            assertThat(slow.read().hasHello()).isTrue();
            slow.ready();
            two.link(1);
        }
    }

    private void occupy(EventLoop loop) {
        loop.execute(() -> Waiting.uninterruptibly(
                System.nanoTime() + TimeUnit.MINUTES.toNanos(1), left -> released.await(left, TimeUnit.NANOSECONDS)));
    }
}
