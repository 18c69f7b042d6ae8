package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.zab.PeerId;
import io.zab.StartException;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.KeyFile;
import io.zab.transport.netty.keys.PeerIdentity;
import io.zab.transport.netty.keys.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which key files a node starts with, and what it says about the others. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class KeyFilesTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final TestKey KEY = AUTHORITY.peer(1);
    private static final String TRUSTED = TestKey.pem(List.of(AUTHORITY.certificate()));
    private static final char[] PASSWORD = TestKey.PASSWORD.toCharArray();

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    @TempDir
    Path directory;

    // ---- Accepted files

    static Stream<Arguments> spellings() {
        return Stream.of(
                spelling("CRLF", text -> text.replace("\n", "\r\n")),
                spelling("CR", text -> text.replace("\n", "\r")),
                spelling("byte order mark", text -> "\uFEFF" + text),
                spelling("no final line break", String::strip),
                spelling("indented as in YAML", text -> text.indent(4)),
                spelling("one line", text -> text.replace("\n", " ")),
                spelling("escaped line breaks", text -> text.replace("\n", "\\n")),
                spelling("text of OpenSSL", text -> "Bag Attributes\n    localKeyID: 01\nsubject=CN = é\n" + text),
                spelling("repeated", text -> text + text),
                arguments("UTF-16", (Function<String, byte[]>)
                        text -> ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE)),
                arguments("DER", (Function<String, byte[]>)
                        text -> Base64.getMimeDecoder().decode(text.replaceAll("-----.*-----", ""))));
    }

    private static Arguments spelling(String name, UnaryOperator<String> change) {
        return arguments(name, change.andThen(text -> text.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("spellings")
    void readsFilesAsPeopleSaveThem(String name, Function<String, byte[]> spelling) {
        assertStarts(
                Tls.pem(
                        TestKey.write(directory.resolve("tls.crt"), spelling.apply(KEY.chainPem())),
                        TestKey.write(directory.resolve("tls.key"), spelling.apply(KEY.keyPem())),
                        TestKey.write(directory.resolve("ca.crt"), spelling.apply(TRUSTED))),
                KEY);
    }

    @Test
    void readsKeyAndChainFromOneFileInAnyOrder() {
        TestKey key = AUTHORITY.intermediate("intermediate").peer(1);
        String reversed = TestKey.pem(List.of(key.chain().get(1), key.certificate()));
        Path file = write("all.pem", TRUSTED + reversed + key.keyPem());

        assertStarts(Tls.pem(file, file, write("ca.crt", TRUSTED)), key);
    }

    @Test
    void readsAPkcs1Key() throws IOException {
        TestKey key =
                AUTHORITY.requestFor(1).keys(TestAuthority.keyPair("RSA", 2048)).issue();
        byte[] pkcs1 = PrivateKeyInfo.getInstance(key.key().getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();

        assertStarts(pem(key.chainPem(), TestKey.pem("RSA PRIVATE KEY", pkcs1)), key);
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 384, 521})
    void readsASec1KeyAfterItsParameters(int bits) throws IOException {
        TestKey key =
                AUTHORITY.requestFor(1).keys(TestAuthority.keyPair("EC", bits)).issue();
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(key.key().getEncoded());
        var curve = info.getPrivateKeyAlgorithm().getParameters().toASN1Primitive();
        var sec1 = new ECPrivateKey(
                bits, ECPrivateKey.getInstance(info.parsePrivateKey()).getKey(), curve);
        String text =
                TestKey.pem("EC PARAMETERS", curve.getEncoded()) + TestKey.pem("EC PRIVATE KEY", sec1.getEncoded());

        assertStarts(pem(key.chainPem(), text), key);
    }

    @Test
    void readsAnEd25519Key() {
        TestKey key = AUTHORITY
                .requestFor(1)
                .keys(TestAuthority.keyPair("EdDSA", 255))
                .issue();

        assertStarts(key.writePem(directory, AUTHORITY), key);
    }

    @Test
    void readsPkcs12WithACopyOfThePasswordAndAPemTrustFile() {
        char[] password = PASSWORD.clone();
        Path keys = TestKey.write(directory.resolve("keys.p12"), TestKey.bytes(KEY.keyStore()));
        Tls tls = Tls.pkcs12(keys, password, write("ca.crt", TRUSTED), new char[0]);
        Arrays.fill(password, ' ');

        assertStarts(tls, KEY);
        TlsPeers.assertNoSecret(tls.toString());
    }

    @Test
    void acceptsOtherUrisAndAClusterNameThatIsNoHostName() {
        TestKey key = AUTHORITY
                .requestFor(1)
                .uris("spiffe://example.org/app", "zab://My_cluster.2/1")
                .issue();

        assertThat(PeerIdentity.URI_NAME.whyNot(key.certificate(), "My_cluster.2", PeerId.of(1)))
                .isNull();
        assertThat(PeerIdentity.URI_NAME.whyNot(key.certificate(), "my_cluster.2", PeerId.of(1)))
                .contains("but has spiffe://example.org/app, zab://My_cluster.2/1");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void warnsOfAWorldReadableKeyAndStarts() throws IOException {
        Tls tls = KEY.writePem(directory, AUTHORITY);
        Path key = directory.resolve("tls.key");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));

        assertStarts(tls, KEY);

        assertThat(peers.logged("WARN")).singleElement().asString().contains(key + " has mode 0644", "0600");
    }

    // ---- Rejected files

    @Test
    void namesAFileThatCannotBeRead() {
        Path chain = write("tls.crt", KEY.chainPem());

        assertFails(Tls.pem(chain, directory.resolve("missing.key"), chain), "missing.key does not exist");
        assertFails(Tls.pem(chain, directory, chain), "the key file " + directory + " is a directory");
        assertFails(pem(KEY.chainPem(), ""), "tls.key is empty");
        assertFails(pem(KEY.chainPem(), " ".repeat(5 << 20)), "tls.key is larger than 4 MiB");
    }

    /** An environment variable such as ZAB_TLS_SHAREDKEY is easily set to the secret instead of its path. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a path cannot hold a line break")
    void doesNotQuoteAKeyThatWasGivenInsteadOfItsPath() {
        Path chain = write("tls.crt", KEY.chainPem());
        String base64 = Base64.getEncoder().encodeToString(KEY.keyPem().getBytes(StandardCharsets.US_ASCII));

        for (Path text : List.of(Path.of(KEY.keyPem()), Path.of(base64))) {
            for (Tls tls : List.of(
                    Tls.sharedKey(text),
                    Tls.pem(text, text, chain),
                    Tls.pem(chain, text, chain),
                    Tls.pkcs12(text, PASSWORD, chain, PASSWORD))) {
                assertFails(tls, "was given as PEM text");
                TlsPeers.assertNoSecret(tls.toString());
            }
        }
    }

    @Test
    void namesWhatAFileHoldsInstead() {
        String base64 = Base64.getEncoder().encodeToString(KEY.keyPem().getBytes(StandardCharsets.US_ASCII));

        assertFails(pem(KEY.keyPem(), KEY.chainPem()), "tls.key holds no private key, only CERTIFICATE");
        assertFails(pem(KEY.keyPem(), KEY.keyPem()), "tls.crt holds no certificate, only PRIVATE KEY");
        assertFails(pem(KEY.chainPem(), TestKey.PASSWORD), "tls.key holds no private key in PEM or DER form");
        assertFails(pem(KEY.chainPem(), base64), "tls.key holds PEM text in Base64", "base64 -d");
        assertFails(pem(KEY.chainPem(), KEY.keyPem() + AUTHORITY.peer(1).keyPem()), "tls.key holds 2 private keys");
        assertFails(pem(KEY.chainPem(), TestKey.pem("OPENSSH PRIVATE KEY", new byte[9])), "holds an OpenSSH key");
    }

    @Test
    void saysHowToDecryptAKey() {
        String traditional = KEY.keyPem().replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n");

        for (String key : List.of(KEY.keyPem().replace("PRIVATE", "ENCRYPTED PRIVATE"), traditional)) {
            assertFails(pem(KEY.chainPem(), key), "tls.key holds an encrypted private key", "openssl pkey -in");
        }
    }

    @Test
    void rejectsDamagedBlocksWithoutQuotingThem() {
        String key = KEY.keyPem();

        assertFails(pem(KEY.chainPem(), key.substring(0, 100)), "tls.key is incomplete");
        assertFails(pem(KEY.chainPem(), key.replaceFirst("\nM", "\n*")), "tls.key has a corrupt PRIVATE KEY block");
        assertFails(pem(KEY.chainPem(), key.replaceFirst("\nM", "\nA")), "corrupt or of an unsupported type");
        assertFails(pem(KEY.chainPem().replaceFirst("\nM", "\nA"), key), "tls.crt has a corrupt CERTIFICATE block");
    }

    @Test
    void rejectsEveryTruncationWithinTheSecondCertificateOfATrustFile() {
        String second = KEY.chainPem().strip();
        for (int length = "-----B".length(); length < second.length(); length++) {
            byte[] bytes = (TRUSTED + second.substring(0, length)).getBytes(StandardCharsets.US_ASCII);

            assertThatThrownBy(() -> PemFiles.certificates(new KeyFile("trust file", directory, bytes)))
                    .as("after %d characters", length)
                    .hasMessageContaining("is incomplete");
        }
    }

    @Test
    void rejectsAKeyThatIsWeakOrBelongsToAnotherCertificate() {
        TestKey weak =
                AUTHORITY.requestFor(1).keys(TestAuthority.keyPair("RSA", 1024)).issue();

        assertFails(weak.writePem(directory, AUTHORITY), "tls.key", "has 1024 bits, but at least 2048");
        assertFails(pem(KEY.chainPem(), weak.keyPem()), "tls.key", "matches no certificate in", "tls.crt");
        assertFails(pem(KEY.chainPem(), AUTHORITY.peer(1).keyPem()), "matches no certificate in");
    }

    @Test
    void rejectsACertificateThatOtherNodesWouldRefuse() {
        TestKey serverOnly =
                AUTHORITY.requestFor(1).usages(KeyPurposeId.id_kp_serverAuth).issue();
        TestKey indirect = AUTHORITY.intermediate("intermediate").peer(1);

        assertFails(AUTHORITY.peer(2).writePem(directory, AUTHORITY), "tls.crt", "zab://test/1", "has zab://test/2");
        assertFails(AUTHORITY.requestFor(1).expired().issue().writePem(directory, AUTHORITY), "tls.crt", "has expired");
        assertFails(serverOnly.writePem(directory, AUTHORITY), "tls.crt", "usage [serverAuth], but a node needs both");
        assertFails(
                pem(TestKey.pem(List.of(indirect.certificate())), indirect.keyPem()),
                "\"CN=intermediate\", which is not in the trust file",
                "add the missing intermediate");
        assertFails(KEY.writePem(directory, AUTHORITY).withIdentity((_, _) -> false), "withIdentity");
    }

    @Test
    void rejectsAnExpiredSharedKey() {
        TestKey expired = AUTHORITY.request("CN=shared").expired().issue();

        assertFails(Tls.sharedKey(write("cluster.key", expired.keyPem() + expired.chainPem())), "has expired");
    }

    @Test
    void explainsMistakesWithKeyStores() {
        byte[] bytes = TestKey.bytes(KEY.keyStore());
        Path keys = TestKey.write(directory.resolve("keys.p12"), bytes);
        Path cut = TestKey.write(directory.resolve("cut.p12"), Arrays.copyOf(bytes, bytes.length / 2));
        Path trust = TestKey.write(directory.resolve("trust.p12"), TestKey.bytes(TestKey.trustStore(AUTHORITY)));
        char[] wrong = (TestKey.PASSWORD + "!").toCharArray();
        char[] withLineBreak = (TestKey.PASSWORD + "\n").toCharArray();

        assertFails(Tls.pkcs12(keys, wrong, trust, PASSWORD), "keys.p12 cannot be opened: the password is wrong");
        assertFails(Tls.pkcs12(keys, withLineBreak, trust, PASSWORD), "keys.p12", "a line break");
        assertFails(Tls.pkcs12(keys, PASSWORD, trust, wrong), "trust.p12 cannot be opened: the password is wrong");
        assertFails(Tls.pkcs12(trust, PASSWORD, keys, PASSWORD), "trust.p12 holds 0 private keys");
        assertFails(Tls.pkcs12(keys, PASSWORD, keys, PASSWORD), "no certificate that is marked", "keytool -importcert");
        assertFails(Tls.pkcs12(cut, PASSWORD, trust, PASSWORD), "cut.p12 is incomplete");
        assertFails(Tls.pkcs12(write("a.pem", KEY.keyPem()), PASSWORD, trust, PASSWORD), "a.pem is a PEM file");
        assertFails(Tls.pem(keys, keys, trust), "keys.p12 is a key store. Use Tls.pkcs12");
    }

    @Test
    void explainsAnUnusableContext() throws Exception {
        SSLContext uninitialized = SSLContext.getInstance("TLS");
        SSLContext expired = AUTHORITY.requestFor(1).expired().issue().context(AUTHORITY);

        assertFails(Tls.context(() -> null), "returned null");
        assertFails(Tls.context(() -> List.<SSLContext>of().get(0)), "threw java.lang.");
        assertFails(Tls.context(() -> uninitialized), "SSLContext is not initialized");
        assertFails(Tls.context(() -> TestKey.context(new KeyManager[0], AUTHORITY)), "needs a private key");
        assertFails(Tls.context(() -> KEY.context(new TestAuthority("other"))), "does not trust the certificate");
        assertFails(Tls.context(() -> expired), "has expired", "the local time is");
    }

    // ---- Helpers

    private Path write(String name, String text) {
        return TestKey.write(directory.resolve(name), text);
    }

    private Tls pem(String chain, String key) {
        return Tls.pem(write("tls.crt", chain), write("tls.key", key), write("ca.crt", TRUSTED));
    }

    private void assertStarts(Tls tls, TestKey expected) {
        peers.open(1, tls);
        assertThat(peers.security(1).certificateExpiry()).isEqualTo(Certificates.notAfter(expected.certificate()));
    }

    private void assertFails(Tls tls, String... parts) {
        Throwable failure = catchThrowable(() -> peers.open(1, tls));

        assertThat(failure).isInstanceOf(StartException.class).hasNoCause().hasMessageContainingAll(parts);
        TlsPeers.assertNoSecret(failure.getMessage());
    }
}
