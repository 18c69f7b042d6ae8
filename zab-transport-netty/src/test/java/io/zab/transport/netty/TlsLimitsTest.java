package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.testkit.transport.TestPeer;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.TlsFailures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limits on what a client can cost peer 2 before it is authenticated. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class TlsLimitsTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private final List<RawPeer> clients = new ArrayList<>();

    @AfterEach
    void closeClients() throws IOException {
        for (RawPeer client : clients) {
            client.close();
        }
    }

    private Tls tls(int id) {
        return AUTHORITY.peer(id).writePem(directory.resolve("" + id), AUTHORITY);
    }

    /** Connects from 127.0.0.{@code source}. */
    private RawPeer client(int source) throws IOException {
        InetAddress from = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) source});
        clients.add(
                new RawPeer(new Socket(peers.address(2).host(), peers.address(2).port(), from, 0)));
        return clients.get(clients.size() - 1);
    }

    @Test
    void closesTheOldestOfNineConnectionsFromOneAddress() throws IOException {
        TestPeer two = peers.open(2, tls(2));
        for (int i = 0; i <= PendingHandshakes.PER_ADDRESS_MAX; i++) {
            client(1);
        }

        assertThat(clients.get(0).bytesUntilClosed()).isZero();
        TlsPeers.reported(two, 0, "too many handshakes are pending");
        // The second is still open: it gets an alert.
        assertThat(clients.get(1).preface(1, 1).bytesUntilClosed()).isEqualTo(7);
        TlsPeers.exchange(peers.open(1, tls(1)), two);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void closesTheOldestOf65ConnectionsFromManyAddresses() throws IOException {
        peers.open(2, tls(2));
        for (int i = 0; i <= PendingHandshakes.TOTAL_MAX; i++) {
            client(1 + i);
        }

        assertThat(clients.get(0).bytesUntilClosed()).isZero();
        assertThat(clients.get(1).preface(1, 1).bytesUntilClosed()).isEqualTo(7);
    }

    @Test
    @Tag("long")
    void closesAStalledHandshakeAfterThreeSeconds() throws IOException {
        TestPeer two = peers.open(hello(2), NettyTransport.builder().tls(tls(2)), peers.addresses);

        assertThat(client(1).send(new byte[] {TlsFailures.HANDSHAKE_RECORD, 3}).bytesUntilClosed())
                .isZero();
        TlsPeers.reported(two, 0, "did not complete the handshake within 3000 ms");
    }

    /** A certificate from the right authority is not enough to lift the limit. */
    @Test
    void closesAConnectionThatSendsMoreThan64KibBeforeItsHello() throws IOException {
        TestPeer two = peers.open(2, tls(2));
        RawPeer client = new RawPeer(peers.connect(2, AUTHORITY.peer(9).context(AUTHORITY)));
        clients.add(client);

        client.preface(1, 1).send(ByteBuffer.allocate(8).putInt(64 << 10).array());
        // The write fails if the peer closes the connection first.
        var _ = catchThrowable(() -> client.send(new byte[(64 << 10) - 1]));

        TlsPeers.reported(two, 0, "it sent more than 65536 bytes before it was authenticated");
    }

    @Test
    void sendsOnlyAnAlertToAClientOfAnotherProtocol() throws IOException {
        TestPeer two = peers.open(2, TlsPeers.builder(tls(2)).allowPlaintext(true));

        RawPeer browser = client(1).send("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

        assertThat(browser.bytesUntilClosed()).isEqualTo(7);
        TlsPeers.reported(two, 0, "it sent bytes that are not TLS");
    }

    @Test
    void linksKeepWorkingWhileAHandshakeIsComputedAndItsConnectionCloses() throws Exception {
        BlockingTrust trust = new BlockingTrust();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(AUTHORITY.peer(2).keyStore(), TestKey.PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        TestPeer one = peers.open(1, tls(1));
        TestPeer two = peers.open(2, Tls.context(() -> context));
        TlsPeers.exchange(one, two);

        try {
            try (SSLSocket evicted = peers.connect(2, AUTHORITY.peer(9).context(AUTHORITY))) {
                evicted.startHandshake();
                assertThat(trust.entered.await(20, TimeUnit.SECONDS)).isTrue();
                TlsPeers.exchange(one, two);
                for (int i = 0; i < PendingHandshakes.PER_ADDRESS_MAX; i++) {
                    client(1);
                }
                TlsPeers.reported(two, 0, "too many handshakes are pending");
            }
            TlsPeers.exchange(one, two);
        } finally {
            trust.released.countDown();
        }
        TlsPeers.exchange(peers.open(3, tls(3)), two);
    }

    /** Trusts every certificate, but blocks on that of peer 9. */
    private static final class BlockingTrust implements X509TrustManager {
        final CountDownLatch entered = new CountDownLatch(1);
        final CountDownLatch released = new CountDownLatch(1);

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (Certificates.subject(chain[0]).contains("node-9")) {
                entered.countDown();
                try {
                    assertThat(released.await(100, TimeUnit.SECONDS)).isTrue();
                } catch (InterruptedException e) {
                    throw new CertificateException(e);
                }
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
