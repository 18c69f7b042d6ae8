package io.zab.spring;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.singleNode;
import static io.zab.spring.Contexts.standalone;
import static io.zab.spring.PropertiesTest.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.micrometer.ZkMetrics;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;

/** Checks the {@code zab.zookeeper.*} properties. */
@Tag("integration")
class ZookeeperTest {
    private static final String[] ENABLED = {"zab.zookeeper.enabled=true", "zab.zookeeper.bind-port=0"};
    private static final String SECRET = "hunter2";

    @TempDir
    Path directory;

    @Test
    void onlyThePropertyAddsTheMountAndAnExistingDirectoryKeepsItsData() {
        standalone(directory).run(context -> {
            assertThat(context).doesNotHaveBean(ZkServer.class);
            context.getBean(Zab.class).counter("starts").addAndGet(1).get();
        });
        // This start would fail if the first one had activated the mount.
        standalone(directory)
                .withClassLoader(new FilteredClassLoader("io.zab.zookeeper"))
                .withPropertyValues("zab.zookeeper.enabled=false", "zab.zookeeper.bind-port=0")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(OptionalMount.class));

        standalone(directory)
                .withPropertyValues(ENABLED)
                .withPropertyValues("zab.zookeeper.enabled=on", "zab.zookeeper.four-letter-words=ruok, conf")
                .withPropertyValues("zab.zookeeper.session-timeout-max=50s", "zab.zookeeper.request-max=3MB")
                .withPropertyValues("zab.zookeeper.connections-per-address-max=7")
                .run(context -> {
                    InetSocketAddress address =
                            context.getBean(ZkServer.class).address().orElseThrow();
                    assertThat(address.getAddress().getHostAddress()).isEqualTo("127.0.0.1");
                    assertThat(ask(SocketFactory.getDefault(), address, "conf"))
                            .contains("minSessionTimeout=4000", "maxSessionTimeout=50000", "maxClientCnxns=7");
                    assertThat(context.getBean(ZabNode.class).payloadBytesMax()).isGreaterThan(3 << 20);
                    assertThat(context.getBean(Zab.class)
                                    .counter("starts")
                                    .get()
                                    .get())
                            .isEqualTo(1);
                    SimpleMeterRegistry registry = new SimpleMeterRegistry();
                    context.getBean(ZkMetrics.class).bindTo(registry);
                    assertThat(registry.get("zab.zookeeper.nodes").gauge().value())
                            .isEqualTo(4);
                });

