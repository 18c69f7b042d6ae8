package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.zookeeper.internal.auth.PrincipalNames;
import io.zab.zookeeper.internal.runtime.KerberosService;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ClientInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
@Timeout(240)
class KerberosTest {
    private static Kdc kdc;

    @TempDir
    Path directory;

    @BeforeAll
    static void startKdc(@TempDir Path shared) throws Exception {
        kdc = new Kdc(shared, "alice", "admin", "hbase/rs1", "zookeeper/other");
    }

    @AfterAll
    static void stopKdc() throws Exception {
        kdc.close();
    }

    private ZooConfig config(String jaas, String... lines) throws IOException {
        Properties system = new Properties();
        system.put(
                "java.security.auth.login.config",
                Files.writeString(directory.resolve("jaas.conf"), jaas).toString());
        Properties zooCfg = new Properties();
        zooCfg.load(new StringReader(String.join("\n", lines)));
        zooCfg.putAll(Map.of("dataDir", directory, "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        return ZooConfig.of(zooCfg, system);
    }

    private ZookeeperNode start(String... lines) throws Exception {
        ZookeeperNode node = ZookeeperNode.start(config(Kdc.serverSection(Kdc.SERVICE, kdc.keytab), lines));
        node.server().awaitReady(Duration.ofSeconds(120));
        return node;
    }

    private static ZooKeeper connect(ZookeeperNode node, String user) throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, String.valueOf(!user.isEmpty()));
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, user);
        config.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, Kdc.SERVICE);
        return new ZooKeeper(
                "127.0.0.1:" + node.server().address().orElseThrow().getPort(), 60_000, _ -> {}, config);
    }

    @Test
    void ticketsDecideAccessAndAClientWithoutOneIsRefused() throws Exception {
        try (ZookeeperNode node = start("sessionRequireClientSASLAuth=true", "superUser.2=admin@ZAB.TEST");
                ZooKeeper alice = connect(node, "alice");
                ZooKeeper hbase = connect(node, "hbase/rs1");
                ZooKeeper admin = connect(node, "admin")) {
            alice.create("/own", new byte[1], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

            assertThat(alice.getACL("/own", null).get(0).getId().getId()).isEqualTo("alice@ZAB.TEST");
            assertThatThrownBy(() -> hbase.getData("/own", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            assertThat(admin.setData("/own", null, 0).getVersion()).isEqualTo(1);
            try (ZooKeeper stranger = connect(node, "")) {
                assertThatThrownBy(() -> stranger.exists("/", false))
                        .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true,false,DEFAULT,hbase@ZAB.TEST", "false,true,RULE:[2:$1]s/base/adoop/,hadoop/rs1"})
    void principalIsShortenedAsConfigured(boolean host, boolean realm, String rules, String expected) throws Exception {
        try (ZookeeperNode node = start(
                        "kerberos.removeHostFromPrincipal=" + host,
                        "kerberos.removeRealmFromPrincipal=" + realm,
                        "security.auth_to_local=" + rules);
                ZooKeeper client = connect(node, "hbase/rs1")) {
            assertThat(client.whoAmI()).contains(new ClientInfo("sasl", expected));
        }
    }

    @Test
    void ticketServesOnlyItsOwnUserAndService() throws Exception {
        assertThat(identityOfAlice("alice", "localhost")).isEqualTo("alice@ZAB.TEST");
        assertThatThrownBy(() -> identityOfAlice("admin@ZAB.TEST", "localhost"))
                .cause()
                .hasStackTraceContaining("not authorized");
        assertThatThrownBy(() -> identityOfAlice("alice", "other")).cause().hasStackTraceContaining("acceptSecContext");
    }

    private static String identityOfAlice(String actAs, String host) throws Exception {
        SaslServer server = new KerberosService(Kdc.SERVICE, kdc.keytab)
                .mechanism(new PrincipalNames("DEFAULT", false, false))
                .begin();
        return Subject.callAs(kdc.logIn("alice"), () -> {
            SaslClient client = Sasl.createSaslClient(new String[] {"GSSAPI"}, actAs, "zookeeper", host, null, null);
            for (byte[] token = new byte[0]; !server.isComplete(); ) {
                token = server.evaluateResponse(client.evaluateChallenge(token));
            }
            return server.getAuthorizationID();
        });
    }

    @Test
    void unusableKeytabIsRefusedAtTheStart() {
        assertThatThrownBy(() -> config(Kdc.serverSection("zookeeper/absent", kdc.keytab))
                        .server())
                .hasMessageContaining("no usable key for zookeeper/absent@ZAB.TEST");
        assertThatThrownBy(() -> config(Kdc.serverSection(Kdc.SERVICE, directory.resolve("absent")))
                        .server())
                .hasMessageContaining("Cannot read the keytab");
    }
}
