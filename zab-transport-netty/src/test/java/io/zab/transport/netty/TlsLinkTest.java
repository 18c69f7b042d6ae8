package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.wire.Wire;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests an established TLS link from a scripted peer 1, whose encrypted bytes the test can read and change. */
@Tag("long")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
class TlsLinkTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final String MARKER = "the payload is confidential";

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private final TappedSocket wire = new TappedSocket();
    private TestPeer two;
    private RawPeer one;

    /** Sees the bytes in both directions as a relay would, and can change those that it sends. */
    private static final class TappedSocket extends Socket {
        final ByteArrayOutputStream sent = new ByteArrayOutputStream();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        UnaryOperator<byte[]> change = UnaryOperator.identity();

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    sent.write(bytes, offset, length);
                    out.write(change.apply(Arrays.copyOfRange(bytes, offset, offset + length)));
                }
            };
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    int count = in.read(bytes, offset, length);
                    received.write(bytes, offset, Math.max(0, count));
                    return count;
                }
            };
        }
    }

    @BeforeEach
    void link() throws IOException {
        two = peers.open(
                2,
                TlsPeers.builder(AUTHORITY.peer(2).writePem(directory, AUTHORITY))
                        .queueBytesMax(16 << 20));
        PeerAddress to = peers.address(2);
        wire.setReceiveBufferSize(64 << 10);
        wire.connect(new InetSocketAddress(to.host(), to.port()), 20_000);
        one = new RawPeer(
                AUTHORITY.peer(1).context(AUTHORITY).getSocketFactory().createSocket(wire, to.host(), to.port(), true));
        one.link(TlsPeers.helloOf(1), 1);
        two.link(1);
    }

    @AfterEach
    void close() throws IOException {
        wire.close();
    }

    @Test
    void relaySeesNeitherPrefaceNorNamesNorPayload() throws IOException {
        two.endpoint().disconnect(PeerId.of(1), two.link(1), MARKER);

        assertThat(one.read().getGoodbye().getWhy()).isEqualTo(MARKER);
        for (ByteArrayOutputStream direction : List.of(wire.sent, wire.received)) {
            assertThat(direction.toString(StandardCharsets.ISO_8859_1))
                    .hasSizeGreaterThan(500)
                    .doesNotContain("ZABP", "zab://", "node-", MARKER);
        }
    }

    @Test
    void alteredRecordBreaksTheLinkAndIsNotDelivered() throws IOException {
        wire.change = record -> {
            record[record.length / 2] ^= 1;
            return record;
        };

        one.send(Wiring.bytes(List.of(SampleMessages.ordinary(1))));

        assertBrokenByTls();
        assertThat(two.all(LinkEvent.Received.class)).isEmpty();
    }

    @Test
    void replayedRecordBreaksTheLinkAndIsDeliveredOnce() throws IOException {
        wire.change = record ->
                ByteBuffer.allocate(2 * record.length).put(record).put(record).array();

        one.send(Wiring.bytes(List.of(SampleMessages.ordinary(1))));

        assertBrokenByTls();
        assertThat(two.all(LinkEvent.Received.class)).hasSize(1);
    }

    @Test
    void injectedPlaintextBreaksTheLinkAndIsNotQuoted() throws IOException {
        wire.change = _ -> MARKER.getBytes(StandardCharsets.US_ASCII);

        one.send(new byte[1]);

        assertThat(two.next(LinkEvent.Down.class).detail())
                .contains("bytes that are not TLS")
                .doesNotContain(MARKER, "746865");
    }

    @Test
    void replayedConnectionIsRefusedAndLeavesTheLinkUp() throws IOException {
        try (RawPeer replay = new RawPeer(peers.address(2))) {
            replay.send(wire.sent.toByteArray());
            TlsPeers.reported(two, 0, "TLS failed");
        }

        two.send(1, SampleMessages.ordinary(1));
        assertThat(one.read().hasAck()).isTrue();
        assertThat(two.all(LinkEvent.Up.class)).hasSize(1);
    }

    @Test
    void heartbeatOvertakesALargeMessageThatIsSentInFullRecords() throws IOException {
        int bytes = 8 << 20;
        two.send(1, SampleMessages.records(1, bytes));
        long before = one.read().getRawHere();
        two.send(1, SampleMessages.urgent(2));
        two.send(1, SampleMessages.ordinary(3));

        Wire.Frame frame = one.read();
        while (!frame.hasHeartbeat()) {
            before += frame.getRawHere();
            frame = one.read();
        }
        // Only the bytes in both kernels' buffers may precede the heartbeat.
        assertThat(before).isLessThan(6 << 20);
        while (!frame.hasAck()) {
            frame = one.read();
        }
        // A full record adds 38 bytes to 16 KiB, which is 0.23%.
        assertThat(wire.received.size()).isBetween(bytes, bytes + bytes / 200);
    }

    @Test
    void peerThatDoesNotReadCostsBoundedMemory() {
        long link = two.link(1);
        Message chunk = SampleMessages.chunk(1, 64 << 10);
        for (int i = 0; i < 1024; i++) {
            two.endpoint().send(PeerId.of(1), link, chunk);
        }

        assertThat(two.next(LinkEvent.Down.class).detail()).contains("are queued for sending");
    }

    @Test
    void resetIsNoticedWithoutATimer() throws IOException {
        wire.setSoLinger(true, 0);
        wire.close();

        assertThat(two.next(LinkEvent.Down.class).loss()).isEqualTo(LinkLoss.RESET);
    }

    private void assertBrokenByTls() {
        LinkEvent.Down down = two.next(LinkEvent.Down.class);
        assertThat(down.loss()).isEqualTo(LinkLoss.BROKEN_HERE);
        assertThat(down.detail()).contains("TLS failed");
    }
}
