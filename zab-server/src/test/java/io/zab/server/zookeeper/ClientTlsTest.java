package io.zab.server.zookeeper;

import static io.zab.server.zookeeper.StoreFiles.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.http.internal.http.RawClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.zookeeper.common.ClientX509Util;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(240)
class ClientTlsTest {
    private static final String PASSWORD = "pass #word";
    private static final String CIPHER = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    @TempDir
    static Path shared;

    private static KeyStore first;
    private static KeyStore second;
    private static KeyStore trusted;

    @TempDir
    Path directory;

    private final Properties zooCfg = new Properties();

    @BeforeAll
    static void createKeys() throws Exception {
        first = generate("first");
        second = generate("second");
        trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("first", first.getCertificate("key"));
        trusted.setCertificateEntry("second", second.getCertificate("key"));
        try (OutputStream out = Files.newOutputStream(shared.resolve("trust.jks"))) {
            trusted.store(out, PASSWORD.toCharArray());
        }
    }

    private static KeyStore generate(String name) throws Exception {
        Path file = shared.resolve(name + ".p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        ProcessBuilder command = new ProcessBuilder(keytool, "-keystore", file.toString(), "-storepass", PASSWORD);
        command.command()
                .addAll(List.of(
                        ("-J-XX:TieredStopAtLevel=1 -genkeypair -alias key -keyalg EC -dname CN=" + name).split(" ")));
        assertThat(command.redirectErrorStream(true)
                        .redirectOutput(shared.resolve("log").toFile())
                        .start()
                        .waitFor())
                .isZero();
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    @BeforeEach
    void configure() throws IOException {
        zooCfg.putAll(Map.of(
                "dataDir",
                directory.toString(),
                "secureClientPort",
                "0",
                "secureClientPortAddress",
                "127.0.0.1",
                "4lw.commands.whitelist",
                "ruok",
                "ssl.keyStore.location",
                Files.copy(shared.resolve("first.p12"), directory.resolve("keys.p12")),
                "ssl.keyStore.passwordPath",
                Files.writeString(directory.resolve("password"), PASSWORD + "\r\n"),
                "ssl.trustStore.location",
                shared.resolve("trust.jks"),
                "ssl.trustStore.password",
                PASSWORD));
    }

    private ZooConfig config() {
        return ZooConfig.of(zooCfg, new Properties());
    }

    private static SSLContext client(KeyStore keys) throws Exception {
        KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
        own.init(keys, PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static SSLSession ask(ZookeeperNode node, SSLContext client) throws IOException {
        int port = node.server().secureAddress().orElseThrow().getPort();
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(4)).asString().isEqualTo("imok");
            return socket.getSession();
        }
    }

    private static Certificate presented(ZookeeperNode node, SSLContext client) throws IOException {
        return ask(node, client).getPeerCertificates()[0];
    }

    @Test
    void servesWithTheConfiguredCipherRequiresACertificateAndReloadsRenewedKeys() throws Exception {
        zooCfg.putAll(Map.of("ssl.protocol", "TLSv1.2", "ssl.ciphersuites", CIPHER + ",TLS_AES_128_GCM_SHA256"));
        SSLContext client = client(first);
        ZooConfig config = config();
        SSLContext initial = config.tls.get();
        try (ZookeeperNode node = ZookeeperNode.start(config)) {
            SSLSession session = ask(node, client);
            assertThat(session.getProtocol()).isEqualTo("TLSv1.2");
            assertThat(session.getCipherSuite()).isEqualTo(CIPHER);
            assertThat(session.getPeerCertificates()).containsExactly(first.getCertificate("key"));
            assertThat(node.server().address()).isEmpty();
            assertThatThrownBy(() -> ask(node, client(trusted)))
                    .isInstanceOfAny(SSLException.class, SocketException.class);

            Files.copy(
                    shared.resolve("second.p12"), directory.resolve("keys.p12"), StandardCopyOption.REPLACE_EXISTING);

            RawClient.await("the reload", () -> !config.tls.get().equals(initial));
            assertThat(presented(node, client)).isEqualTo(second.getCertificate("key"));
        }
    }

    @Test
    void serverTrustStoreReplacesTheCommonOne() throws Exception {
        String onlySecond = pem("CERTIFICATE", second.getCertificate("key").getEncoded());
        zooCfg.put("ssl.server.trustStore.location", Files.writeString(directory.resolve("clients.pem"), onlySecond));

        try (ZookeeperNode node = ZookeeperNode.start(config())) {
            assertThat(presented(node, client(second))).isEqualTo(first.getCertificate("key"));
            assertThatThrownBy(() -> ask(node, client(first)))
                    .isInstanceOfAny(SSLException.class, SocketException.class);
        }
        zooCfg.keySet().removeIf(key -> key.toString().startsWith("ssl.trustStore."));
        assertThat(config().tls).isNotNull();
    }

    @Test
    void serverEntryMayNameTheSecurePort() {
        zooCfg.keySet().removeIf(key -> key.toString().startsWith("secureClientPort"));
        zooCfg.put("server.1", "a:2888:3888:participant;2181;[::1]:2281");
        assertThat(config().clientAddress).isEqualTo(InetSocketAddress.createUnresolved("0.0.0.0", 2181));
        assertThat(config().secureAddress).isEqualTo(InetSocketAddress.createUnresolved("::1", 2281));

        zooCfg.put("server.1", "a:2888:3888;;2281");
        zooCfg.put("secureClientPortAddress", "127.0.0.1");
        assertThat(config().clientAddress).isNull();
        assertThat(config().secureAddress).isEqualTo(InetSocketAddress.createUnresolved("127.0.0.1", 2281));

        zooCfg.put("secureClientPort", "2282");
        assertThatThrownBy(this::config).hasMessageContainingAll("secureClientPort", "2281");
    }

    @Test
    void servesFromAPemFileWithoutClientCertificates() throws Exception {
        String text =
                pem("PRIVATE KEY", second.getKey("key", PASSWORD.toCharArray()).getEncoded())
                        + pem("CERTIFICATE", second.getCertificate("key").getEncoded());
        zooCfg.keySet().removeIf(key -> key.toString().startsWith("ssl."));
        zooCfg.put("ssl.keyStore.location", Files.writeString(directory.resolve("keys.pem"), text));
        zooCfg.put("ssl.clientAuth", "none");

        try (ZookeeperNode node = ZookeeperNode.start(config())) {
            assertThat(presented(node, client(trusted))).isEqualTo(second.getCertificate("key"));
        }
    }

    @Test
    void protocolIsTheOnlyVersionAndEnablesASubsetOfZookeepersCiphers() throws Exception {
        assertThat(config().tls.get().createSSLEngine().getEnabledProtocols()).contains("TLSv1.2");
        zooCfg.put("ssl.protocol", "TLSv1.3");
        assertThat(config().tls.get().createSSLEngine().getEnabledProtocols()).containsExactly("TLSv1.3");

        zooCfg.put("ssl.enabledProtocols", "TLSv1.2");
        assertThat(config().tls.get().createSSLEngine().getEnabledProtocols()).containsExactly("TLSv1.2");
        assertThat(config().tls.get().createSSLEngine().getEnabledCipherSuites())
                .hasSize(15)
                .filteredOn(suite -> suite.contains("_WITH_"))
                .hasSize(12)
                .isSubsetOf(zookeepersCiphers())
                .allMatch(suite -> suite.matches("TLS_ECDHE_(ECDSA|RSA)_WITH_AES_.*"));

        zooCfg.remove("ssl.enabledProtocols");
        zooCfg.put("ssl.ciphersuites", CIPHER);
        assertThatThrownBy(this::config).hasMessageContainingAll("ssl.ciphersuites", "ssl.enabledProtocols");
    }

    private static String[] zookeepersCiphers() throws Exception {
        try (ClientX509Util zookeeper = new ClientX509Util();
                SSLSocket socket = zookeeper.createSSLSocket()) {
            return socket.getEnabledCipherSuites();
        }
    }

    @Test
    void maxCnxnsLimitsEachPortUntilAConnectionCloses() throws Exception {
        zooCfg.putAll(Map.of("maxCnxns", "1", "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        try (ZookeeperNode node = ZookeeperNode.start(config())) {
            int port = node.server().address().orElseThrow().getPort();
            try (Socket held = new Socket("127.0.0.1", port)) {
                assertThat(answers(held.getPort())).isFalse();
                ask(node, client(first));
            }
            RawClient.await("a free connection", () -> answers(port));
        }
    }

    private static boolean answers(int port) {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void unusableRenewalLeavesThePreviousKeysInUse() throws IOException {
        TlsStores tls = config().tls;
        SSLContext before = tls.get();
        Files.writeString(directory.resolve("keys.p12"), "half a file");

        tls.reload();

        assertThat(tls.get()).isSameAs(before);
    }

    @Test
    void requiredCertificatesNeedATrustStore() {
        zooCfg.remove("ssl.trustStore.location");
        zooCfg.remove("ssl.trustStore.password");

        assertThatThrownBy(this::config).hasMessageContainingAll("ssl.trustStore.location", "ssl.clientAuth");
    }

    @Test
    void unusableSettingsAreRefusedByName() throws IOException {
        Files.writeString(directory.resolve("password"), "hunter2");
        assertThatThrownBy(this::config)
                .hasMessageStartingWith("ssl.keyStore.location")
                .hasMessageNotContaining("hunter2");

        Files.writeString(directory.resolve("password"), PASSWORD);
        zooCfg.put("ssl.keyStore.location", shared.resolve("trust.jks"));
        assertThatThrownBy(this::config).hasMessageContaining("holds no private key");

        zooCfg.put("ssl.trustStore.location", shared.resolve("absent.jks"));
        assertThatThrownBy(this::config).hasMessageContainingAll("ssl.trustStore.location", "does not exist");

        zooCfg.put("ssl.ciphersuites", "ROT13");
        assertThatThrownBy(this::config).hasMessageStartingWith("ssl.ciphersuites");
    }
}
