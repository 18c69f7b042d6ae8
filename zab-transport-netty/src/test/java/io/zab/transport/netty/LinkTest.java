package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.wire.Wire;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests an established link whose remote peer is slow, silent or dead, or sends malformed frames. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class LinkTest {
    private final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);
    private final NettyTransport transport = NettyTransport.builder()
            .queueBytesMax(16 << 20)
            .handshakeMillis(20_000)
            .build();
    /** A raw peer answers no ping, so only the tests of the idle check shorten this peer's follower timeout. */
    private final TestPeer two = new TestPeer(transport, TlsPeers.helloOf(2), addresses);

    private final PeerAddress address = addresses.get(PeerId.of(2));

    @AfterEach
    void close() {
        two.close();
        transport.close();
    }

    @Test
    void malformedFrameBreaksTheLinkWithAReasonOnBothSides() throws Exception {
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);

            one.send(Wire.Frame.newBuilder()
                    .setAck(Wire.Ack.newBuilder().setDurable(-1))
                    .build());

            LinkEvent.Down down = two.next(LinkEvent.Down.class);
            assertThat(down.loss()).isEqualTo(LinkLoss.BROKEN_HERE);
            assertThat(down.detail()).contains("zxid must not be negative");
            assertThat(one.read().getGoodbye().getWhy()).contains("zxid must not be negative");
        }
    }

    @Test
    void aPeerMayNotForwardInAnothersName() throws Exception {
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);

            one.send(Wiring.bytes(java.util.List.of(SampleMessages.forward(PeerId.of(3), 1, 10))));

            assertThat(two.next(LinkEvent.Down.class).detail()).contains("Peer 1 may not forward");
        }
    }

    @Test
    void aProcessThatDiesIsNoticedWithoutATimer() throws Exception {
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);

            one.reset();

            // RESET shows that the kernel reported it. The idle check would report BROKEN_HERE.
            assertThat(two.next(LinkEvent.Down.class).loss()).isEqualTo(LinkLoss.RESET);
        }
    }

    @Test
    void pingsAnIdleLinkAndThenBreaksIt() throws Exception {
        two.hello(hello(2));
        try (RawPeer one = new RawPeer(address)) {
            one.link(hello(1), 1);
            two.link(1);

            assertThat(one.read().hasPing()).isTrue();

            LinkEvent.Down down = two.next(LinkEvent.Down.class);
            assertThat(down.loss()).isEqualTo(LinkLoss.BROKEN_HERE);
            assertThat(down.detail()).contains("nothing received for");
        }
    }

    @Test
    void pongKeepsTheLinkButIsNotReportedAsLiveness() throws Exception {
        two.hello(hello(2));
        try (RawPeer one = new RawPeer(address)) {
            one.link(hello(1), 1);
            long link = two.link(1);
            for (int i = 0; i < 5; i++) {
                assertThat(one.read().hasPing()).isTrue();
                one.send(Wire.Frame.newBuilder()
                        .setPong(Wire.Pong.getDefaultInstance())
                        .build());
            }
            assertThat(two.link(1)).isEqualTo(link);
            assertThat(two.all(LinkEvent.Heard.class)).isEmpty();
        }
    }

    @Test
    void piecesOfALargeMessageAreReportedAsLiveness() throws Exception {
        byte[] bytes = Wiring.bytes(java.util.List.of(SampleMessages.chunk(1, 300_000)));
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);
            // Send slowly. Liveness is first reported a quarter of a heartbeat interval after the link is up.
            int half = bytes.length / 2;
            long begin = System.nanoTime();
            int sent = 0;
            while (sent < half) {
                if (System.nanoTime() - begin > 1_000_000L * sent / 2_000) {
                    one.send(java.util.Arrays.copyOfRange(bytes, sent, Math.min(half, sent + 2_000)));
                    sent = Math.min(half, sent + 2_000);
                }
            }

            two.next(LinkEvent.Heard.class);
            assertThat(two.all(LinkEvent.Received.class)).isEmpty();
            one.send(java.util.Arrays.copyOfRange(bytes, half, bytes.length));
            assertThat(two.next(LinkEvent.Received.class).message()).isEqualTo(SampleMessages.chunk(1, 300_000));
        }
    }

    @Test
    void aPeerThatDoesNotReadCostsBoundedMemory() throws Exception {
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);

            // Send the same chunk for 64 MiB. At the limit the link breaks and the rest is dropped.
            var chunk = SampleMessages.chunk(1, 64 << 10);
            long link = two.link(1);
            for (int i = 0; i < 1024; i++) {
                two.endpoint().send(PeerId.of(1), link, chunk);
            }

            LinkEvent.Down down = two.next(LinkEvent.Down.class);
            assertThat(down.loss()).isEqualTo(LinkLoss.BROKEN_HERE);
            assertThat(down.detail()).contains("are queued for sending");
        }
    }

    @Test
    void sendDoesNotThrowAfterTheTransportIsClosed() throws Exception {
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);
            PeerConnector connector =
                    ((NettyEndpoint) two.endpoint()).connectors().get(PeerId.of(1));
            // Hold the link like a thread that is inside send() when the transport closes.
            Link link = connector == null ? null : connector.link();
            assertThat(link).isNotNull();

            transport.close();

            assertThatCode(() -> link.send(SampleMessages.ordinary(1))).doesNotThrowAnyException();
        }
    }

    @Test
    void anUrgentMessageOvertakesALargeOneInItsMiddle() throws Exception {
        try (RawPeer one = new RawPeer(address)) {
            one.link(TlsPeers.helloOf(1), 1);
            two.link(1);

            two.send(1, SampleMessages.records(1, 12 << 20));
            long before = one.read().getRawHere();
            assertThat(before).as("the first piece").isPositive();
            two.send(1, SampleMessages.ordinary(2));
            two.send(1, SampleMessages.urgent(3));

            Wire.Frame frame = one.read();
            while (!frame.hasHeartbeat()) {
                before += frame.getRawHere();
                frame = one.read();
            }
            // Only the bytes in both kernels' buffers may precede the heartbeat.
            assertThat(before).isLessThan(6 << 20);
            while (!frame.hasAck()) {
                before += frame.getRawHere();
                frame = one.read();
            }
            assertThat(before).isGreaterThan(12 << 20);
        }
    }
}
