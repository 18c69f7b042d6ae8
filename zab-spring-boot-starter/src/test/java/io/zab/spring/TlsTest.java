package io.zab.spring;

import static io.zab.spring.Contexts.node;
import static io.zab.spring.Contexts.peers;
import static io.zab.spring.PropertiesTest.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.ClusterAdmin;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("long")
class TlsTest {
    private static final String BUNDLE = "spring.ssl.bundle.pem.cluster.";

    private static TestIdentity identity;

    @TempDir
    Path directory;

    @BeforeAll
    static void createIdentity(@TempDir Path keys) throws Exception {
        identity = TestIdentity.create(keys, 1, 365);
    }

    @Test
    void sharedKeyAdmitsANodeWithTheKeyButNoPlaintextNode() throws Exception {
        Path key = Files.writeString(directory.resolve("zab.key"), identity.key() + identity.certificate());
        String[] secured = {"zab.tls.enabled=true", "zab.tls.shared-key=" + key};
        String peers = peers(2);

        node(1, peers, directory).withPropertyValues(secured).run(first -> {
            ZabNode node = first.getBean(ZabNode.class);
            node(2, peers, directory).run(_ -> {
                Contexts.await(
                        "the plaintext node is refused",
                        () -> String.valueOf(node.status().peers().get(0).error())
                                .contains("TLS"));
                assertThat(node.status().peers().get(0).connected()).isFalse();
                assertThat(node.status().peers().get(0).error()).contains("zab.tls.allow-plaintext=true");
            });
            node(2, peers, directory)
                    .withPropertyValues(secured)
                    .withPropertyValues("zab.startup-timeout=1m")
                    .run(second -> assertThat(second).hasNotFailed());
        });
    }

    @Test
    void springAndZabLinkWithPemFiles() throws Exception {
        TestIdentity other = TestIdentity.create(directory, 2, 365);
        Path own = Files.writeString(directory.resolve("1.pem"), identity.key() + identity.certificate());
        Path theirs = Files.writeString(directory.resolve("2.pem"), other.key() + other.certificate());
        Path trusted = Files.writeString(directory.resolve("ca.pem"), identity.certificate() + other.certificate());
        String peers = peers(2);
        Properties second = new Properties();
        second.putAll(Map.of("zab.id", 2, "zab.peers", peers, "zab.data-dir", directory.resolve("second")));
        second.putAll(Map.of("zab.tls.cert", theirs, "zab.tls.key", theirs, "zab.tls.ca", trusted));
        second.put("zab.cluster", "billing");

        try (Zab zab = Zab.start(second)) {
            node(1, peers, directory)
                    .withPropertyValues("zab.cluster=billing", "zab.tls.enabled=true", "zab.startup-timeout=1m")
                    .withPropertyValues("zab.tls.cert=" + own, "zab.tls.key=" + own, "zab.tls.ca=" + trusted)
                    .run(first -> {
                        assertThat(first).hasNotFailed();
                        zab.node().awaitReady(Contexts.DEADLINE);
                    });
        }
    }

