package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.zab.testkit.transport.LinkEvent;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests whom peer 2 refuses, as acceptor and as dialler, and that its link to the real peer 1 survives. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(NoLeaks.class)
@Tag("integration")
class TlsAuthenticationTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private TestPeer one;
    private TestPeer two;

    private void linkRealPeers() {
        one = peers.open(1, AUTHORITY.peer(1).writePem(directory.resolve("1"), AUTHORITY));
        two = peers.open(2, AUTHORITY.peer(2).writePem(directory.resolve("2"), AUTHORITY));
        TlsPeers.exchange(one, two);
    }

    private void assertLinkSurvived() {
        TlsPeers.exchange(one, two);
        assertThat(two.all(LinkEvent.Up.class)).hasSize(1);
        assertThat(two.all(LinkEvent.Down.class)).isEmpty();
    }

    /** Each case creates a certificate that must not pass as the given peer, and has a pattern for the report. */
    static Stream<Arguments> impostors() {
        return Stream.of(
                impostor(
                        "foreign authority",
                        id -> new TestAuthority("foreign").requestFor(id),
                        "not trusted.*issuer \"CN=foreign\", which is not in the trust file .*ca.crt"),
                impostor(
                        "authority of the same name",
                        id -> new TestAuthority("authority").requestFor(id),
                        "not trusted.*fails validation against the issuer \"CN=authority\""),
                impostor(
                        "expired",
                        id -> AUTHORITY.requestFor(id).expired(),
                        "has expired: it is valid from 2.* to 2.*, and the local time is 2"),
                impostor(
                        "not yet valid",
                        id -> AUTHORITY.requestFor(id).valid(Duration.ofDays(1), Duration.ofDays(2)),
                        "is not yet valid"),
                impostor(
                        "wrong usage",
                        id -> AUTHORITY.requestFor(id).usages(KeyPurposeId.id_kp_codeSigning),
                        "extended key usage \\[1.3.6.1.5.5.7.3.3\\], but a node needs both"),
                impostor(
                        "weak key",
                        id -> AUTHORITY.requestFor(id).keys(TestAuthority.keyPair("RSA", 1024)),
                        "has 1024 bits"),
                impostor(
                        "other id",
                        id -> AUTHORITY.requestFor(id * 10),
                        "must have the URI name zab://test/(\\d) .* but has zab://test/\\10"),
                impostor(
                        "other cluster",
                        id -> AUTHORITY.requestFor(id).uris("zab://test2/" + id),
                        "but has zab://test2/"),
                impostor(
                        "two names",
                        id -> AUTHORITY.requestFor(id).uris("zab://test/" + id, "zab://test/9"),
                        "and no other for this cluster"),
                impostor(
                        "name only as common name and DNS name",
                        id -> AUTHORITY.request("CN=zab://test/" + id).dnsName("localhost"),
                        "but has no URI name"),
                impostor(
                        "control characters in a long subject",
                        _ -> AUTHORITY.request("CN=a\u001b[2J\u2028" + "b ".repeat(500)),
                        "\"CN=a\\?\\[2J\\?[b ]{1,160}\\.\\.\\.\""));
    }

    private static Arguments impostor(String name, IntFunction<TestAuthority.Request> request, String report) {
        return arguments(name, request, report);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("impostors")
    void refusesAnImpostorInBothDirections(String name, IntFunction<TestAuthority.Request> request, String report)
            throws Exception {
        linkRealPeers();

        // If this hello were accepted, it would break the link: it is newer and names the same process.
        assertRefused(peers.connect(2, request.apply(1).issue().context(AUTHORITY)));
        assertThat(TlsPeers.reported(two, 0, "127.0.0.1")).containsPattern(report);

        try (SSLServerSocket server = listenAsThree(request.apply(3).issue().context(AUTHORITY))) {
            assertThat(reportAboutThree(server)).containsPattern(report);
        }
        assertLinkSurvived();
    }

    @Test
    void refusesAClientWithoutACertificate() throws Exception {
        linkRealPeers();

        assertRefused(peers.connect(2, TestKey.context(new KeyManager[0], AUTHORITY)));

        TlsPeers.reported(two, 0, "it presented no certificate");
        assertLinkSurvived();
    }

    @Test
    void refusesTls12InBothDirections() throws Exception {
        linkRealPeers();

        SSLSocket client = peers.connect(2, AUTHORITY.peer(1).context(AUTHORITY));
        client.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertRefused(client);
        TlsPeers.reported(two, 0, "it does not offer TLS 1.3");

        try (SSLServerSocket server = listenAsThree(AUTHORITY.peer(3).context(AUTHORITY))) {
            server.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThat(reportAboutThree(server)).contains("it does not offer TLS 1.3");
        }
        assertLinkSurvived();
    }

    @Test
    void tellsADiallerThatItsCertificateWasRejected() {
        TestAuthority other = new TestAuthority("other");
        TestPeer rejected = peers.open(1, other.peer(1).writePem(directory.resolve("1"), AUTHORITY, other));
        peers.open(2, AUTHORITY.peer(2).writePem(directory.resolve("2"), AUTHORITY));

        assertThat(TlsPeers.reported(rejected, 2, "it rejected this node's certificate"))
                .contains("See its log");
    }

    @Test
    void namesBothFingerprintsOfDifferentSharedKeys() {
        TestKey first = TestAuthority.selfSigned();
        TestKey second = TestAuthority.selfSigned();
        Path file = TestKey.write(directory.resolve("1.key"), first.keyPem() + first.chainPem());
        TestPeer dialler = peers.open(1, Tls.sharedKey(file));
        peers.open(2, Tls.sharedKey(TestKey.write(directory.resolve("2.key"), second.keyPem() + second.chainPem())));

        assertThat(TlsPeers.reported(dialler, 2, "the shared keys differ"))
                .contains(
                        Certificates.fingerprint(first.certificate()),
                        Certificates.fingerprint(second.certificate()),
                        file.toString());
        assertThat(dialler.linked(2)).isFalse();
    }

    @Test
    void customIdentityReplacesTheUriNameInBothDirections() throws Exception {
        IntFunction<Tls> byCommonName = id -> AUTHORITY
                .request("CN=host-" + id)
                .issue()
                .writePem(directory.resolve("" + id), AUTHORITY)
                .withIdentity((certificate, claimed) ->
                        certificate.getSubjectX500Principal().getName().equals("CN=host-" + claimed.peer()));
        one = peers.open(1, byCommonName.apply(1));
        two = peers.open(2, byCommonName.apply(2));
        TlsPeers.exchange(one, two);

        assertRefused(peers.connect(2, AUTHORITY.peer(1).context(AUTHORITY)));
        TlsPeers.reported(two, 0, "Tls.withIdentity(...) rejected the certificate \"CN=node-1\" as peer 1");

        // This peer accepts every certificate, so it answers the hello of peer 2.
        peers.open(
                3, AUTHORITY.peer(3).writePem(directory.resolve("3"), AUTHORITY).withIdentity((_, _) -> true));
        TlsPeers.reported(two, 3, "Tls.withIdentity(...) rejected the certificate \"CN=node-3\" as peer 3");
        assertLinkSurvived();
    }

    @Test
    void refusesAPeerIfTheIdentityCheckThrows() {
        Tls failing = AUTHORITY
                .peer(2)
                .writePem(directory.resolve("2"), AUTHORITY)
                .withIdentity((_, claimed) -> {
                    if (claimed.peer().value() == 1) {
                        throw new IllegalStateException("no directory");
                    }
                    return true;
                });
        peers.open(1, AUTHORITY.peer(1).writePem(directory.resolve("1"), AUTHORITY));
        two = peers.open(2, failing);

        TlsPeers.reported(two, 1, "threw java.lang.IllegalStateException: no directory");
        assertThat(two.all(LinkEvent.Up.class)).isEmpty();
    }

    /** Claims to be peer 1, and checks that the answer is an alert, a disconnect or a refusal that reveals nothing. */
    private void assertRefused(SSLSocket socket) throws IOException {
        Wire.Frame answer;
        try (RawPeer client = new RawPeer(socket)) {
            client.hello(one.hello(), 1_000).readPreface();
            answer = client.read();
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException _) {
            return;
        }
        assertThat(answer.getRefusal().getWhy()).isEqualTo(TlsFailures.IDENTITY_REFUSAL);
    }

    private SSLServerSocket listenAsThree(SSLContext context) throws IOException {
        SSLServerSocket server =
                (SSLServerSocket) context.getServerSocketFactory().createServerSocket();
        server.setReuseAddress(true);
        server.setSoTimeout(20_000);
        server.bind(
                new InetSocketAddress(peers.address(3).host(), peers.address(3).port()));
        return server;
    }

    /** Answers the real peers until peer 2 reports the result. Neither may send its hello. */
    private String reportAboutThree(SSLServerSocket server) throws IOException {
        // Each peer makes one attempt at a time, so peer 1 can hold back peer 2 only briefly.
        for (int i = 0; i < 100; i++) {
            try (Socket accepted = server.accept()) {
                accepted.setSoTimeout(20_000);
                assertThat(accepted.getInputStream().read()).isEqualTo(-1);
            } catch (SSLException | SocketException _) {
                // The dialler sent an alert or reset the connection.
            }
            for (LinkEvent.Unreachable event : two.all(LinkEvent.Unreachable.class)) {
                if (event.peer() == 3 && String.valueOf(event.why()).contains("was disconnected")) {
                    return String.valueOf(event.why());
                }
            }
        }
        throw new AssertionError("No report among " + two.all(LinkEvent.Unreachable.class));
    }
}
