package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.codec.MessageEncoder;
import io.zab.transport.netty.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests how peer 2 handles other versions, other protocols and floods of connections. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class HandshakeTest {
    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final String EXPECTS_TIMEOUT = "handshake-timeout";

    private final SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);
    private final PeerAddress address = addresses.get(PeerId.of(2));
    private final NettyTransport transport;
    private final TestPeer two;

    /** Tests that do not expect a handshake timeout get one longer than any pause of a busy machine. */
    HandshakeTest(TestInfo test) {
        transport = NettyTransport.builder()
                .handshakeMillis(test.getTags().contains(EXPECTS_TIMEOUT) ? 2_000 : 20_000)
                .build();
        two = new TestPeer(transport, hello(2), addresses);
    }

    @AfterEach
    void close() {
        two.close();
        transport.close();
    }

    // ---- Unidentified clients

    @Test
    void refusesAnUnknownVersionWithAReasonOnBothSides() throws Exception {
        try (RawPeer future = new RawPeer(address)) {
            future.preface(7, 9).readPreface();
            Wire.Refusal refusal = future.read().getRefusal();

            assertThat(refusal.getKind()).isEqualTo(Wire.Refusal.Kind.VERSION);
            assertThat(refusal.getWhy())
                    .contains("peer 2 supports versions 1 to 1", "the other side 7 to 9", "Upgrade");
            assertThat(reportOfUnknownClient()).contains("7 to 9", "Upgrade");
            assertThat(future.bytesUntilClosed()).isZero();
        }
    }

    @Test
    void sendsNothingToAClientOfAnotherProtocol() throws Exception {
        try (RawPeer browser = new RawPeer(address)) {
            browser.send("GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));

            assertThat(browser.bytesUntilClosed()).isZero();
            assertThat(reportOfUnknownClient()).contains("begins with 47455420");
        }
    }

    @Test
    @Tag(EXPECTS_TIMEOUT)
    void disconnectsASilentClient() throws Exception {
        try (RawPeer silent = new RawPeer(address)) {
            assertThat(silent.bytesUntilClosed()).isZero();
            assertThat(reportOfUnknownClient()).contains("did not complete the handshake within 2000 ms");
        }
    }

    @Test
    void rejectsALargeFrameBeforeTheHandshake() throws Exception {
        try (RawPeer unknownClient = new RawPeer(address)) {
            unknownClient
                    .preface(1, 1)
                    .send(java.nio.ByteBuffer.allocate(8).putInt(65_537).array());

            assertThat(reportOfUnknownClient()).contains("claims 65537 bytes");
            assertThat(unknownClient.bytesUntilClosed()).isLessThanOrEqualTo(HelloCodec.PREFACE_BYTES);
        }
    }

    @Test
    void aMessageBeforeTheHandshakeEndsTheConnection() throws Exception {
        try (RawPeer eager = new RawPeer(address)) {
            eager.preface(1, 1)
                    .send(MessageEncoder.encode(SampleMessages.ordinary(1))
                            .frame()
                            .build());

            assertThat(reportOfUnknownClient()).contains("ACK is unexpected");
            assertThat(two.all(LinkEvent.Received.class)).isEmpty();
        }
    }

    @Test
    void earlyReadyOrSecondHelloEndsTheConnection() throws Exception {
        try (RawPeer eager = new RawPeer(address)) {
            eager.preface(1, 1).ready();
            assertThat(reportOfUnknownClient()).contains("READY is unexpected");
        }
        try (RawPeer repeating = new RawPeer(address)) {
            repeating.hello(hello(1), 1).send(HelloCodec.encode(hello(1), 2));
            assertThat(reported(1)).contains("HELLO is unexpected");
        }
        assertThat(two.all(LinkEvent.Up.class)).isEmpty();
    }

    @Test
    void manySilentClientsDoNotLockOutAPeer() throws Exception {
        List<RawPeer> unknownClients = new ArrayList<>();
        for (int i = 0; i < 70; i++) {
            unknownClients.add(new RawPeer(address));
        }
        try (RawPeer one = new RawPeer(address)) {
            one.link(hello(1), 1);
            two.link(1);
        }

        // The oldest silent connection was evicted.
        assertThat(reportOfUnknownClient()).contains("has sent no hello, and too many handshakes");
        assertThat(unknownClients.get(0).bytesUntilClosed()).isZero();
        for (RawPeer unknownClient : unknownClients) {
            unknownClient.close();
        }
    }

    @Test
    void rateLimitsReportsOfBadHellos() throws Exception {
        Hello foreign = new Hello(
                "other",
                SampleMessages.peers(1, 2, 3),
                PeerId.of(1),
                opening(),
                null,
                1 << 20,
                HEARTBEAT,
                Duration.ofSeconds(1));
        long begin = System.nanoTime();
        for (int i = 0; i < 300; i++) {
            try (RawPeer bad = new RawPeer(address)) {
                bad.hello(foreign, i).readPreface();
                assertThat(bad.read().getRefusal().getKind()).isEqualTo(Wire.Refusal.Kind.MISMATCH);
            }
        }
        long intervals = (System.nanoTime() - begin) / Duration.ofMillis(20).toNanos();

        long reported = two.all(LinkEvent.Unreachable.class).stream()
                .filter(event -> String.valueOf(event.why()).contains("other"))
                .count();
        assertThat(reported).isBetween(1L, intervals + 2);
    }

    // ---- Helpers

    private String reportOfUnknownClient() {
        return reported(0);
    }

    private String reported(int peer) {
        return String.valueOf(two.next(
                        LinkEvent.Unreachable.class,
                        event -> event.peer() == peer
                                && !String.valueOf(event.why()).contains("connection refused"))
                .why());
    }

    static Hello hello(int id) {
        return hello(id, HEARTBEAT, Duration.ofSeconds(1));
    }

    static Hello hello(int id, Duration heartbeat, Duration followerTimeout) {
        return new Hello(
                "test",
                SampleMessages.peers(1, 2, 3),
                PeerId.of(id),
                opening(),
                null,
                1 << 20,
                heartbeat,
                followerTimeout);
    }

    private static Opening opening() {
        return new Opening(new StorageId(UUID.randomUUID()), new BootId(UUID.randomUUID()), Promise.NONE, Zxid.NONE);
    }
}
