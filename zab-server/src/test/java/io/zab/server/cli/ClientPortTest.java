package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.recipes.Hold;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(180)
class ClientPortTest {
    private static final String NODE = "--standalone --data data --http 8081 --client-port 7450";
    private static final String OLD = "0123456789abcdef-old";
    private static final String NEW = "0123456789abcdef-new";

    @TempDir
    Path directory;

    @Test
    void portNeedsTokensAndAChoiceOfTlsOrPlaintext() throws Exception {
        try (LocalShell shell = new LocalShell(directory)) {
            assertThat(shell.run(2, "node " + NODE + " --client-plaintext").err())
                    .contains("--client-tokens is missing");
            assertThat(shell.run(2, "node " + NODE + " --client-tokens tokens").err())
                    .contains("--client-cert", "--client-plaintext");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void holdSurvivesANewTokenAndARestartAndARemovedTokenEndsAccess() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), OLD + " client ns=billing");
        Path token = Files.writeString(directory.resolve("token"), OLD);
        String node = NODE + " --client-plaintext --client-tokens tokens";
        try (LocalShell shell = new LocalShell(directory)) {
            shell.node(node);
            Properties settings = new Properties();
            settings.setProperty("zab.servers", "127.0.0.1:" + shell.port(7450));
            settings.setProperty("zab.token-file", token.toString());
            settings.setProperty("zab.tls.enabled", "false");
            settings.setProperty("zab.namespace", "billing");
            settings.setProperty("zab.recipes.lease", "5m");
            settings.setProperty("zab.propose-timeout", "1m");
            try (Zab zab = Zab.start(settings)) {
                Hold hold = zab.lock("ledger").acquireBlocking();

                Files.writeString(tokens, NEW + " client ns=billing");
                RawClient.await(
                        "the old token is refused",
                        () -> zab.health().ready().reason().contains("no such client token"));
                Files.writeString(token, NEW);
                assertThat(zab.lock("ledger").tryAcquireBlocking(Duration.ZERO)).isEmpty();

                shell.stopAll();
                shell.node(node);
                assertThat(zab.lock("ledger").tryAcquireBlocking(Duration.ZERO)).isEmpty();
                assertThat(hold.isValid()).isTrue();
                assertThat(shell.json("instances --server 8081").toString())
                        .contains("client=true", "server=1", "namespace=billing", "lock billing:ledger");
            }
        }
    }
}