        assertThat(failureOf(standalone(directory))).contains("Set zab.zookeeper.enabled=true");
    }

    @Test
    void beanWithOnlyAConnectStringCanUseTheServerWhileItIsCreatedAndDestroyed() {
        int port = Integer.parseInt(Contexts.peers(1).replaceAll(".*:", ""));
        boolean[] deleted = {false};

        singleNode(directory)
                .withPropertyValues("zab.zookeeper.enabled=true", "zab.zookeeper.bind-port=" + port)
                .withBean("registration", DisposableBean.class, () -> {
                    CuratorFramework client = connect(port);
                    try {
                        client.create().forPath("/registered");
                    } catch (Exception e) {
                        client.close();
                        throw new AssertionError(e);
                    }
                    return () -> {
                        try (client) {
                            client.delete().forPath("/registered");
                            deleted[0] = true;
                        }
                    };
                })
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(deleted[0]).isTrue();
    }

    @Test
    void missingJarIsNamed() {
        assertThat(failureOf(standalone(directory)
                        .withClassLoader(new FilteredClassLoader("io.zab.zookeeper"))
                        .withPropertyValues(ENABLED)))
                .contains("Add the dependency io.zab:zab-zookeeper");
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bind-port=70000                  | zab.zookeeper.bind-port is invalid
            session-timeout-min=1m           | zab.zookeeper.session-timeout-min or
            connections-per-address-max=-1   | zab.zookeeper.connections-per-address-max is invalid
            tree-max=0                       | zab.zookeeper.tree-max is invalid
            client-memory-max=1MB            | zab.zookeeper.client-memory-max is invalid
            reap-interval=0s                 | zab.zookeeper.reap-interval is invalid
            four-letter-words=gtmk           | zab.zookeeper.four-letter-words is invalid
            super-users=admin                | zab.zookeeper.super-users is invalid
            require-login=sasl               | zab.zookeeper.require-login is invalid
            kerberos.principal=zk/a@B        | zab.zookeeper.kerberos is invalid
            super-digest=super:hunter2       | zab.zookeeper.super-digest is invalid
            sasl-users.bob=${hunter2}        | The password of "bob" contains a placeholder
            sasl-users.bob=$(hunter2)        | The password of "bob" contains a placeholder
            sasl-users.bob=$BOB_PASSWORD     | The password of "bob" contains a placeholder
            tls.client-auth=need             | zab.zookeeper.tls.bundle is missing
            tls.bundle=absent                | zab.zookeeper.tls.bundle is "absent"
            import-file=absent.bin           | zab.zookeeper.import-file is invalid: Cannot read
            """)
    void wrongValueIsNamedBeforeTheDirectoryIsUsed(String property, String expected) {
        assertThat(failureOf(standalone(directory)
                        .withPropertyValues(ENABLED)
                        .withPropertyValues("zab.zookeeper." + property)))
                .contains(expected)
                .doesNotContain(SECRET);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void passwordsMayContainDollarSigns() {
        standalone(directory)
                .withPropertyValues(ENABLED)
                .withPropertyValues(
                        "zab.zookeeper.sasl-users.alice=$ECRET42",
                        "zab.zookeeper.sasl-users.bob=$unshine",
                        "zab.zookeeper.sasl-users.eve=x7$(Q)$AB")
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(ZkServer.class));
    }

    @Test
    void otherPropertiesNeedAnExplicitChoiceOfEnabled() {
        assertThat(failureOf(standalone(directory).withPropertyValues("zab.zookeeper.bind-port=0")))
                .contains("zab.zookeeper.enabled is missing");
    }

    @Test
    void busyPortNamesItsProperty() throws IOException {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(failureOf(standalone(directory)
                            .withPropertyValues(
                                    "zab.zookeeper.enabled=true", "zab.zookeeper.bind-port=" + busy.getLocalPort())))
                    .contains(":" + busy.getLocalPort(), "zab.zookeeper.bind-port");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab.zookeeper.sasl-users", "zab.zookeeper.sasl-user.bob", "zab.zookeper.super-digest"})
    void reportOfAMisspeltPropertyLeavesOutItsSecret(String name) {
        standalone(directory).withPropertyValues(name + "=" + SECRET).run(context -> {
            FailureAnalysis report = new SecretFailureAnalyzer().analyze(context.getStartupFailure());
            assertThat(report.getDescription()).contains(name).doesNotContain(SECRET);
            for (Throwable cause = context.getStartupFailure(); cause != null; cause = cause.getCause()) {
                assertThat(cause.toString()).doesNotContain(SECRET);
            }
        });
    }

    @Test
    void variablesAreBoundAndAUserThatSpringCannotBindStopsNoStart() {
        Map<String, Object> variables = Map.of(
                "ZAB_ZOOKEEPER_ENABLED", "true",
                "ZAB_ZOOKEEPER_TLS_BIND_PORT", "2999",
                "ZAB_ZOOKEEPER_SASLUSERS_BOB", SECRET,
                "ZAB_ZOOKEEPER_SASL_USERS_EVE", SECRET,
                "ZAB_ZOOKEEPER_PORT", "tcp://127.0.0.1:2181");

        ZabProperties properties = Binder.get(environment(variables)).bindOrCreate("zab", ZabProperties.class);

        assertThat(properties.zookeeper().tls().bindPort()).isEqualTo(2999);
        assertThat(properties.zookeeper().saslUsers()).isEqualTo(Map.of("bob", SECRET));
        assertThat(properties.toString()).doesNotContain(SECRET);
        VariablesTest.requireApplied(environment(variables)); // That class checks the warning.
    }

    @Test
    void variablesOfAKubernetesServiceSetNoProperty() {
        StandardEnvironment environment = environment(
                Map.of("ZAB_ZOOKEEPER_PORT", "tcp://127.0.0.1:2181", "ZAB_ZOOKEEPER_SERVICE_HOST", "127.0.0.1"));

        assertThat(Binder.get(environment)
                        .bindOrCreate("zab", ZabProperties.class)
                        .zookeeper())
                .isNull();
    }

    @Test
    void startWaitsForTheImportAndFailsWithIt() throws IOException {
        ApplicationContextRunner node = singleNode(directory).withPropertyValues(ENABLED);
        ApplicationContextRunner waiting = node.withPropertyValues("zab.startup-timeout=2m");
        String first = "zab.zookeeper.import-file=" + export("first");

        assertThat(failureOf(node.withPropertyValues(first))).contains("but zab.startup-timeout is not");
        assertThat(failureOf(node.withPropertyValues(first, "zab.startup-timeout=2m", "zab.zookeeper.tree-max=1B")))
                .contains("zab.zookeeper.import-file is invalid", "zab.zookeeper.tree-max");
        waiting.withPropertyValues(first)
                .run(context -> assertThat(
                                context.getBean(ZkServer.class).status().nodes())
                        .isEqualTo(5));
        assertThat(failureOf(waiting.withPropertyValues("zab.zookeeper.import-file=" + export("second"))))
                .contains("zab.zookeeper.import-file was not imported");
        // The failed start has released the directory.
        waiting.withPropertyValues(first).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void bundleReplacesThePlainPortAndSurvivesAnUnusableUpdate() throws Exception {
        TestIdentity identity = TestIdentity.create(directory, 1, 365);
        String prefix = "spring.ssl.bundle.pem.clients.";
        PemSslStoreDetails trusted = PemSslStoreDetails.forCertificate(identity.certificate());
        SocketFactory anonymous = SslBundle.of(new PemSslStoreBundle(null, trusted))
                .createSslContext()
                .getSocketFactory();
        ApplicationContextRunner runner = standalone(directory.resolve("data"))
                .withPropertyValues(
                        "zab.zookeeper.enabled=true",
                        "zab.zookeeper.tls.bundle=clients",
                        "zab.zookeeper.tls.bind-port=0",
                        prefix + "keystore.certificate=" + identity.certificate(),
                        prefix + "keystore.private-key=" + identity.key());

        assertThat(failureOf(runner)).contains("zab.zookeeper.tls.bundle", "no truststore");
        assertThat(failureOf(runner.withPropertyValues(
                        "zab.zookeeper.tls.client-auth=none", prefix + "options.enabled-protocols=TLSv1.3")))
                .contains("options.enabled-protocols");
        runner.withPropertyValues(prefix + "truststore.certificate=" + identity.certificate())
                .run(context -> {
                    ZkServer server = context.getBean(ZkServer.class);
                    InetSocketAddress address = server.secureAddress().orElseThrow();
                    DefaultSslBundleRegistry bundles = (DefaultSslBundleRegistry) context.getBean(SslBundles.class);
                    SocketFactory certified =
                            bundles.getBundle("clients").createSslContext().getSocketFactory();

                    assertThat(server.address()).isEmpty();
                    assertThatThrownBy(() -> ask(anonymous, address, "srvr")).isInstanceOf(IOException.class);
                    bundles.updateBundle("clients", SslBundle.of(SslStoreBundle.NONE));
                    assertThat(ask(certified, address, "srvr")).contains("Node count: 4");
                });
    }

    static CuratorFramework connect(int port) {
        int millis = (int) DEADLINE.toMillis();
        CuratorFramework client =
                CuratorFrameworkFactory.newClient("127.0.0.1:" + port, millis, millis, new RetryNTimes(3, 100));
        client.start();
        return client;
    }

    /** Sends a four-letter word. A connection that is closed without an answer counts as an error. */
    private static String ask(SocketFactory sockets, InetSocketAddress address, String word) throws IOException {
        try (Socket socket = sockets.createSocket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout((int) DEADLINE.toMillis());
            socket.getOutputStream().write(word.getBytes(UTF_8));
            byte[] answer = socket.getInputStream().readAllBytes();
            if (answer.length == 0) {
                throw new IOException("no answer to " + word);
            }
            return new String(answer, UTF_8);
        }
    }

    /** Writes a tree with one node of that name. */
    private Path export(String name) throws IOException {
        Path file = Files.createDirectories(directory.resolve("exports")).resolve(name);
        List<ZkTreeWriter.Permission> open = List.of(new ZkTreeWriter.Permission(31, "world", "anyone"));
        try (ZkTreeWriter writer = ZkTreeWriter.create(file, 1)) {
            writer.add(new ZkTreeWriter.Node("/", new byte[0], open, false, 0, 0, 0, 0, 0, 1, 0, 0, 1));
            writer.add(new ZkTreeWriter.Node("/" + name, new byte[0], open, false, 0, 1, 1, 1, 1, 1, 0, 0, 0));
            writer.commit();
        }
        return file;
    }

    private static StandardEnvironment environment(Map<String, Object> variables) {
        return new StandardEnvironment() {
            @Override
            public Map<String, Object> getSystemEnvironment() {
                return variables;
            }

            @Override
            public Map<String, Object> getSystemProperties() {
                return Map.of();
            }
        };
    }
}
