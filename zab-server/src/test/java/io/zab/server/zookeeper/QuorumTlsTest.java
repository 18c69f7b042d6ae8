package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.PeerId;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("integration")
@Timeout(240)
class QuorumTlsTest {
    private static final Duration WAIT = Duration.ofSeconds(120);
    private static final String TLS = "sslQuorum=true";
    private static final String VERIFY = "ssl.quorum.hostnameVerification=true";
    private static final String SASL = "quorum.auth.enableSasl=true";

    @TempDir
    static Path stores;

    @TempDir
    Path directory;

    private final List<ZookeeperNode> nodes = new ArrayList<>();
    private List<Integer> ports;

    @BeforeAll
    static void createKeys() throws Exception {
        StoreFiles.write(
                stores, Map.of("local", "ip:127.0.0.1", "foreign", "dns:other.invalid", "wild", "dns:*.zk.invalid"));
    }

    @AfterEach
    void stop() {
        nodes.forEach(ZookeeperNode::close);
    }

    private ZooConfig config(int id, String keys, String... lines) throws IOException {
        Path data = Files.createDirectories(directory.resolve("s" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        Properties zooCfg = new Properties();
        zooCfg.load(new StringReader(String.join("\n", lines)));
        zooCfg.putAll(Map.of("dataDir", data, "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        for (int i = 0; i < ports.size(); i++) {
            // The certificate names only the address, so the third host needs a lookup.
            zooCfg.put("server." + (i + 1), (i == 2 ? "localhost:" : "127.0.0.1:") + ports.get(i) + ":3888");
        }
        zooCfg.put("ssl.quorum.keyStore.location", stores.resolve(keys));
        if (!keys.endsWith(".pem")) {
            zooCfg.put("ssl.quorum.keyStore.passwordPath", stores.resolve("password"));
        }
        zooCfg.putIfAbsent("ssl.quorum.trustStore.location", stores.resolve("trust.jks"));
        zooCfg.put("ssl.quorum.trustStore.password", StoreFiles.PASSWORD);
        return ZooConfig.of(zooCfg, new Properties());
    }

    private ZookeeperNode start(int id, String keys, String... lines) throws IOException {
        ZookeeperNode node = ZookeeperNode.start(config(id, keys, lines));
        nodes.add(node);
        return node;
    }

    private static CuratorFramework connect(ZookeeperNode node) throws Exception {
        node.server().awaitReady(WAIT);
        return Clients.connect(node.server().address().orElseThrow().getPort());
    }

    @Test
    void serversWithDifferentStoresAndAclSettingsHoldTheSameTree() throws Exception {
        ports = FreePorts.ports(3);
        ZookeeperNode skipping = start(1, "local.jks", TLS, VERIFY, SASL, "skipACL=yes");
        start(2, "local.p12", TLS, VERIFY, SASL, "ssl.quorum.ciphersuites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");
        ZookeeperNode checking = start(3, "local.pem", TLS, VERIFY, SASL);

        try (CuratorFramework free = connect(skipping);
                CuratorFramework checked = connect(checking)) {
            free.create().withACL(ZooDefs.Ids.READ_ACL_UNSAFE).forPath("/a");
            free.setData().forPath("/a", new byte[] {1});
            assertThatThrownBy(() -> checked.setData().forPath("/a", new byte[] {2}))
                    .isInstanceOf(KeeperException.NoAuthException.class);

            assertThat(checked.getData().forPath("/a")).containsExactly(1);
            assertThat(free.setData().forPath("/a").getVersion()).isEqualTo(2);
        }
    }

    @Test
    void certificateOfAnotherHostJoinsOnlyWithoutVerification() throws Exception {
        ports = FreePorts.ports(2);
        BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(PeerHosts.class);
        log.setLevel(Level.WARN);
        log.addAppender(appender);
        start(2, "foreign.jks", TLS, VERIFY);
        try (ZookeeperNode verifying = start(1, "local.jks", TLS, VERIFY)) {
            assertThat(warnings.poll(WAIT.toSeconds(), TimeUnit.SECONDS)).contains("node 2", "other.invalid");
            assertThatThrownBy(() -> verifying.server().awaitReady(Duration.ofSeconds(1)))
                    .isInstanceOf(TimeoutException.class);
        } finally {
            log.detachAppender(appender);
        }

        start(1, "local.jks", TLS, "ssl.quorum.hostnameVerification=false")
                .server()
                .awaitReady(WAIT);
    }

    @Test
    void quorumAuthRefusesLinksThatCannotIdentifyAServer() throws Exception {
        ports = FreePorts.ports(2);

        assertThatThrownBy(() -> start(1, "local.jks", TLS, SASL, "ssl.quorum.hostnameVerification=false"))
                .hasMessageContainingAll("quorum.auth.enableSasl", "hostnameVerification", "--shared-key");
        assertThatThrownBy(() -> start(1, "foreign.jks", TLS, SASL))
                .hasMessageContainingAll("quorum.auth.enableSasl", "other.invalid");
        assertThatThrownBy(() -> start(1, "wild.jks", TLS, SASL, VERIFY))
                .hasMessageContainingAll("quorum.auth.enableSasl", "*.zk.invalid");
    }

    @Test
    void quorumAuthAdmitsOnlyTheExactHostOfAListedServer() throws Exception {
        ports = FreePorts.ports(2);
        for (boolean login : List.of(true, false)) {
            ZooConfig config = config(1, "local.jks", TLS, login ? SASL : VERIFY, "server.3=c.zk.invalid:1:2");
            config.withQuorumTls(config.transport());
            PeerHosts hosts = config.links.hosts();

            assertThat(hosts).isNotNull();
            assertThat(hosts.names(certificate("local"), new PeerId(2))).isTrue();
            assertThat(hosts.names(certificate("local"), new PeerId(9))).isFalse();
            assertThat(hosts.names(certificate("foreign"), new PeerId(2))).isFalse();
            assertThat(hosts.names(certificate("wild"), new PeerId(3))).isEqualTo(!login);
        }
    }

    @Test
    void refusalOfTheOwnCertificateNamesItsStore() throws Exception {
        ports = FreePorts.ports(2);
        String trust = "ssl.quorum.trustStore.location="
                + stores.resolve("foreign.jks").toString().replace('\\', '/');

        assertThatThrownBy(() -> start(1, "local.jks", TLS, trust))
                .hasMessageStartingWith("ssl.quorum.keyStore.location")
                .hasMessageContaining("clientAuth");
    }

    private static X509Certificate certificate(String name) throws Exception {
        return (X509Certificate)
                KeyStore.getInstance(stores.resolve("trust.jks").toFile(), StoreFiles.PASSWORD.toCharArray())
                        .getCertificate(name);
    }

    @Test
    void portUnificationAdmitsPlaintextPeersAndSoDoesNotSatisfyQuorumAuth() throws Exception {
        ports = FreePorts.ports(2);
        assertThatThrownBy(() -> start(1, "local.jks", TLS, SASL, "portUnification=true"))
                .hasMessageContainingAll("quorum.auth.enableSasl", "Omit portUnification");

        start(1, "local.jks", TLS, "portUnification=true");
        start(2, "unused.jks").server().awaitReady(WAIT);
    }

    @ParameterizedTest
    @CsvSource({
        "*.b.c,A.b.c.,true",
        "*.b.c,x.a.b.c,false",
        "*.b.c,b.c,false",
        "*.0.0.1,127.0.0.1,false",
        "0:0:0:0:0:0:0:1,::1,true"
    })
    void nameMatchesOnlyItsHosts(String name, String host, boolean expected) {
        assertThat(PeerHosts.matches(name, host)).isEqualTo(expected);
    }
}
