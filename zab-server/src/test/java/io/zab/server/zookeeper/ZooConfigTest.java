package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerAddress;
import io.zab.Timeouts;
import io.zab.protocol.PeerSettings;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZooConfigTest {
    private static final String PORT = "clientPort=2181";
    private static final String THREE = "server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888";
    private static final String JAAS = "java.security.auth.login.config";
    private static final String DIGEST_MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";

    @TempDir
    Path directory;

    private final Properties system = new Properties();

    @BeforeEach
    void writeMyid() throws IOException {
        write("myid", "2\n");
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private String dataDir() {
        return directory.toString().replace('\\', '/');
    }

    private ZooConfig read(String... lines) throws IOException {
        return ZooConfig.read(write("zoo.cfg", "dataDir=" + dataDir() + "\n" + String.join("\n", lines)), system);
    }

    private AbstractThrowableAssert<?, ?> assertRefused(String... lines) {
        return assertThatThrownBy(() -> read(lines).server()).isInstanceOf(CommandFailed.class);
    }

    private static InetSocketAddress at(String host, int port) {
        return InetSocketAddress.createUnresolved(host, port);
    }

    private static List<String> voters(ZooConfig config) {
        return config.ensemble.voters().stream().map(PeerAddress::toString).toList();
    }

    @Test
    void memoryBudgetAdmitsEveryListedObserver() throws Exception {
        var followersMax = MemoryBudget.class.getDeclaredMethod("followersMax");
        followersMax.setAccessible(true);
        String servers = THREE;
        for (int id = 4; id <= 40; id++) {
            servers += "\nserver." + id + "=o" + id + ":2888:3888:observer";
            for (int payload : List.of(2 << 20, 16 << 20)) {
                long budget = ZookeeperNode.budgetForObservers(read(PORT, servers), payload);
                assertThat((int) followersMax.invoke(MemoryBudget.fitDynamic(budget, payload, 3, null)))
                        .as("%d servers, payloads of %d bytes", id, payload)
                        .isGreaterThanOrEqualTo(id - 1 + PeerSettings.NEW_VOTERS_RESERVE);
            }
        }
    }

    @Test
    void tlsKeysOfADisabledAdminServerAreNotRefused() throws IOException {
        assertThat(read(PORT, "admin.enableServer=false", "admin.forceHttps=true").warnings)
                .anyMatch(warning -> warning.contains("admin.forceHttps has no effect"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "superUser=\"ann\"",
                "X509AuthenticationProvider.superUser=CN=a #1",
                "DigestAuthenticationProvider.superDigest='super:x'",
                "allowSaslFailedClients=true # old clients"
            })
    void grantThatZookeeperDoesNotUnderstandHasNoEffect(String line) throws IOException {
        ZooConfig config = read(PORT, line);

        assertThat(config.security.superUsers).isEmpty();
        assertThat(config.security.superDigest).isNull();
        assertThat(config.security.allowFailedSasl).isFalse();
        assertThat(config.warnings).singleElement().asString().contains(line.replaceFirst("=.*", ""), "quotes");
    }

    @ParameterizedTest
    @CsvSource({"0,60,1", "61,60,1", "10,10,0"})
    void systemPropertyCannotRaiseMaxClientCnxns(String value, int limit, int warnings) throws IOException {
        system.setProperty("zookeeper.maxClientCnxns", value);

        assertThat(read(PORT).connectionsPerAddress).isEqualTo(limit);
        assertThat(read(PORT).warnings).hasSize(warnings);
        assertThat(read(PORT, "maxClientCnxns=99").connectionsPerAddress).isEqualTo(99);
    }

    @Test
    void fileWithoutServersIsStandaloneWithZookeepersDefaults() throws IOException {
        ZooConfig config = read(PORT);

        assertThat(config.ensemble.standalone()).isTrue();
        assertThat(config.nodeId()).as("whatever myid holds").isEqualTo(1);
        assertThat(config.nodeDir()).isEqualTo(directory.resolve("zab"));
        assertThat(config.clientAddress).isEqualTo(at("0.0.0.0", 2181));
        assertThat(config.sessionMin).hasSeconds(6);
        assertThat(config.sessionMax).hasSeconds(60);
        assertThat(config.connectionsPerAddress).isEqualTo(60);
        assertThat(config.warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-8,false", "UTF-16LE,true", "UTF-16BE,true", "UTF-32LE,true"})
    void readsFilesAsEditorsSaveThem(String encoding, boolean byteOrderMark) throws IOException {
        String mark = byteOrderMark ? "\uFEFF" : "";
        String text = mark + """
                tickTime = 500   # half a second
                \u00A0 # ssl.crl=true
                ! another comment, with an \u00E9

                \tdataDir: "%s"\s
                clientPort\u00A0=\u00A02181\u200B
                server.1 = a:2888:3888:participant
                server.2 = b : 2888 : 3888 ; 2181
                server.3 = c:2888:3888:OBSERVER;0.0.0.0:2181
                """.formatted(dataDir()).replace("\n", "\r\n");
        Charset charset = Charset.forName(encoding);
        Files.writeString(directory.resolve("myid"), mark + " 2 \r\n\r\n", charset);

        ZooConfig config = ZooConfig.read(Files.writeString(directory.resolve("zoo.cfg"), text, charset), system);

        assertThat(config.dataDir).isEqualTo(directory);
        assertThat(config.nodeId()).isEqualTo(2);
        assertThat(voters(config)).containsExactly("1=a:2888", "2=b:2888");
        assertThat(config.clientAddress).isEqualTo(at("0.0.0.0", 2181));
        assertThat(config.sessionMin).hasSeconds(1);
        assertThat(config.warnings).singleElement().asString().contains("dataDir has quotes or a comment");
    }

    @Test
    void readsLatin1Comments() throws IOException {
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"), "# Gr\u00FC\u00DFe\ndataDir=d\n" + PORT, StandardCharsets.ISO_8859_1);

        assertThat(ZooConfig.read(file, system).dataDir).isEqualTo(Path.of("d"));
    }

    @ParameterizedTest
    @CsvSource({
        "ISO-8859-1, dataLogDir=gr\u00FCn",
        "ISO-8859-1, SASLAuthenticationProvider.superPassword=hunter2 #\u00FC",
        "ISO-8859-1, \u00A0server.1=a:1:2",
        "UTF-16LE, tickTime=2000"
    })
    void settingInAnotherEncodingIsRefused(String encoding, String line) throws IOException {
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"), "dataDir=d\n" + PORT + "\n" + line, Charset.forName(encoding));

        assertThatThrownBy(() -> ZooConfig.read(file, system))
                .hasMessageContaining("UTF-8")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void jaasPasswordInAnotherEncodingIsRefused() throws IOException {
        String section = "Server { " + DIGEST_MODULE + " required user_bob=\"hunter2\u00FC\"; };";
        Path file = Files.writeString(directory.resolve("jaas.conf"), section, StandardCharsets.ISO_8859_1);
        system.setProperty(JAAS, file.toString());

        assertRefused(PORT).hasMessageContainingAll("user_bob", "UTF-8").hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab/identity", "version-2/log.1"})
    void onlyDataDecidesBetweenTwoReadingsOfADirectory(String file) throws IOException {
        Path literal = directory.resolve("data #1");
        Path plain = directory.resolve("data");
        String line = "dataDir=" + dataDir() + "/data #1";
        Files.createDirectories(literal.resolve(file).getParent());
        Files.createDirectories(plain.resolve(file).getParent());
        Files.createFile(literal.resolve("zookeeper_server.pid"));
        assertThat(read(PORT, line).dataDir).isEqualTo(plain);

        Files.createFile(literal.resolve(file));
        assertThat(read(PORT, line).dataDir).isEqualTo(literal);
        assertThat(read(PORT, line.replace("dataDir", "dataLogDir")).dataLogDir).isEqualTo(literal);

        Files.createFile(plain.resolve(file));
        assertRefused(PORT, line)
                .hasMessageContainingAll(
                        "dataDir", "[" + Terminal.escape(plain) + "]", "[" + Terminal.escape(literal) + "]");

        Files.move(literal.resolve(file), literal.resolve("myid"));
        assertThat(read(PORT, line).dataDir).isEqualTo(plain);
    }

    @Test
    void readsIpv6WildcardAndMultipleAddresses() throws IOException {
        ZooConfig config = read(
                "server.1=[2001:db8::1]:2888:3888|[2001:db8::2]:2889:3889",
                "server.2=0.0.0.0:2888:3888;[::1]:2182",
                "server.3=zoo_3:2888:3888");

        assertThat(voters(config)).containsExactly("1=[2001:db8::1]:2888", "2=0.0.0.0:2888", "3=zoo_3:2888");
        assertThat(config.ensemble.bindHost()).isEqualTo("0.0.0.0");
        assertThat(config.clientAddress).isEqualTo(at("::1", 2182));
        assertThat(config.warnings).singleElement().asString().contains("server.1 has several addresses");
        assertThat(read(PORT, THREE).ensemble.bindHost()).isNull();
        assertThat(read(PORT, THREE, "quorumListenOnAllIPs=true").ensemble.bindHost())
                .isEqualTo("0.0.0.0");
    }

    @Test
    void clientPortAddressNarrowsTheWildcardOfTheServerEntry() throws IOException {
        assertThat(read("server.2=b:2888:3888;2181", "clientPortAddress=127.0.0.1").clientAddress)
                .isEqualTo(at("127.0.0.1", 2181));
        assertRefused("server.2=b:2888:3888;127.0.0.2:2181", "clientPortAddress=127.0.0.1")
                .hasMessageContaining("has the client host 127.0.0.2");
    }

    @Test
    void singleServerNeedsNoMyid() throws IOException {
        Files.delete(directory.resolve("myid"));

        ZooConfig config = read("server.5=localhost:2888:3888;2181");

        assertThat(config.nodeId()).isEqualTo(1);
        assertThat(config.ensemble.standalone()).isTrue();
        assertRefused(PORT, THREE).hasMessageContaining("myid does not exist");
    }

    @Test
    void standaloneServerIsNodeOneWhateverItsEntryAndMyidSay() throws IOException {
        assertThat(voters(read(PORT, "server.2=b:2888:3888"))).containsExactly("1=b:2888");
        assertThat(read("server.1=localhost:2888:3888;2181").nodeId()).isEqualTo(1);
        assertThat(read(PORT, "server.2=b:2888:3888", "standaloneEnabled=false").nodeId())
                .isEqualTo(2);
    }

    @Test
    void myidWithoutAnEntryInAnEnsembleIsRefused() {
        assertRefused(PORT, "server.1=a:1:2", "server.3=c:1:2").hasMessageContaining("there is no server.2");
    }

    @Test
    void guardsAgainstAnEmptyDirectoryAreNotIgnored() throws IOException {
        assertRefused(PORT, "db.autocreate=false").hasMessageContainingAll("db.autocreate", "--join-only");
        system.setProperty("zookeeper.datadir.autocreate", "false");
        assertRefused(PORT).hasMessageContaining("zookeeper.datadir.autocreate");

        Files.createDirectory(directory.resolve("version-2"));
        assertThat(read(PORT).warnings).isEmpty();
    }

    @Test
    void readsAccessSettingsFromTheFileAndFromProperties() throws IOException {
        system.setProperty("zookeeper.superUser.1", "bob");
        system.setProperty("zookeeper.skipACL", "yes");
        system.setProperty("zookeeper.enforce.auth.enabled", "true");

        ZooConfig config = read(
                PORT,
                "superUser=ann",
                "X509AuthenticationProvider.superUser=CN=a,O=b",
                "enforce.auth.schemes=x509, digest",
                "fips-mode=true",
                "audit.enable=no");

        assertThat(config.security.superUsers).containsExactly("x509:CN=a,O=b", "sasl:ann", "sasl:bob");
        assertThat(config.security.requiredSchemes).containsExactly("x509", "digest");
        assertThat(config.security.skipAcls).isTrue();
        assertThat(config.warnings).isEmpty();
        assertRefused(PORT, "enforce.auth.schemes=ldap").hasMessageContainingAll("enforce.auth.schemes", "ldap");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zookeeper.skipACL=hunter2       | the key is spelled skipACL
            clientportaddress=hunter2       | the key is spelled clientPortAddress
            clientPortAdress=hunter2        | the key is spelled clientPortAddress
            ssl.keystore.pasword=hunter2    | protects nothing
            zab.http.tokens=hunter2         | ZAB_HTTP_TOKENS
            ZAB_JOIN_ONLY=hunter2           | ZAB_JOIN_ONLY
            http.tokens=hunter2             | ZAB_HTTP_TOKENS
            zab.typo=hunter2                | zookeeper-env.sh
            enforce.auth.schemes=hunter2    | enforce.auth.enabled
            """)
    void misspeltOrMisplacedKeyIsRefusedWithoutItsValue(String line, String message) {
        assertRefused(PORT, line)
                .hasMessageContainingAll(line.replaceFirst("=.*", ""), message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"requireClientAuthScheme=sasl", "skipACL=true"})
    void settingThatDoesNothingInZookeeperGetsAWarningOfItsOwn(String line) throws IOException {
        ZooConfig config = read(PORT, line);

        assertThat(config.warnings).singleElement().asString().startsWith(line.replaceFirst("=.*", " has no effect"));
        assertThat(config.security.skipAcls).isFalse();
        assertThat(config.security.requiredSchemes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sasl.client=true",
                "sasl.clientconfig=Client",
                "client.secure=true",
                "digest.enabled=false",
                "ssl.hostnameVerification=false",
                "ssl.crl=false",
                "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                "ssl.keyStore.location=client.jks",
                "ssl.quorum.keyStore.password=secret",
                "admin.forceHttps=true"
            })
    void keyThatIsIgnoredWithoutThePrefixIsIgnoredWithIt(String line) throws IOException {
        ZooConfig plain = read(PORT, "admin.enableServer=false", line);

        assertThat(read(PORT, "admin.enableServer=false", "zookeeper." + line).warnings)
                .hasSameSizeAs(plain.warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.crl=true", "sslQuorum=true", "authProvider.1=my.Provider", "superUser.1=ann"})
    void prefixedKeyThatWouldProtectTheServerIsRefused(String line) {
        assertRefused(PORT, "zookeeper." + line).hasMessageContaining("zookeeper." + line.replaceFirst("=.*", ""));
    }

    @Test
    void mapsIdsOutsideZabsRange() throws IOException {
        write("myid", "0");

        ZooConfig config = read(PORT, "server.0=a:1:2", "server.1=b:1:2", "server.100000=c:1:2");

        assertThat(config.nodeId()).isEqualTo(32_767);
        assertThat(voters(config)).containsExactly("32767=a:1", "1=b:1", "1699=c:1");
        assertThat(config.warnings).anyMatch(warning -> warning.startsWith("server.0 is node 32767"));
        assertRefused(PORT, "server.0=a:1:2", "server.32767=b:1:2").hasMessageContaining("would both be");
    }

    @Test
    void roleInTheServerEntryWinsOverPeerType() throws IOException {
        assertThat(read(PORT, "server.1=a:1:2", "server.2=b:1:2:observer")
                        .ensemble
                        .observer())
                .isTrue();

        ZooConfig config = read(PORT, THREE, "peerType=observer");

        assertThat(config.ensemble.observer()).isFalse();
        assertThat(config.warnings).singleElement().asString().contains("peerType differs");
    }

    @Test
    void readsTheDynamicFileBesideTheConfiguration() throws IOException {
        String key = "dynamicConfigFile=zoo.cfg.dynamic.100000000";
        assertRefused(key).hasMessageContaining("it does not exist");
        write("zoo.cfg.dynamic.100000000", "\uFEFFserver.1=a:1:2;2181\r\nserver.2=b:1:2:participant;2182\r\nversion=1");

        ZooConfig config = read(key);

        assertThat(voters(config)).containsExactly("1=a:1", "2=b:1");
        assertThat(config.clientAddress).isEqualTo(at("0.0.0.0", 2182));
        assertThat(config.warnings).isEmpty();
        assertRefused(key, THREE).hasMessageContaining("cannot be combined");
        write("zoo.cfg.dynamic.100000000", THREE + "\nweight.1=2");
        assertRefused(key, PORT).hasMessageContaining("weight.1");
        write("zoo.cfg.dynamic.100000000", "");
        assertRefused(key, PORT).hasMessageContaining("has no server.N");
    }

    @Test
    void readsLimitsAndWords() throws IOException {
        ZooConfig config = read(
                PORT,
                "tickTime=100",
                "minSessionTimeout=-1",
                "maxSessionTimeout=90000",
                "maxClientCnxns=0",
                "4lw.commands.whitelist=stat, ruok,stmk,");

        assertThat(config.sessionMin).hasMillis(200);
        assertThat(config.sessionMax).hasSeconds(90);
        assertThat(config.connectionsPerAddress).isZero();
        assertThat(config.words).containsExactly("stat", "ruok");
        assertThat(config.warnings).singleElement().asString().endsWith("that zab lacks: stmk");
    }

    @Test
    void fileWinsOverSystemProperties() throws IOException {
        system.setProperty("zookeeper.4lw.commands.whitelist", "mntr");
        system.setProperty("zookeeper.DigestAuthenticationProvider.superDigest", "super:x");
        system.setProperty("znode.container.checkIntervalMs", "250");
        system.setProperty("zookeeper.secureClientPort", "2281");

        ZooConfig config = read(PORT, "4lw.commands.whitelist=*");

        assertThat(config.words).containsExactly("*");
        assertThat(config.security.superDigest).isEqualTo("super:x");
        assertThat(config.reapInterval).isEqualTo(Duration.ofMillis(250));
        assertThat(config.secureAddress).isNull();
    }

    @Test
    void reportsTuningKeysAndRepeatedKeys() throws IOException {
        ZooConfig config = read(PORT, "clientPort=2182", "snapCount=10", "autopurge.purgeInterval=1");

        assertThat(config.clientAddress.getPort()).isEqualTo(2182);
        assertThat(config.warnings)
                .satisfiesExactly(
                        first -> assertThat(first).contains("sets clientPort more than once"),
                        second -> assertThat(second).endsWith("in zab: autopurge.purgeInterval, snapCount"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientPort=21x81                 | clientPort is "21x81"
            clientPort=65536                 | from 0 to 65535
            clientPort=                      | clientPort is not set
            clientPortAddress=host:2181      | without a port
            dynamicconfigfile=servers        | the key is spelled dynamicConfigFile
            sessionRequireClientSASLAuth=true | no client could log in
            enforce.auth.enabled=true        | needs enforce.auth.schemes
            security.auth_to_local=RULE      | auth_to_local: Rule 1
            client.portUnification=true      | needs ssl.keyStore.location
            secureClientPortAddress=host     | it needs secureClientPort
            secureClientPort=2281            | needs ssl.keyStore.location
            jute.maxbuffer=4M                | jute.maxbuffer is "4M"
            jute.maxbuffer=-1                | jute.maxbuffer is "-1"
            maxCnxns=many                    | maxCnxns is "many"
            tickTime=0                       | tickTime is "0"
            minSessionTimeout=90000          | maxSessionTimeout is only 60000
            dataDir=                         | specify a path
            dataDir=${ZOO_DATA}              | not expanded
            dataDir=C:\\temp                 | forward slashes
            dataDir=C:\\users                | forward slashes
            server.2=b                       | server.2 is "b"
            server.2=::1:2888:3888           | in brackets
            server.2=b:2888:3888:witness     | :observer
            server.2=b:0:3888                | use ports from 1
            server.2=b:1:2;2182              | has the client port 2182
            server.2=b:1:2;2181;2281         | needs ssl.keyStore.location
            server.2=b:1:2;2181;2281;2381    | secureClientPort]
            server.2=b:1:2:observer          | Every server.N is an observer
            server2=b:1:2                    | server2: write each server as
            Server.2=b:1:2                   | Server.2: write each server as
            peerType=observer                | there is no server.N
            peerType=leader                  | use participant or observer
            standaloneEnabled=false          | there is no server.N
            sslQuorum=yes                    | use true or false
            DigestAuthenticationProvider.superDigest=super:plain | superDigest: The super digest is malformed
            """)
    void invalidValueIsRefusedWithItsKey(String line, String message) {
        assertRefused(PORT, line).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clientPort=2181",
                "server.1=a:2888:3888",
                "autopurge.purgeInterval=1",
                "maxClientCnxns=1",
                "4lw.commands.whitelist=*",
                "sslQuorum=true"
            })
    void pathThatSwallowsTheNextLineIsRefused(String next) {
        assertRefused(PORT, "dataDir=" + dataDir() + "/data\\", next)
                .hasMessageContainingAll("dataDir is", "ends in a backslash");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C# projects/data", "runs/replicaId=2", "topology.zone=a"})
    void newFolderThatOnlyResemblesALineIsAccepted(String name) throws IOException {
        assertThat(read(PORT, "dataDir=" + dataDir() + "/" + name).dataDir).isEqualTo(directory.resolve(name));
    }

    @Test
    void existingParentThatIsNamedLikeASettingIsAccepted() throws IOException {
        Path parent = Files.createDirectory(directory.resolve("clientPort=1"));

        assertThat(read(PORT, "dataDir=" + dataDir() + "/clientPort=1/data").dataDir)
                .isEqualTo(parent.resolve("data"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.client.keyStore.location=a.jks        | ZooKeeper's client
            ssl.quorum.client.keyStore.location=a.jks | both directions
            ssl.quorum.server.trustStore.location=a   | both directions
            """)
    void storeForOneDirectionIsRefusedWithItsReason(String line, String reason) {
        assertRefused(PORT, "sslQuorum=true", line).hasMessageContaining(reason).hasMessageNotContaining("no such key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.server.trustStore.location=a.jks",
                "ssl.quorum.server.trustStore.location=a.jks",
                "ssl.quorum.client.keyStore.passwordPath=a",
                "ssl.client.keyStore.location=",
                "multiRead.maxOps=10",
                "znode.container.maxNeverUsedIntervalMs=0"
            })
    void keyThatHasNoEffectWithoutTlsIsAccepted(String line) throws IOException {
        system.setProperty("zookeeper.ssl.client.keyStore.type", "PEM");

        assertThat(read(PORT, line).tls).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two", "-1", "1\n2"})
    void myidMustHoldOneId(String text) throws IOException {
        write("myid", text);

        assertRefused(PORT, THREE).hasMessageContaining("myid is \"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authProvider.1=com.example.Provider",
                "ssl.authProvider=custom",
                "DigestAuthenticationProvider.enabled=false",
                "DigestAuthenticationProvider.digestAlg=SHA3-256",
                "ssl.crl=true",
                "ssl.quorum.ocsp=true",
                "ssl.clientHostnameVerification=true",
                "ssl.context.supplier.class=com.example.Supplier",
                "admin.forceHttps=true",
                "ensembleAuthName=production",
                "group.1=1:2:3",
                "weight.1=0",
                "oraclePath=/oracle",
                "audit.impl.class=com.example.Logger",
                "letAnySaslUserDoX=hunter2"
            })
    void unsupportedSecuritySettingIsRefusedByNameWithoutItsValue(String line) {
        String[] setting = line.split("=", 2);
        assertRefused(PORT, line).hasMessageContaining("  " + setting[0] + ": ").hasMessageNotContaining("hunter2");

        system.setProperty("zookeeper." + setting[0], setting[1]);
        assertRefused(PORT).hasMessageContaining("  -Dzookeeper." + setting[0] + ": ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                "reconfigEnabled=true",
                "localSessionsEnabled=true",
                "admin.idleTimeout=8080",
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                "metricsProvider.httpPort=7000",
                "ssl.crl=false",
                "DigestAuthenticationProvider.digestAlg=SHA1",
                "digest.enabled=true",
                "kerberos.shutdownTimeoutMs=5000",
                "jaasLoginRenew=3600000"
            })
    void harmlessSettingIsReportedAsIgnored(String line) throws IOException {
        system.setProperty("readonlymode.enabled", "true");

        assertThat(read(PORT, line).warnings)
                .singleElement()
                .asString()
                .contains(line.substring(0, line.indexOf('=')), "-Dreadonlymode.enabled");
    }

    @Test
    void readsSaslUsersFromTheServerSection() throws IOException {
        String server = "Server {\r\n " + DIGEST_MODULE + " required\r\n user_super=\"a b\" user_bob=\"c\";\r\n};";
        system.setProperty(JAAS, write("jaas.conf", "\uFEFF" + server).toString());
        assertThat(read(PORT).security.jaas.users()).isEqualTo(Map.of("super", "a b", "bob", "c"));

        system.setProperty(
                JAAS,
                "=" + write("jaas.conf", server.replace("Server", "Other")).toUri());
        assertThat(read(PORT).security.jaas.users()).isEmpty();
        assertThat(read(PORT, "sasl.serverconfig=Other", "SASLAuthenticationProvider.superPassword=d")
                        .security
                        .jaas
                        .users())
                .isEqualTo(Map.of("super", "d", "bob", "c"));
        assertRefused(PORT, "sasl.serverconfig=Absent").hasMessageContaining("no such section");

        write("jaas.conf", "");
        assertThat(read(PORT).security.jaas.users()).isEmpty();
    }

    @Test
    void unusableJaasFileIsRefusedWithoutItsPasswords() throws IOException {
        Path file = directory.resolve("jaas.conf");
        system.setProperty(JAAS, file.toString());
        assertRefused(PORT).hasMessageContaining("it does not exist");

        write("jaas.conf", "Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true; };");
        assertRefused(PORT).hasMessageContaining("Krb5LoginModule");

        write("jaas.conf", "Server { " + DIGEST_MODULE + " required\n user_bob hunter2; };");
        assertRefused(PORT).hasMessageContaining("syntax error").hasMessageNotContaining("hunter2");

        Files.writeString(file, "Server { " + DIGEST_MODULE + " required user_bob=\"c\"; };", StandardCharsets.UTF_16);
        assertRefused(PORT).hasMessageContaining("UTF-8");
    }

    @ParameterizedTest
    @CsvSource({"4096,4096", "0x9fffff,10485759", "4294967296,2147483647"})
    void readsTheRequestLimitAndPrefersTheSystemProperty(String value, int bytes) throws IOException {
        assertThat(read(PORT, "jute.maxbuffer=" + value).limits.requestBytes()).isEqualTo(bytes);
        system.setProperty("jute.maxbuffer", value);
        ZooConfig config = read(PORT, "jute.maxbuffer=77");
        assertThat(config.limits.requestBytes()).isEqualTo(bytes);
        assertThat(config.warnings).isEmpty();
    }

    @Test
    void syncLimitAndInitLimitOnlyLengthenTimeouts() throws IOException {
        Limits usual = read(PORT, "tickTime=2000", "syncLimit=5", "initLimit=10").limits;
        assertThat(usual.timeouts().followerTimeout()).hasSeconds(10);
        assertThat(usual.syncTimeout()).hasSeconds(20);
        assertThat(read(PORT, "tickTime=100", "syncLimit=2").limits.timeouts()).isEqualTo(Timeouts.defaults());
        assertThat(read(PORT, "syncLimit=2000000000").limits.timeouts().problems())
                .isEmpty();
    }

    @Test
    void monitorPortsOpenOnlyOnRequest() throws IOException {
        assertThat(read(PORT).monitorPorts.admin()).isNull();
        assertThat(read(PORT, "metricsProvider.httpPort=7000").monitorPorts.metrics())
                .isNull();
        assertThat(read(PORT, "admin.enableServer=false", "admin.serverPort=81")
                        .monitorPorts
                        .admin())
                .isNull();
        assertThat(read(PORT, "admin.enableServer=true").monitorPorts.admin()).isEqualTo(at("0.0.0.0", 8080));
        assertThat(read(PORT, "admin.serverPort=81").monitorPorts.admin()).isEqualTo(at("0.0.0.0", 81));
    }
}
