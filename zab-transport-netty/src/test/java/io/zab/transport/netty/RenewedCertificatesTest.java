package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StartException;
import io.zab.transport.netty.keys.Certificates;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests PEM files that hold several versions of a certificate. Validity is given in days from now. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class RenewedCertificatesTest {
    private static final KeyPair NODE_KEYS = TestAuthority.keyPair("EC", 256);
    private static final TestAuthority ROOT = new TestAuthority("root");
    private static final TestAuthority ISSUER = ROOT.intermediate("issuer");
    private static final TestKey LEAF = leaf(-1, 90);

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    private static TestKey leaf(int from, int until) {
        return leaf(Duration.ofDays(from), Duration.ofDays(until));
    }

    private static TestKey leaf(Duration from, Duration until) {
        return ISSUER.requestFor(1).keys(NODE_KEYS).valid(from, until).issue();
    }

    private static X509Certificate issuer(int from, int until) {
        return ROOT.certify(ISSUER, Duration.ofDays(from), Duration.ofDays(until));
    }

    private Tls pem(List<X509Certificate> chain, X509Certificate... trusted) {
        return Tls.pem(
                TestKey.write(directory.resolve("tls.crt"), TestKey.pem(chain)),
                TestKey.write(directory.resolve("tls.key"), LEAF.keyPem()),
                TestKey.write(directory.resolve("ca.crt"), TestKey.pem(List.of(trusted))));
    }

    private void assertStartsWithoutAlarm(Tls tls, X509Certificate firstToExpire) {
        peers.open(1, tls);

        assertThat(peers.security(1).certificateExpiry()).isEqualTo(Certificates.notAfter(firstToExpire));
        assertThat(peers.logged(" expire")).isEmpty();
    }

    private void awaitExpiryOf(TestKey key) {
        TlsPeers.await(
                "the renewed certificate",
                () -> Certificates.notAfter(key.certificate())
                        .equals(peers.security(1).certificateExpiry()));
    }

    @ParameterizedTest
    @CsvSource({"-400,-2,false", "-400,-2,true", "-400,2,false", "-400,2,true", "5,2000,false", "5,2000,true"})
    void usesTheValidLeafAndIntermediateThatLastLongest(int from, int until, boolean reversed) {
        List<X509Certificate> file = new ArrayList<>(List.of(
                leaf(from, until).certificate(),
                issuer(from, until),
                LEAF.certificate(),
                ISSUER.certificate(),
                LEAF.certificate()));
        if (reversed) {
            Collections.reverse(file);
        }

        assertStartsWithoutAlarm(pem(file, ROOT.certificate()), LEAF.certificate());
    }

    @Test
    void startsWithMoreRenewalsThanAHandshakeAllows() {
        List<X509Certificate> file = Stream.concat(
                        IntStream.range(-12, 12).mapToObj(day -> issuer(-400, day)), LEAF.chain().stream())
                .toList();

        assertStartsWithoutAlarm(pem(file, ROOT.certificate()), LEAF.certificate());
    }

    @Test
    void reportsTheIntermediateInUseAlthoughAnUntrustedOneLastsLonger() {
        X509Certificate used = issuer(-1, 60);
        X509Certificate untrusted =
                new TestAuthority("next").certify(ISSUER, Duration.ofDays(-1), Duration.ofDays(900));

        assertStartsWithoutAlarm(pem(List.of(LEAF.certificate(), untrusted, used), ROOT.certificate()), used);
    }

    @Test
    void presentsACrossSignedIntermediateToNodesThatTrustOnlyItsRoot() {
        TestAuthority next = new TestAuthority("next");
        X509Certificate crossSigned = next.certify(ISSUER, Duration.ofDays(-1), Duration.ofDays(900));
        List<X509Certificate> file = List.of(LEAF.certificate(), issuer(-9, -2), ISSUER.certificate(), crossSigned);

        TlsPeers.exchange(
                peers.open(1, pem(file, ROOT.certificate(), next.certificate())),
                peers.open(2, next.peer(2).writePem(directory.resolve("2"), next)));
    }

    @Test
    void ignoresAnExpiredCrossSignatureOfTheRoot() {
        TestAuthority former = new TestAuthority("former");
        X509Certificate crossSigned = former.certify(ROOT, Duration.ofDays(-9), Duration.ofDays(-2));
        List<X509Certificate> file = List.of(LEAF.certificate(), ISSUER.certificate(), crossSigned);

        assertStartsWithoutAlarm(pem(file, former.certificate(), ROOT.certificate()), LEAF.certificate());
    }

    @Test
    void ignoresExpiredVersionsInTheTrustFile() {
        X509Certificate oldRoot = ROOT.certify(ROOT, Duration.ofDays(-9), Duration.ofDays(-2));

        assertStartsWithoutAlarm(pem(LEAF.chain(), oldRoot, issuer(-9, -2), ROOT.certificate()), LEAF.certificate());
    }

    @Test
    void doesNotTakeACertificateForAnotherPeerAsARenewal() {
        X509Certificate other = ISSUER.requestFor(2).keys(NODE_KEYS).issue().certificate();

        assertStartsWithoutAlarm(
                pem(List.of(LEAF.certificate(), other, ISSUER.certificate()), ROOT.certificate()), LEAF.certificate());
    }

    @ParameterizedTest
    @ValueSource(ints = {-9, 5})
    void sharedKeyUsesItsFirstValidCertificate(int from) {
        TestKey invalid = leaf(from, from + 2);
        String text = LEAF.keyPem()
                + invalid.chainPem()
                + LEAF.chainPem()
                + leaf(-1, 500).chainPem();

        assertStartsWithoutAlarm(Tls.sharedKey(TestKey.write(directory.resolve("key"), text)), LEAF.certificate());
    }

    @Test
    void refusesAChainWhoseOnlyIntermediateHasExpired() {
        Tls tls = pem(List.of(LEAF.certificate(), issuer(-9, -2)), ROOT.certificate());

        assertThatThrownBy(() -> peers.open(1, tls))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("\"CN=issuer\" has expired");
    }

    @Test
    void reloadsARenewalThatIsAppended() {
        TestKey renewed = leaf(-1, 200);
        peers.open(1, pem(LEAF.chain(), ROOT.certificate()));

        TestKey.write(directory.resolve("tls.crt"), LEAF.chainPem() + renewed.chainPem());

        awaitExpiryOf(renewed);
    }

    @Test
    void switchesToARenewalOnceItIsValidAlthoughNoFileChanges() {
        TestKey renewed = leaf(Duration.ofSeconds(3), Duration.ofDays(200));

        peers.open(
                1, pem(List.of(renewed.certificate(), LEAF.certificate(), ISSUER.certificate()), ROOT.certificate()));

        awaitExpiryOf(renewed);
        assertThat(peers.logged("cannot reload")).isEmpty();
    }
}
