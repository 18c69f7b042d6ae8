package io.zab.spring;

import static io.zab.spring.PropertiesTest.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A node starts only if it presents its own certificate on both sides of a test handshake. */
@Tag("integration")
class KeyAliasTest {
    private static final String BUNDLE = "spring.ssl.bundle.jks.cluster.";
    private static final String PASSWORD = "store-password";

    private static TestIdentity own;
    private static TestIdentity other;

    @TempDir
    Path directory;

    @BeforeAll
    static void createIdentities(@TempDir Path keys) throws Exception {
        own = TestIdentity.create(keys, 1, 365);
        other = TestIdentity.create(keys, 2, 365);
    }

    @ParameterizedTest
    @CsvSource({"a,b", "b,a", "MixedCase,b"})
    void aliasSelectsTheKeyOfBothDirections(String alias, String otherAlias) throws Exception {
        node(alias, PASSWORD, otherAlias)
                .withPropertyValues(BUNDLE + "key.alias=" + alias)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void keyPasswordAppliesOnlyToTheKeyOfTheAlias() throws Exception {
        var runner = node("zab", "key-password", "web").withPropertyValues(BUNDLE + "key.alias=zab");

        assertThat(failureOf(runner)).contains("zab.tls.bundle", "\"zab\"", "key.password");
        runner.withPropertyValues(BUNDLE + "key.password=key-password")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @CsvSource({"missing", "trusted-own"})
    void aliasWithoutAPrivateKeyFailsTheStart(String alias) throws Exception {
        assertThat(failureOf(node("zab", PASSWORD, "web").withPropertyValues(BUNDLE + "key.alias=" + alias)))
                .contains("zab.tls.bundle", "\"" + alias + "\"", "key.alias");
    }

    /** One file serves as keystore and truststore. Both keys are trusted, as they would be with a common CA. */
    private ApplicationContextRunner node(String alias, String keyPassword, String otherAlias) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        addKey(store, alias, own, keyPassword);
        addKey(store, otherAlias, other, PASSWORD);
        for (var trusted : Map.of("trusted-own", own, "trusted-other", other).entrySet()) {
            store.setCertificateEntry(trusted.getKey(), chain(trusted.getValue())[0]);
        }
        Path file = directory.resolve("keys.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return Contexts.singleNode(directory)
                .withPropertyValues("zab.cluster=billing", "zab.tls.enabled=true", "zab.tls.bundle=cluster")
                .withPropertyValues(
                        BUNDLE + "keystore.location=" + file.toUri(),
                        BUNDLE + "keystore.password=" + PASSWORD,
                        BUNDLE + "truststore.location=" + file.toUri(),
                        BUNDLE + "truststore.password=" + PASSWORD);
    }

    private static void addKey(KeyStore store, String alias, TestIdentity identity, String password) throws Exception {
        store.setKeyEntry(
                alias, PemContent.of(identity.key()).getPrivateKey(), password.toCharArray(), chain(identity));
    }

    private static Certificate[] chain(TestIdentity identity) {
        return PemContent.of(identity.certificate()).getCertificates().toArray(Certificate[]::new);
    }
}
