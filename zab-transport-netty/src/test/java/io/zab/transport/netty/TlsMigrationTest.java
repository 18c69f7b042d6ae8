package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.netty.keys.TlsFailures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests links between peers in different stages of a migration from plaintext to TLS. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class TlsMigrationTest {
    private static final TestKey KEY = TestAuthority.selfSigned();

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private static NettyTransport.Builder plaintext() {
        return NettyTransport.builder().handshakeMillis(20_000);
    }

    private NettyTransport.Builder secured() {
        return TlsPeers.builder(
                Tls.sharedKey(TestKey.write(directory.resolve("cluster.key"), KEY.keyPem() + KEY.chainPem())));
    }

    @Test
    void migratingPeerLinksWithBothKindsAndListsItsPlaintextLinks() {
        TestPeer one = peers.open(1, plaintext());
        TestPeer two = peers.open(2, secured().allowPlaintext(true));
        TestPeer three = peers.open(3, secured());
        TlsPeers.exchange(one, two);
        TlsPeers.exchange(three, two);

        assertThat(peers.security(2).plaintextLinks()).containsExactly(PeerId.of(1));
        assertThat(peers.security(2).plaintextAllowed()).isTrue();
        assertThat(peers.security(3).plaintextAllowed()).isFalse();
        assertThat(peers.security(3).tlsEnabled()).isTrue();
        assertThat(peers.logged("accepting plaintext connections"))
                .singleElement()
                .asString()
                .containsPattern("^WARN \\[[\\w.-]+] Peer 2: ");
        assertThat(peers.logged("is up without TLS")).singleElement().asString().contains("Peer 2: link to peer 1");

        one.close();
        two.next(LinkEvent.Down.class);
        TlsPeers.exchange(peers.open(1, secured().allowPlaintext(true)), two);

        assertThat(peers.security(2).plaintextLinks()).isEmpty();
    }

    @Test
    void plaintextTransportReportsAllLinksAndNoCertificate() {
        TlsPeers.exchange(peers.open(1, plaintext()), peers.open(2, plaintext()));

        SecurityStatus status = peers.security(1);

        assertThat(status.tlsEnabled()).isFalse();
        assertThat(status.plaintextAllowed()).isTrue();
        assertThat(status.certificateExpiry()).isNull();
        assertThat(status.lastReloadError()).isNull();
        assertThat(status.plaintextLinks()).containsExactly(PeerId.of(2));
    }

    @Test
    void bothSidesSayWhichSettingIsMissingWhenPlaintextMeetsTls() {
        TestPeer one = peers.open(1, plaintext());
        TestPeer two = peers.open(2, secured());

        TlsPeers.reported(one, 2, "it requires TLS, but this node has none. Set tls(...) here");
        TlsPeers.reported(one, 0, "it uses TLS, but this node does not. Set tls(...) here");
        TlsPeers.reported(two, 1, "If that peer runs without TLS, set tls(...) there");
        TlsPeers.reported(two, 0, "it connected without TLS, which this node requires");
        assertThat(two.all(LinkEvent.Up.class)).isEmpty();
    }

    /** The higher id wins crossed connections, but not with an attempt that can never succeed. */
    @Test
    void pendingTlsDialNeverFallsBackAndYieldsToAPlaintextConnection() throws IOException {
        try (ServerSocket server = new ServerSocket()) {
            server.setReuseAddress(true);
            server.setSoTimeout(20_000);
            server.bind(new InetSocketAddress(
                    peers.address(1).host(), peers.address(1).port()));
            TestPeer two = peers.open(2, secured().allowPlaintext(true));
            for (int i = 0; i < 2; i++) {
                try (Socket failed = server.accept()) {
                    assertThat(failed.getInputStream().read()).isEqualTo(TlsFailures.HANDSHAKE_RECORD);
                }
            }

            try (Socket pending = server.accept();
                    RawPeer one = new RawPeer(peers.address(2))) {
                assertThat(pending.getInputStream().read()).isEqualTo(TlsFailures.HANDSHAKE_RECORD);
                one.link(TlsPeers.helloOf(1), 1);
                assertThat(two.link(1)).isPositive();
            }
        }
    }

    @Test
    void diallerRefusesPlaintextFromTheServer() throws IOException {
        try (ServerSocket server = new ServerSocket()) {
            server.setReuseAddress(true);
            server.setSoTimeout(20_000);
            server.bind(new InetSocketAddress(
                    peers.address(1).host(), peers.address(1).port()));
            TestPeer two = peers.open(2, secured().allowPlaintext(true));

            try (RawPeer eager = new RawPeer(server.accept())) {
                eager.preface(1, 1);
                TlsPeers.reported(two, 1, "Check the address");
            }
            assertThat(two.all(LinkEvent.Up.class)).isEmpty();
        }
    }
}