    @Test
    void sharedKeyMayComeFromAVariableWithTheNameOfAPemProperty() throws Exception {
        Path key = Files.writeString(directory.resolve("zab.key"), identity.key() + identity.certificate());

        Contexts.singleNode(directory)
                .withPropertyValues("zab.tls.enabled=true", "zab.tls.key=" + key, "zab.tls.shared-key=${zab.tls.key}")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void allowPlaintextAdmitsANodeThatHasNotMigrated() throws Exception {
        Path key = Files.writeString(directory.resolve("zab.key"), identity.key() + identity.certificate());
        String peers = peers(2);

        node(1, peers, directory)
                .withPropertyValues("zab.tls.enabled=true", "zab.tls.shared-key=" + key, "zab.tls.allow-plaintext=true")
                .run(_ -> node(2, peers, directory)
                        .withPropertyValues("zab.startup-timeout=1m")
                        .run(second -> assertThat(second).hasNotFailed()));
    }

    @Test
    void bundleIsAcceptedOnlyIfItsCertificateNamesThisNode() {
        var runner = withKeystore().withPropertyValues(BUNDLE + "truststore.certificate=" + identity.certificate());

        runner.withPropertyValues("zab.cluster=billing")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(failureOf(runner.withPropertyValues("zab.cluster=other", "zab.data-dir=" + directory.resolve("b"))))
                .contains("zab.tls.bundle", "zab://other/1");
    }

    @Test
    void observersShareOneBundle() throws Exception {
        TestIdentity shared = TestIdentity.create(directory, "observer", 365);
        String peers = peers(1);
        String[] common = {
            "zab.cluster=billing",
            "zab.dynamic-membership=true",
            "zab.startup-timeout=1m",
            "zab.tls.enabled=true",
            "zab.tls.bundle=cluster",
            BUNDLE + "truststore.certificate=" + identity.certificate() + shared.certificate()
        };
        var observer = Contexts.observer(peers, directory.resolve("${random.uuid}"))
                .withInitializer(context -> RandomValuePropertySource.addToEnvironment(context.getEnvironment()))
                .withPropertyValues(common)
                .withPropertyValues(keystore(shared));

        node(1, peers, directory)
                .withPropertyValues(common)
                .withPropertyValues(keystore(identity))
                .run(voter -> observer.run(first -> observer.run(second -> {
                    assertThat(first).hasNotFailed();
                    assertThat(second).hasNotFailed();
                    ClusterAdmin admin = voter.getBean(ClusterAdmin.class);
                    Contexts.await(
                            "both are listed", () -> admin.members().observers().size() == 2);
                })));
    }

    @Test
    void bundlesProtocolDoesNotApplyToTheLinks() {
        withKeystore()
                .withPropertyValues(BUNDLE + "truststore.certificate=" + identity.certificate())
                .withPropertyValues("zab.cluster=billing", BUNDLE + "protocol=TLSv1.2")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void pemBundleMayHaveAnAliasAndAKeyPassword() {
        withKeystore()
                .withPropertyValues(BUNDLE + "truststore.certificate=" + identity.certificate())
                .withPropertyValues("zab.cluster=billing", BUNDLE + "key.alias=zab", BUNDLE + "key.password=secret")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void bundleWithoutATruststoreDoesNotFallBackToTheJvms() {
        assertThat(failureOf(withKeystore())).contains("zab.tls.bundle", "no truststore");
    }

    @Test
    void updatedBundleGivesANewContextAndAnUnusableOneIsReportedWhenPolled() {
        PemSslStoreDetails trusted = PemSslStoreDetails.forCertificate(identity.certificate());
        PemSslStoreDetails keys = trusted.withPrivateKey(identity.key());
        var bundles = new DefaultSslBundleRegistry("cluster", SslBundle.of(new PemSslStoreBundle(keys, trusted)));
        BundleContext source = BundleContext.of("cluster", bundles);
        SSLContext first = source.get();
        assertThat(source.get()).isSameAs(first);

        bundles.updateBundle("cluster", SslBundle.of(new PemSslStoreBundle(keys, null)));
        assertThatThrownBy(source::get).hasMessageContaining("no truststore");

        bundles.updateBundle("cluster", SslBundle.of(new PemSslStoreBundle(keys, trusted)));
        assertThat(source.get()).isNotSameAs(first);
    }

    private ApplicationContextRunner withKeystore() {
        return Contexts.singleNode(directory)
                .withPropertyValues("zab.tls.enabled=true", "zab.tls.bundle=cluster")
                .withPropertyValues(keystore(identity));
    }

    private static String[] keystore(TestIdentity keys) {
        return new String[] {
            BUNDLE + "keystore.certificate=" + keys.certificate(), BUNDLE + "keystore.private-key=" + keys.key()
        };
    }
}
