package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.PeerId;
import io.zab.http.internal.http.RawClient;
import io.zab.server.node.NodeRuntime;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import io.zab.zookeeper.ZkServer;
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
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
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

@Tag("long")
@Timeout(240)
class QuorumTlsTest {
    private static final Duration WAIT = Duration.ofSeconds(120);
    private static final String TLS = "sslQuorum=true";
    private static final String VERIFY = "ssl.quorum.hostnameVerification=true";
    private static final String VOTER = "standaloneEnabled=false";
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
                stores,
                Map.of(
                        "named",
                        "dns:localhost",
                        "local",
                        "ip:127.0.0.1,uri:zab://zookeeper/1",
                        "foreign",
                        "dns:other.invalid,uri:zab://zookeeper/2",
                        "wild",
                        "dns:*.zk.invalid,uri:zab://zookeeper/observer"));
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
        start(2, "foreign.jks", TLS);
        try (ZookeeperNode verifying = start(1, "local.jks", TLS)) {
            RawClient.await("a refusal or a ready server", () -> !warnings.isEmpty() || isReady(verifying));
            assertThat(warnings.poll()).contains("node 2", "other.invalid");
            assertThatThrownBy(() -> verifying.server().awaitReady(Duration.ofSeconds(1)))
                    .isInstanceOf(TimeoutException.class);
        } finally {
            log.detachAppender(appender);
        }

        start(1, "local.jks", TLS, "ssl.quorum.hostnameVerification=false")
                .server()
                .awaitReady(WAIT);
    }

    @ParameterizedTest
    @CsvSource({
        "foreign,127.0.0.1,true,refuses node 2",
        "foreign,other.invalid,false,has no server.N",
        "foreign,other.invalid,true,",
        "wild,b.zk.invalid,true,",
        "named,127.0.0.1,true,",
        "local,localhost,true,"
    })
    void byDefaultACertificateMustNameTheListedHostButNotTheCallersAddress(
            String keys, String host, boolean listed, String refusal) throws Exception {
        ports = FreePorts.ports(1);
        start(1, "local.jks", TLS, VOTER, listed ? observer(host) : "");

        assertJoinsUnless(PeerHosts.class, refusal, () -> start(2, keys + ".jks", TLS, VOTER, observer(host)));
    }

    @Test
    void serverWithAShorterListAdmitsTheVoterThatIsAboutToLeave() throws Exception {
        ports = FreePorts.ports(3);
        ZookeeperNode first = start(1, "local.jks", TLS);
        ZookeeperNode second = start(2, "local.jks", TLS);
        start(3, "named.jks", TLS).server().awaitReady(WAIT);
        first.server().awaitReady(WAIT);
        first.close();
        ports = ports.subList(0, 2);

        ZookeeperNode restarted = start(1, "local.jks", TLS);
        RawClient.await(
                "a link to the unlisted voter",
                () -> restarted.node().status().peers().stream()
                        .anyMatch(peer -> peer.id().value() == 3 && peer.connected()));
        second.close();

        try (CuratorFramework client = connect(restarted)) {
            assertThat(client.create().forPath("/written")).isEqualTo("/written");
        }
    }

    @Test
    void callersAddressIsCheckedOnRequestAlsoInFipsMode() throws Exception {
        ports = FreePorts.ports(1);
        String entry = observer("other.invalid");
        start(1, "local.jks", TLS, VOTER, entry, "ssl.quorum.clientHostnameVerification=true");

        assertJoinsUnless("connects from 127.0.0.1", () -> start(2, "foreign.jks", TLS, VOTER, entry));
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

    @ParameterizedTest
    @CsvSource({
        "foreign,other.invalid,,connects from 127.0.0.1",
        "foreign,other.invalid,ssl.quorum.clientHostnameVerification=false,",
        "local,127.0.0.1,,",
        "named,localhost,ssl.quorum.allowReverseDnsLookup=false,"
    })
    void withoutFipsModeACertificateMustNameTheCallersAddress(String keys, String host, String line, String refusal)
            throws Exception {
        ports = FreePorts.ports(1);
        start(1, "local.jks", TLS, VOTER, "fips-mode=false", observer(host), line == null ? "" : line);

        assertJoinsUnless(refusal, () -> start(2, keys + ".jks", TLS, VOTER, observer(host)));
    }

    @ParameterizedTest
    @CsvSource({"foreign,false,has no server.N", "wild,true,zab://zookeeper/2", "foreign,true,"})
    void quorumAuthWithTlsCertAdmitsOnlyAListedIdWithItsOwnName(String keys, boolean listed, String refusal)
            throws Exception {
        ports = FreePorts.ports(1);
        startWithTlsCert(1, "local.p12", SASL, VOTER, listed ? observer("127.0.0.1") : "");

        assertJoinsUnless(refusal, () -> startWithTlsCert(2, keys + ".p12", VOTER, observer("127.0.0.1")));
    }

    private static String observer(String host) {
        return "server.2=" + host + ":1:2:observer";
    }

    private ZookeeperNode startWithTlsCert(int id, String keys, String... lines) throws IOException {
        ZooConfig config = config(id, keys, lines);
        char[] password = StoreFiles.PASSWORD.toCharArray();
        Tls tls = Tls.pkcs12(stores.resolve(keys), password, stores.resolve("trust.jks"), password);
        NodeRuntime runtime = new NodeRuntime(config.transport().tls(tls).build());
        ZkServer server = config.server().build();
        ZookeeperNode node = ZookeeperNode.start(config, null, ZookeeperNode.builder(config, server), server, runtime);
        nodes.add(node);
        return node;
    }

    private static void assertJoinsUnless(String refusal, Callable<ZookeeperNode> start) throws Exception {
        assertJoinsUnless(NettyTransport.class, refusal, start);
    }

    /** Expects the refusal in that class's log, or a ready observer if it is null. */
    private static void assertJoinsUnless(Class<?> logger, String refusal, Callable<ZookeeperNode> start)
            throws Exception {
        AtomicBoolean refused = new AtomicBoolean();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (refusal != null && event.getFormattedMessage().contains(refusal)) {
                    refused.set(true);
                }
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(logger);
        Level level = log.getLevel();
        log.setLevel(Level.INFO);
        log.addAppender(appender);
        try {
            ZookeeperNode observer = start.call();
            RawClient.await("a refusal or a ready observer", () -> refused.get() || isReady(observer));
            assertThat(isReady(observer)).isEqualTo(refusal == null);
        } finally {
            log.detachAppender(appender);
            log.setLevel(level);
        }
    }

    private static boolean isReady(ZookeeperNode node) {
        return catchThrowable(() -> node.server().awaitReady(Duration.ofMillis(100))) == null;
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
