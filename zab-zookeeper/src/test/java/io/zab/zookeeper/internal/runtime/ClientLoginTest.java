package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.OpCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests digest, ip and SASL identities with ZooKeeper's own client. */
@Tag("integration")
@Timeout(120)
class ClientLoginTest {
    private static SingleNode single;
    private static RealClient anonymous;

    @BeforeAll
    static void start() throws Exception {
        String superDigest = DigestAuthenticationProvider.generateDigest("root:master");
        single = SingleNode.start(
                settings -> settings.superDigest(superDigest).saslUsers(Map.of("alice", "secret", "bob", "other")));
        anonymous = new RealClient(single.address());
        anonymous.createFor("/digest", "digest", DigestAuthenticationProvider.generateDigest("alice:secret"));
        anonymous.createFor("/alice", "sasl", "alice");
        anonymous.createFor("/bob", "sasl", "bob");
        // The name of a login section is the user, a colon and the password.
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                List<String> parts = List.of(name.split(":", -1));
                return parts.size() != 2
                        ? null
                        : new AppConfigurationEntry[] {
                            new AppConfigurationEntry(
                                    DigestLoginModule.class.getName(),
                                    AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
                                    Map.of("username", parts.get(0), "password", parts.get(1)))
                        };
            }
        });
    }

    @AfterAll
    static void stop() throws Exception {
        Configuration.setConfiguration(null);
        anonymous.close();
        single.close();
    }

    private static RealClient withSasl(String login) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        // In its default FIPS mode, the client refuses DIGEST-MD5.
        config.setProperty("zookeeper.fips-mode", "false");
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, login);
        return new RealClient(single.address(), config);
    }

    @Test
    void digestNeedsTheRightPasswordAndTheSuperDigestPassesEveryAcl() throws Exception {
        try (RealClient client = new RealClient(single.address())) {
            client.zk.addAuthInfo("digest", "alice:wrong".getBytes(StandardCharsets.UTF_8));
            client.zk.addAuthInfo("digest", "root:wrong".getBytes(StandardCharsets.UTF_8));
            assertThat(client.mayRead("/digest")).isFalse();

            client.zk.addAuthInfo("digest", "alice:secret".getBytes(StandardCharsets.UTF_8));
            assertThat(client.mayRead("/digest")).isTrue();
            assertThat(client.mayRead("/alice")).isFalse();

            client.zk.addAuthInfo("digest", "root:master".getBytes(StandardCharsets.UTF_8));
            assertThat(client.zk.setData("/alice", new byte[1], -1)).isNotNull();
            assertThat(anonymous.mayRead("/digest")).isFalse();
        }
    }

    @Test
    void ipAclMatchesTheClientsAddress() throws Exception {
        anonymous.createFor("/local", "ip", "127.0.0.0/8");
        anonymous.createFor("/remote", "ip", "192.0.2.1");

        assertThat(anonymous.mayRead("/local")).isTrue();
        assertThat(anonymous.mayRead("/remote")).isFalse();
    }

    @Test
    void saslLoginGrantsOnlyItsOwnName() throws Exception {
        try (RealClient client = withSasl("alice:secret")) {
            assertThat(client.next().getState()).isEqualTo(KeeperState.SaslAuthenticated);
            assertThat(client.mayRead("/alice")).isTrue();
            assertThat(client.mayRead("/bob")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice:other", "unknown:secret"})
    void saslLoginFailsForAWrongPasswordOrUser(String login) throws Exception {
        try (RealClient client = withSasl(login)) {
            assertThat(client.next().getState()).isEqualTo(KeeperState.AuthFailed);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "bob"})
    void saslUserMayActOnlyUnderItsOwnName(String actAs) throws Exception {
        SaslClient sasl = Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"}, actAs, "zookeeper", "zk-sasl-md5", null, ClientLoginTest::answerAsAlice);
        try (RawClient client = RawClient.connect(single.address())) {
            String challenge = client.call(request(1, OpCode.SASL, out -> out.writeString("")))
                    .text();
            byte[] response = sasl.evaluateChallenge(challenge.getBytes(StandardCharsets.UTF_8));

            Answer answer = client.call(request(2, OpCode.SASL, out -> out.writeBuffer(response)));

            if (actAs.equals("alice")) {
                assertThat(client.whoAmI()).contains("sasl:alice");
            } else {
                assertThat(answer.error()).isEqualTo(ErrorCode.AUTH_FAILED.code());
                assertThat(client.awaitClosed()).isZero();
            }
        }
    }

    private static void answerAsAlice(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName("alice");
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword("secret".toCharArray());
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            }
        }
    }
}
