package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.embedded.Zab;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.transport.netty.keys.HttpsFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A client's trust in its servers, and the advice when it cannot connect. */
@Tag("integration")
@Timeout(180)
class ClientTrustTest {
    private static TestIdentity identity;
    private static SSLContext serverKeys;
    private static Path trustStore;
    private static Zab server;
    private static ClientPort port;

    @TempDir
    Path directory;

    @BeforeAll
    static void startServer(@TempDir Path keys) throws Exception {
        identity = TestIdentity.create(keys, 1, 365);
        Path pem = Files.writeString(keys.resolve("server.pem"), identity.key() + identity.certificate());
        serverKeys = HttpsFiles.read(pem, pem).parse().context();
        trustStore = keys.resolve("trust.p12");
        try (OutputStream out = Files.newOutputStream(trustStore)) {
            trusting(identity).getStores().getTrustStore().store(out, "secret".toCharArray());
        }
        server = Zab.inMemory();
        ClientPort.Tokens tokens = _ -> new Rights("any", List.of(Rights.ANY), List.of(Rights.ANY), 10);
        port = new ClientPort(
                server.node(),
                server.coordination(),
                new InetSocketAddress("127.0.0.1", 0),
                () -> serverKeys,
                () -> tokens);
    }

    @AfterAll
    static void stopServer() {
        port.close();
        server.close();
    }

    private static SslBundle trusting(TestIdentity authority) {
        return SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificates(authority.certificate())));
    }

    private static ApplicationContextRunner client(int serverPort) {
        return Contexts.unconfigured()
                .withPropertyValues("zab.servers=127.0.0.1:" + serverPort, "zab.token=" + "t".repeat(32));
    }

    private static ApplicationContextRunner client() {
        return client(port.address().getPort());
    }

    private static ApplicationContextRunner clientWith(DefaultSslBundleRegistry bundles) {
        return client().withPropertyValues("zab.tls.bundle=zab")
                .withBean(DefaultSslBundleRegistry.class, () -> bundles);
    }

    @Test
    void clientConnectsWithABundleThatHasOnlyAPkcs12TrustStore() throws Exception {
        String documented = StartedSettingsTest.block("operate/clients.md", "zab.tls.bundle=");

        client().withPropertyValues(documented
                        .replace("/etc/billing/trust.p12", "${zab.tls.ca}")
                        .split("\n"))
                .withPropertyValues("zab.tls.ca=" + trustStore, "TRUST_PASSWORD=secret", "zab.startup-timeout=1m")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void clientUsesAReloadedBundleAndKeepsItAfterAnUnusableUpdate() throws Exception {
        var bundles = new DefaultSslBundleRegistry("zab", trusting(TestIdentity.create(directory, 2, 365)));
        clientWith(bundles).run(context -> {
            Backend client = context.getBean(Backend.class);
            await("it rejects the server", () -> String.valueOf(client.outage()).contains("rejects its certificate"));
            assertThat(client.outage()).contains("zab.tls.bundle");

            bundles.updateBundle("zab", trusting(identity));
            await("it has connected", () -> client.outage() == null);

            bundles.updateBundle("zab", SslBundle.of(SslStoreBundle.NONE));
            InetSocketAddress address = port.address();
            port.close();
            await("it has lost its server", () -> port.connections() == 0);
            ClientPort.Tokens tokens = _ -> new Rights("any", List.of(Rights.ANY), List.of(Rights.ANY), 10);
            port = new ClientPort(server.node(), server.coordination(), address, () -> serverKeys, () -> tokens);
            await("it has connected again", () -> port.connections() == 1);
        });
    }

    @Test
    void bundleWithoutATrustedCertificateFailsTheStart() throws Exception {
        KeyStore empty = KeyStore.getInstance("PKCS12");
        empty.load(null, null);

        client().withPropertyValues("zab.tls.bundle=missing")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("spring.ssl.bundle"));
        clientWith(new DefaultSslBundleRegistry("zab", SslBundle.of(SslStoreBundle.NONE)))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("no truststore"));
        clientWith(new DefaultSslBundleRegistry("zab", SslBundle.of(SslStoreBundle.of(null, null, empty))))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("keytool -importcert"));
    }

    @Test
    void adviceForAKeyStoreNamesWhatTheClientCanUse() {
        client().withPropertyValues("zab.tls.ca=" + trustStore)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("zab.tls.bundle", "openssl pkcs12 -nokeys")
                        .hasMessageNotContaining("Tls.pkcs12"));

        Properties plain = new Properties();
        plain.putAll(Map.of("zab.servers", "127.0.0.1:" + port.address().getPort(), "zab.token", "t".repeat(32)));
        plain.put("zab.tls.ca", trustStore);
        assertThatThrownBy(() -> Zab.start(plain))
                .hasMessageContaining("openssl pkcs12 -nokeys")
                .hasMessageNotContainingAny("Tls.pkcs12", "bundle");
    }

    @Test
    void adviceForABalancerWithoutTls13IsToPassTcpThrough() throws Exception {
        try (var balancer = (SSLServerSocket)
                serverKeys.getServerSocketFactory().createServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            balancer.setEnabledProtocols(new String[] {"TLSv1.2"});
            client(balancer.getLocalPort())
                    .run(context -> await("the client names the cause", () -> {
                        try (SSLSocket socket = (SSLSocket) balancer.accept()) {
                            assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
                        }
                        return String.valueOf(context.getBean(Backend.class).outage())
                                .matches(".*TLS 1.3.*pass TCP through.*");
                    }));
        }
    }
}
